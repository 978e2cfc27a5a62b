/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/backup/manifest.h"

#include <inttypes.h>
#include <yyjson.h>

#include "common/host/json.h"
#include "common/host/version.h"
#include "services/lib/session/outputs.h"

#define MAX_TIME_MS INT64_C(253402300799999) /* the end of the year 9999 */

int manifest_find_topic(const struct manifest *manifest, struct str name)
{
	for (unsigned i = 0; i < manifest->topic_count; i++)
		if (str_eq_c(name, manifest->topics[i].name))
			return (int)i;
	return -1;
}

bool manifest_has_lost_offsets(const struct manifest_topic *topic)
{
	for (int32_t p = 0; p < topic->partition_count; p++)
		if (topic->partitions[p].offset_lost)
			return true;
	return false;
}

bool manifest_is_late_output(const struct manifest *manifest,
                             const struct manifest_partition *partition, const struct message *m)
{
	const struct manifest_topic *input;
	int64_t shard, number;
	struct str source;
	int index;

	if (m->offset < partition->recent || !str_to_i64(header_text(m, STR("tw-seq")), &number))
		return false;
	source = header_text(m, STR("tw-src"));
	index = manifest_find_topic(manifest, str_split(&source, '/'));
	if (index < 0 || !str_to_i64(str_split(&source, '/'), &shard))
		return false;
	input = &manifest->topics[index];
	return input->is_input && shard >= 0 && shard < input->partition_count &&
	       !input->partitions[shard].offset_lost &&
	       number > (int64_t)input->partitions[shard].metadata.output_number;
}

/* ---- encoding ---- */

static void encode_topic(const struct manifest_topic *topic, struct json *j)
{
	json_open(j, '{');
	json_put_text(j, "name", topic->name);
	json_put_text(j, "id", topic->id);
	json_put_bool(j, "input", topic->is_input);
	json_put_i64(j, "max_message_bytes", topic->max_message_bytes);
	json_put_optional(j, "retention_ms", str_from_c(topic->retention_ms));
	json_put_optional(j, "retention_bytes", str_from_c(topic->retention_bytes));
	json_put_i64(j, "deleted", topic->deleted);
	json_put_open(j, "partitions", '[');
	FOR_EACH_N (const struct manifest_partition, partition, topic->partitions,
	            topic->partition_count) {
		char text[LIMIT_METADATA_BYTES];

		json_open(j, '{');
		json_put_i64(j, "end", partition->end);
		json_put_i64(j, "recent", partition->recent);
		json_put_i64(j, "last_offset", partition->last_record.offset);
		json_put_i64(j, "last_digest", partition->last_record.digest);
		if (partition->has_gap)
			json_put_bool(j, "gap", true);
		if (partition->offset_lost) {
			json_put_bool(j, "offset_lost", true);
		} else if (topic->is_input) {
			json_put_i64(j, "committed", partition->committed);
			json_put_str(
				j, "metadata",
				str_of(text, cursor_metadata_format(&partition->metadata, text)));
		}
		json_close(j, '}');
	}
	json_close(j, ']');
	json_close(j, '}');
}

void manifest_encode(const struct manifest *manifest, struct buf *out)
{
	struct json j = json_begin(out);

	json_put_i64(&j, "format", manifest->incomplete ? BACKUP_FORMAT_INCOMPLETE : BACKUP_FORMAT);
	json_put_text(&j, "written_by", TALLY_VERSION);
	json_put_i64(&j, "number", manifest->number);
	json_put_text(&j, "previous", manifest->previous);
	json_put_i64(&j, "time_ms", manifest->time_ms);
	json_put_text(&j, "topic_prefix", manifest->topic_prefix);
	json_put_bool(&j, "log_damaged", manifest->log_damaged);
	if (manifest->history_damaged)
		json_put_bool(&j, "history_damaged", true);
	json_put_open(&j, "files", '[');
	for (size_t i = 0; i < manifest->file_count; i++) {
		json_open(&j, '{');
		json_put_text(&j, "name", manifest->files[i].name);
		json_put_i64(&j, "bytes", manifest->files[i].bytes);
		json_put_i64(&j, "records", manifest->files[i].records);
		json_close(&j, '}');
	}
	json_close(&j, ']');
	json_put_open(&j, "topics", '[');
	for (unsigned i = 0; i < manifest->topic_count; i++)
		encode_topic(&manifest->topics[i], &j);
	json_close(&j, ']');
	json_end(&j);
}

/* ---- decoding ---- */

struct decoder {
	struct arena *arena;
	const char *invalid_field; /* The first one, or NULL. */
};

static bool require(struct decoder *d, bool valid, const char *field)
{
	if (!valid && !d->invalid_field)
		d->invalid_field = field;
	return valid;
}

static int64_t get_number(struct decoder *d, yyjson_val *object, const char *field, int64_t max)
{
	yyjson_val *value = yyjson_obj_get(object, field);
	uint64_t number = yyjson_get_uint(value);

	return require(d, yyjson_is_uint(value) && number <= (uint64_t)max, field) ? (int64_t)number
	                                                                           : 0;
}

