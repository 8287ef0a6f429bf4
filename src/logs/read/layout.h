/* Restores logs in which a line of text is not one log line: JSON documents, the fields of the
 * journal, and UTF-16.  The beginning of an input tells whether it is such a log.  If so, it is
 * held in memory until it ends, and otherwise it is read as it comes. */
#pragma once

#include <stdbool.h>

#include "logs/read/list.h"
#include "logs/read/rows.h"
#include "logs/read/slice.h"

enum {
    LAYOUT_HEAD_BYTES = 8192, /* so many are enough to tell */
    LAYOUT_HELD_MIB_MAX = 32, /* a longer input is refused, unless it is plain */
};

/* Zeroed, it is empty.  Its owner frees `data`. */
typedef LIST(char) held_text;

/* Appends bytes.  Returns false if memory runs out. */
bool layout_hold(held_text *self, struct slice bytes);

/* Do these first bytes have the byte order mark of UTF-16? */
bool layout_is_utf16(struct slice head);

/* Can an input that begins with this text be read line by line? */
bool layout_is_plain(const held_text *head);

/* Hands the log lines of a whole input to the sink.  Returns false if memory runs out. */
bool layout_restore(const held_text *text, row_sink *sink, void *context);
