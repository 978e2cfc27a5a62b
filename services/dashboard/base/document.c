/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/base/document.h"

#include <stdlib.h>

yyjson_val *document_parse(struct str text, struct arena *arena)
{
	size_t size = yyjson_read_max_memory_usage(text.len, YYJSON_READ_NOFLAG);
	char *bytes = (char *)(uintptr_t)text.ptr; /* Only YYJSON_READ_INSITU modifies the input. */
	yyjson_alc pool;

	if (!bytes || !yyjson_alc_pool_init(&pool, arena_alloc(arena, size), size))
		return NULL;
	return yyjson_doc_get_root(
		yyjson_read_opts(bytes, text.len, YYJSON_READ_NOFLAG, &pool, NULL));
}

void document_put(yyjson_val *value, struct json *j)
{
	size_t len;
	char *text = yyjson_val_write(value, YYJSON_WRITE_NOFLAG, &len);

	buf_put(json_value(j), text ? str_of(text, len) : STR("null"));
	free(text);
}