static const char *get_text(struct decoder *d, yyjson_val *object, const char *field)
{
	const char *text = yyjson_get_str(yyjson_obj_get(object, field));

	return require(d, text != NULL, field) ? arena_printf(d->arena, "%s", text).ptr : "";
}

/* Returns NULL, which yyjson treats as empty, if the field is invalid. */
static yyjson_val *get_array(struct decoder *d, yyjson_val *object, const char *field, size_t min,
                             size_t max)
{
	yyjson_val *array = yyjson_obj_get(object, field);
	size_t size = yyjson_arr_size(array);

	return require(d, yyjson_is_arr(array) && size >= min && size <= max, field) ? array : NULL;
}

static void decode_topic(struct decoder *d, yyjson_val *object, struct manifest_topic *out)
{
	yyjson_val *partitions = get_array(d, object, "partitions", 1, INT16_MAX);

	out->name = get_text(d, object, "name");
	out->id = get_text(d, object, "id");
	out->is_input = yyjson_is_true(yyjson_obj_get(object, "input"));
	out->max_message_bytes = get_number(d, object, "max_message_bytes", INT32_MAX);
	if (yyjson_obj_get(object, "retention_ms"))
		out->retention_ms = get_text(d, object, "retention_ms");
	if (yyjson_obj_get(object, "retention_bytes"))
		out->retention_bytes = get_text(d, object, "retention_bytes");
	if (yyjson_obj_get(object, "deleted"))
		out->deleted = get_number(d, object, "deleted", INT64_MAX / 2);
	out->partition_count = (int32_t)yyjson_arr_size(partitions);
	out->partitions =
		arena_zalloc(d->arena, yyjson_arr_size(partitions) * sizeof(*out->partitions));
	for (int32_t p = 0; p < out->partition_count; p++) {
		struct manifest_partition *partition = &out->partitions[p];
		yyjson_val *item = yyjson_arr_get(partitions, (size_t)p);

		partition->end = get_number(d, item, "end", INT64_MAX);
		partition->recent = get_number(d, item, "recent", partition->end);
		partition->last_record.offset = get_number(d, item, "last_offset", partition->end);
		partition->last_record.digest = get_number(d, item, "last_digest", INT64_MAX);
		partition->offset_lost = yyjson_is_true(yyjson_obj_get(item, "offset_lost"));
		partition->has_gap = yyjson_is_true(yyjson_obj_get(item, "gap"));
		if (!out->is_input || partition->offset_lost)
			continue;
		partition->committed = get_number(d, item, "committed", partition->end);
		require(d,
		        cursor_metadata_parse(str_from_c(get_text(d, item, "metadata")),
		                              &partition->metadata),
		        "metadata");
	}
}

static void decode_root(struct decoder *d, yyjson_val *root, struct manifest *out)
{
	yyjson_val *files = get_array(d, root, "files", 0, INT32_MAX);
	yyjson_val *topics = get_array(d, root, "topics", 1, TOPOLOGY_TOPICS_MOST);

	out->number = get_number(d, root, "number", INT32_MAX);
	out->previous = get_text(d, root, "previous");
	out->time_ms = get_number(d, root, "time_ms", MAX_TIME_MS);
	out->topic_prefix = get_text(d, root, "topic_prefix");
	out->log_damaged = yyjson_is_true(yyjson_obj_get(root, "log_damaged"));
	out->history_damaged = yyjson_is_true(yyjson_obj_get(root, "history_damaged"));
	out->file_count = out->file_capacity = yyjson_arr_size(files);
	out->files = arena_alloc(d->arena, out->file_count * sizeof(*out->files));
	for (size_t i = 0; i < out->file_count; i++) {
		yyjson_val *item = yyjson_arr_get(files, i);

		out->files[i].name = get_text(d, item, "name");
		out->files[i].bytes = get_number(d, item, "bytes", UINT32_MAX);
		out->files[i].records = get_number(d, item, "records", UINT32_MAX);
		require(d, !strchr(out->files[i].name, '/'), "name");
	}
	out->topic_count = (unsigned)yyjson_arr_size(topics);
	for (unsigned i = 0; i < out->topic_count; i++)
		decode_topic(d, yyjson_arr_get(topics, i), &out->topics[i]);
}

struct rc manifest_decode(struct str text, struct arena *arena, struct manifest *out)
{
	yyjson_doc *document = yyjson_read(text.ptr, text.len, 0);
	struct decoder d = { .arena = arena };
	int64_t format = get_number(&d, yyjson_doc_get_root(document), "format", INT32_MAX);

	*out = (struct manifest){ .incomplete = format == BACKUP_FORMAT_INCOMPLETE };
	if (require(&d, format == BACKUP_FORMAT || out->incomplete, "format"))
		decode_root(&d, yyjson_doc_get_root(document), out);
	yyjson_doc_free(document);
	if (format > BACKUP_FORMAT_INCOMPLETE)
		return rc_fail(RC_DATA,
		               "backup format %" PRId64 " needs a newer version of tallyctl",
		               format);
	if (d.invalid_field)
		return rc_fail(RC_DATA, "the field \"%s\" is missing or invalid", d.invalid_field);
	return OK;
}
