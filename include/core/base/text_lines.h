/* Splits the text of a user's file into lines, as editors save them: with LF or CRLF, with or
 * without a byte order mark, and with or without a final newline.  runtime/io/text_file.h reads
 * such a file, and reader_next_line() parses its words. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
/* The message for text_utf8_length(); its argument is the first invalid byte. */
#define NOT_UTF8 "not UTF-8: byte 0x%02x"

struct text_lines {
    const char *at, *end; /* the unread part; borrowed */
    uint32_t number;      /* of the current line, from 1 */
    /* The current line, without its line end, trailing blanks and byte order mark. */
    const char *line;
    size_t length;
};

struct text_lines text_lines_of(const char *text, size_t length);
/* Advances to the next line.  Returns false at the end of the text. */
bool text_lines_next(struct text_lines *self);

/* Returns the length of the longest prefix that is UTF-8 without a NUL, which no text has. */
size_t text_utf8_length(const char *text, size_t length);

/* Returns the length of the blanks at `at`: spaces, tabs and no-break spaces. */
size_t text_blanks_length(const char *at, const char *end);

/* If the current line is a comment "# KEY: VALUE", with any spacing, returns where VALUE begins.
 * Otherwise returns NULL. */
const char *text_lines_comment_value(const struct text_lines *self, const char *key);
