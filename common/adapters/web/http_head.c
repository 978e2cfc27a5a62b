/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The head ends with an empty line; until that has come nothing is judged but its
 * size, so one byte at a time and all at once give the same answer.
 */
#include "common/adapters/web/http_head.h"

enum {
	MORE = 0,
	DONE = 200,
	BAD = 400,
	METHOD = 405,
	LENGTH = 411,
	BODY = 413,
	LONG_LINE = 414,
	LARGE = 431,
	VERSION = 505
};

/* The parts of a head that determine whether it has a body, and where that body ends. */
struct framing {
	bool known_method, http_1_0;
	struct str content_length, transfer_encoding;
};

static size_t head_length(struct str bytes)
{
	const char *end = bytes.len >= 4 ? memmem(bytes.ptr, bytes.len, "\r\n\r\n", 4) : NULL;

	return end ? (size_t)(end - bytes.ptr) + 4 : 0;
}

static struct str trim(struct str s)
{
	while (s.len && (s.ptr[0] == ' ' || s.ptr[0] == '\t'))
		s = str_from(s, 1);
	while (s.len && (s.ptr[s.len - 1] == ' ' || s.ptr[s.len - 1] == '\t'))
		s.len--;
	return s;
}

struct str http_list_next(struct str *list)
{
	return trim(str_split(list, ','));
}

/* Is the word among those of a list with commas? */
static bool has_word(struct str list, struct str word)
{
	while (list.ptr)
		if (str_eq_ignoring_case(trim(str_split(&list, ',')), word))
			return true;
	return false;
}

static bool is_above_0(struct str weight)
{
	while (weight.len && (weight.ptr[0] < '1' || weight.ptr[0] > '9'))
		weight = str_from(weight, 1);
	return weight.len > 0;
}

/* Does Accept-Encoding take it? A weight of 0 ("gzip;q=0") refuses it. */
static bool has_gzip(struct str list)
{
	while (list.ptr) {
		struct str weight = str_split(&list, ',');

		if (str_eq_ignoring_case(trim(str_split(&weight, ';')), STR("gzip")))
			return !weight.ptr || is_above_0(weight);
	}
	return false;
}

/* Cuts the line off the front, which has one; false: a control character is in it. */
static bool take_line(struct str *rest, struct str *line)
{
	*line = str_of(rest->ptr, str_find(*rest, '\r'));
	if (line->len + 1 >= rest->len || rest->ptr[line->len + 1] != '\n')
		return false;
	*rest = str_from(*rest, line->len + 2);
	for (size_t i = 0; i < line->len; i++)
		if ((unsigned char)line->ptr[i] < 32 ? line->ptr[i] != '\t' : line->ptr[i] == 127)
			return false;
	return true;
}

bool http_header_next(struct str *headers, struct str *name, struct str *value)
{
	struct str line;

	if (!take_line(headers, &line) || !line.len)
		return false;
	*name = str_split(&line, ':');
	*value = trim(line);
	return true;
}

struct str http_header(const struct http_head *head, const char *name)
{
	struct str headers = head->headers, found, value;

	while (http_header_next(&headers, &found, &value))
		if (str_eq_ignoring_case(found, str_from_c(name)))
			return value;
	return str_of(NULL, 0);
}

bool http_media_type_is(struct str content_type, const char *media_type)
{
	return content_type.ptr &&
	       str_eq_ignoring_case(trim(str_split(&content_type, ';')), str_from_c(media_type));
}

/* "http://host/path" is as good as "/path" with the header (RFC 9112, 3.2.2). */
static struct str take_authority(struct str target, struct str *host)
{
	size_t scheme = str_starts(target, STR("http://")) ? 7 : 8;
	struct str rest;

	if (scheme == 8 && !str_starts(target, STR("https://")))
		return target;
	rest = str_from(target, scheme);
	*host = str_of(rest.ptr, str_find(rest, '/'));
	rest = str_from(rest, host->len);
	return rest.len ? rest : STR("/");
}

static int read_request_line(struct str line, struct http_head *head, struct str *host,
                             struct framing *framing)
{
	struct str method = str_split(&line, ' ');
	struct str target = line.ptr ? str_split(&line, ' ') : line;
	struct str version = line;
	size_t question;

	if (!target.ptr || !version.ptr || method.len == 0)
		return BAD;
	if (!str_starts(version, STR("HTTP/")) || version.len != 8)
		return BAD;
	if (!str_starts(version, STR("HTTP/1.")))
		return VERSION;
	framing->http_1_0 = version.ptr[7] == '0';
	head->keep_alive = !framing->http_1_0;
	head->head_only = str_eq(method, STR("HEAD"));
	head->post = str_eq(method, STR("POST"));
	head->options = str_eq(method, STR("OPTIONS"));
	framing->known_method = head->head_only || head->post || str_eq(method, STR("GET"));
	target = take_authority(target, host);
	if (target.len == 0 || target.ptr[0] != '/')
		return BAD;
	question = str_find(target, '?');
	head->path = str_of(target.ptr, question);
	if (question < target.len)
		head->query = str_from(target, question + 1);
	return DONE;
}

