/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The users file, which maps logins to people, partners, managed units and roles.
 *
 * Logins are kept in a file, and not in the reference data, because nothing can be erased from that
 * topic. Error messages name rows instead of logins, because they are logged.
 */
#ifndef TALLY_DASHBOARD_USERS_H
#define TALLY_DASHBOARD_USERS_H

#include <sys/stat.h>

#include "common/base/id_map.h"
#include "common/host/json.h"
#include "services/dashboard/auth/caller.h"
#include "services/lib/query/snapshot.h"

#define MAX_LOGIN_BYTES 254 /* This is the length limit of an e-mail address. */

struct user {
	struct str login;
	struct str payee_id; /* A person's ID, "partner:<id>", or absent. */
	struct str_list unit_ids;
	unsigned roles; /* A mask of enum caller_role. */
};

struct users {
	const char *path;    /* This is NULL if there is no users file. */
	struct stat version; /* The state of the file when it was last read. */
	bool valid;
	bool assigns_roles; /* The file has a dashboard_roles column. */
	struct id_map by_login;
	const struct row_source *source; /* The file's text and columns, for editing it. */
	uint32_t login_column, payee_column, roles_column;
	struct arena memory;
};

/* Writes the names in a mask of enum caller_role as the list `roles`. */
void user_roles_put(unsigned roles, struct json *);

/* Reads the file, or fails with RC_CONFIG. Release the users in either case. */
struct rc users_open(struct users *, const char *path);
/* Accepts a zeroed struct. */
void users_release(struct users *);
/* Rereads the file if it has changed, which invalidates earlier results of users_find(). Returns
 * false while the file is unusable, and logs the cause once. */
bool users_refresh(struct users *);
/* Returns the login in lower case, the form in which logins are compared. */
struct str login_normalize(struct str login, struct arena *);
/* Takes a normalized login. Returns NULL if the file does not list it. */
const struct user *users_find(const struct users *, struct str login);

#endif
