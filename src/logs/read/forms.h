/* Learns the forms of lines that differ in some letters or digits, such as a key or an id.
 *
 * A form is a length, and a range of bytes for each position.  It stands for all lines whose bytes
 * are in these ranges, so what is proven of a form holds for each of them. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/read/slice.h"

enum {
    FORM_BYTES_MAX = 384,    /* longer lines have no form */
    FORM_STEADY_LINES = 256, /* so many must fit a form as it is, before it is worth examining */
    FORM_SETS = 16,          /* the length of a form chooses its set */
    FORMS_IN_SET = 4,
    FORMS_MAX = FORM_SETS * FORMS_IN_SET,
};

struct line_form {
    uint16_t length;       /* 0: there is none here */
    uint16_t steady_lines; /* that have fitted since it last changed, up to FORM_STEADY_LINES */
    uint8_t credit;        /* so many other lines can fail to take its place */
    /* At each position the lowest byte, and how far the highest is above that. */
    uint8_t low[FORM_BYTES_MAX + sizeof(byte_vector)];
    uint8_t spread[FORM_BYTES_MAX + sizeof(byte_vector)];
};

/* Zeroed, it is empty. */
struct forms {
    struct line_form form[FORMS_MAX];
};

/* Returns a form that the line fits, for which it may widen or replace one; or NULL if the line
 * gets none.  LOG_SLACK_BYTES must be readable after the line. */
struct line_form *forms_learn(struct forms *self, struct slice line);

/* Where a text stands, or a pattern matches, in the lines of a form.  Each value claims less than
 * the one before it. */
enum form_presence {
    FORM_ABSENT, /* nowhere in any of them */
    FORM_ALIKE,  /* in the same places in all of them */
    FORM_VARIES, /* that may depend on the line */
};

/* Looks for a text that begins at a position from `from` up to, but without, `to`. */
enum form_presence form_find(const struct line_form *self, struct slice text, size_t from,
                             size_t to);

/* Do the lines differ from this position on only in the values of digits?  One before an `x` must
 * not differ either, since "0x" begins a hexadecimal number. */
bool form_varies_only_in_digits(const struct line_form *self, size_t from);