/* A header that may come once: a second one is refused, so that nobody sees another than we. */
static int keep_once(struct str *into, struct str value)
{
	if (into->ptr)
		return BAD;
	*into = value;
	return DONE;
}

/* Ambiguous framing is rejected, because a proxy might find the next request elsewhere. */
static int check_framing(const struct framing *framing, struct http_head *head)
{
	struct str digits = framing->content_length, encoding = framing->transfer_encoding;
	int64_t length = 0;

	if (!framing->known_method)
		return METHOD;
	if (digits.ptr && (!str_to_i64(digits, &length) || digits.ptr[0] == '-'))
		return BAD;
	if (!head->post)
		return length || encoding.ptr ? BODY : DONE;
	if (encoding.ptr && (digits.ptr || framing->http_1_0))
		return BAD;
	head->content_length = (size_t)length;
	head->chunked = str_eq_ignoring_case(encoding, STR("chunked"));
	head->gzip = str_eq_ignoring_case(head->content_encoding, STR("gzip")) ||
	             str_eq_ignoring_case(head->content_encoding, STR("x-gzip"));
	return encoding.ptr && !head->chunked ? LENGTH : DONE;
}

static int read_header(struct str line, struct http_head *head, struct framing *framing)
{
	size_t colon = str_find(line, ':');
	struct str name = str_of(line.ptr, colon), value = trim(str_from(line, colon + 1));

	if (colon == 0 || colon == line.len || line.ptr[0] == ' ' || line.ptr[0] == '\t' ||
	    line.ptr[colon - 1] == ' ' || line.ptr[colon - 1] == '\t')
		return BAD;
	if (str_eq_ignoring_case(name, STR("transfer-encoding")))
		return keep_once(&framing->transfer_encoding, value);
	if (str_eq_ignoring_case(name, STR("content-length")))
		return keep_once(&framing->content_length, value);
	if (str_eq_ignoring_case(name, STR("host")))
		return keep_once(&head->host, value);
	if (str_eq_ignoring_case(name, STR("authorization")))
		return keep_once(&head->authorization, value);
	if (str_eq_ignoring_case(name, STR("if-none-match")))
		return keep_once(&head->if_none_match, value);
	if (str_eq_ignoring_case(name, STR("last-event-id")))
		return keep_once(&head->last_event_id, value);
	if (str_eq_ignoring_case(name, STR("x-tallyworks-proxy-secret")))
		return keep_once(&head->proxy_secret, value);
	if (str_eq_ignoring_case(name, STR("x-tallyworks-user")))
		return keep_once(&head->user, value);
	if (str_eq_ignoring_case(name, STR("x-tallyworks-groups")))
		return keep_once(&head->groups, value);
	if (str_eq_ignoring_case(name, STR("sec-fetch-site")))
		return keep_once(&head->fetch_site, value);
	if (str_eq_ignoring_case(name, STR("x-requested-with")))
		head->requested_with = value;
	if (str_eq_ignoring_case(name, STR("content-type")))
		head->content_type = value;
	if (str_eq_ignoring_case(name, STR("content-encoding")))
		head->content_encoding = value;
	if (str_eq_ignoring_case(name, STR("expect")))
		head->expects_leave = str_eq_ignoring_case(value, STR("100-continue"));
	if (str_eq_ignoring_case(name, STR("accept-encoding")))
		head->takes_gzip = has_gzip(value);
	if (str_eq_ignoring_case(name, STR("connection"))) {
		if (has_word(value, STR("close")))
			head->keep_alive = false;
		else if (has_word(value, STR("keep-alive")))
			head->keep_alive = true;
	}
	return DONE;
}

int http_head_parse(struct str bytes, struct http_head *head, size_t *taken)
{
	size_t len = head_length(bytes);
	struct str rest = str_of(bytes.ptr, len), line, host = { NULL, 0 };
	struct framing framing = { 0 };
	unsigned count = 0;
	int status;

	*head = (struct http_head){ .head_only = false };
	*taken = len;
	if (len > HTTP_HEAD_BYTES_MOST || (len == 0 && bytes.len > HTTP_HEAD_BYTES_MOST))
		return memchr(bytes.ptr, '\r', HTTP_HEAD_BYTES_MOST) ? LARGE : LONG_LINE;
	if (len == 0)
		return MORE;
	if (!take_line(&rest, &line))
		return BAD;
	status = read_request_line(line, head, &host, &framing);
	head->headers = rest;
	while (status == DONE && rest.len > 2) {
		if (++count > HTTP_HEADERS_MOST)
			return LARGE;
		status = take_line(&rest, &line) ? read_header(line, head, &framing) : BAD;
	}
	if (host.ptr)
		head->host = host;
	return status == DONE ? check_framing(&framing, head) : status;
}

bool http_tag_matches(struct str if_none_match, struct str tag)
{
	struct str rest = if_none_match;

	while (rest.ptr) {
		struct str one = str_without_prefix(http_list_next(&rest), STR("W/"));

		if (str_eq(one, tag) || str_eq(one, STR("*")))
			return true;
	}
	return false;
}
