/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The servers behind redis.url: the one Redis, or the masters of a cluster with the map of their
 * slots.
 *
 * There is one connection a server, which belongs to the nodes and stays where it is until they are
 * released. The map is read at first need, and again when it is called stale or a master cannot be
 * reached. Any function here may talk on any of the connections, so none is called while answers
 * are unread. Failures are those of opening a connection. Options are borrowed. Not thread-safe.
 */
#ifndef TALLY_ADAPTERS_REDIS_NODES_H
#define TALLY_ADAPTERS_REDIS_NODES_H

#include "common/adapters/redis/redis_connection.h"

struct redis_nodes {
	struct redis_connection first; /* to redis.url */
	/* Of a cluster, all that were ever named: masters with slots, those without, the others. */
	struct redis_connection **all;
	unsigned owning, masters, count, room;
	struct redis_connection **owners; /* by slot; NULL: there is no map yet */
	bool writes, stale;
	int64_t read_ms;
	unsigned turn; /* who is asked for the map first */
};

/* writes: for a shard's owner. A single Redis that is a replica is refused then, and of a cluster
 * the masters without slots are known, too. */
void redis_nodes_init(struct redis_nodes *, const struct redis_options *, bool writes);
void redis_nodes_release(struct redis_nodes *);

/* The open connection to the slot's master, or to the single Redis. */
struct rc redis_nodes_open(struct redis_nodes *, unsigned slot, struct redis_connection **out);

/* The rest is for clusters. Makes sure that there is a map; a stale one is read again, ten times a
 * second at most. */
struct rc redis_nodes_map(struct redis_nodes *);
/* Reads the map at once from a node that said MOVED: the others may not know yet. */
struct rc redis_nodes_map_from(struct redis_nodes *, struct redis_connection *adviser);
/* The node that an answer "ASK <slot> <host>:<port>" names, not opened. */
struct rc redis_nodes_named(struct redis_nodes *, const struct redis_connection *adviser,
                            const redisReply *redirection, struct redis_connection **out);

#endif
