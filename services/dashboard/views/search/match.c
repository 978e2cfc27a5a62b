/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/views/search/match.h"

#include "services/dashboard/views/search/pinyin.h"

static char lower(char c)
{
	return c >= 'A' && c <= 'Z' ? (char)(c + 'a' - 'A') : c;
}

static bool contains(struct str text, struct str part)
{
	for (size_t at = 0; at + part.len <= text.len; at++)
		if (str_starts_ignoring_case(str_from(text, at), part))
			return true;
	return false;
}

static bool is_letter(char c)
{
	return lower(c) >= 'a' && lower(c) <= 'z';
}

/* Decodes a three-byte UTF-8 character, which covers the common Chinese characters. Returns 0 for
 * any other character. */
static uint32_t decode_three_bytes(struct str text)
{
	const unsigned char *c = (const unsigned char *)text.ptr;

	return str_utf8_front(text) == 3
	               ? (uint32_t)(c[0] & 15) << 12 | (uint32_t)(c[1] & 63) << 6 | (c[2] & 63)
	               : 0;
}

/* Matches the letters against the start of the name's initials: one for each Chinese character or
 * Latin word. */
static bool has_initials(struct str name, struct str letters)
{
	size_t at = 0;
	bool in_word = false;

	while (name.len && at < letters.len) {
		size_t width = str_utf8_front(name);
		char wanted = lower(letters.ptr[at]);

		if (!width)
			return false;
		if (width == 3) {
			if (!pinyin_begins(decode_three_bytes(name), wanted))
				return false;
			at++;
		} else if (is_letter(name.ptr[0]) && !in_word) {
			if (lower(name.ptr[0]) != wanted)
				return false;
			at++;
		}
		in_word = width == 1 && is_letter(name.ptr[0]);
		name = str_from(name, width);
	}
	return at == letters.len;
}

unsigned match_rank(struct str id, struct str name, struct str text)
{
	if (str_starts_ignoring_case(id, text))
		return id.len == text.len ? 1 : 3;
	if (name.ptr && str_starts_ignoring_case(name, text))
		return name.len == text.len ? 2 : 4;
	if (name.ptr && has_initials(name, text))
		return 5;
	if (name.ptr && contains(name, text))
		return 6;
	return contains(id, text) ? 7 : 0;
}
