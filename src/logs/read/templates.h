/* Remembers which rules match the lines of a template.
 *
 * Lines have the same template if they differ only in the values of their digits, other than
 * those right after a small letter.  A long log has
 * few templates, and most patterns match all lines of one in the same place, or none.  Where
 * letters vary, too, there are too many such templates.  Then each form (forms.h) gets one. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/read/forms.h"
#include "logs/read/list.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"

enum {
    TEMPLATE_SLOTS = 2048,
    TEMPLATE_BYTES_MAX = 2048, /* longer lines are not remembered */
};

/* A part of a line, in bytes from its beginning. */
struct template_part {
    uint16_t at, length;
};

/* A rule that matches the lines of a template, or may. */
struct template_hit {
    uint16_t rule;
    bool is_certain; /* otherwise its pattern must be tried on each line, and the rest is unset */
    uint16_t fields; /* PATTERN_HAS() of those that are set */
    uint32_t first_part; /* in `parts`: the whole match, which those fields follow */
};

struct line_template {
    uint64_t hash;
    uint32_t first, count; /* its hits */
};

/* Zeroed, it is empty. */
struct templates {
    struct line_template slot[TEMPLATE_SLOTS];
    struct forms *forms; /* NULL until they are needed */
    struct form_template {
        struct line_template hits;
        bool is_known; /* `hits` are those of the form as it is now */
    } of_form[FORMS_MAX];
    LIST(struct template_hit) hits;
    LIST(struct template_part) parts;
    int unknown_lines; /* how many more of the recent lines were new than known */
    int resting_lines; /* for so many lines only forms are looked up */
};

/* What templates_find() has found for a line.  It is valid until the next call. */
struct template_lookup {
    struct line_template *found;  /* NULL if the line is not worth remembering */
    bool is_new;                  /* it has no hits yet, and the caller must add all of them */
    const struct line_form *form; /* the lines that it stands for, unless only their digits vary */
};

/* Looks up a line, after which LOG_SLACK_BYTES must be readable.  Returns false if memory runs
 * out. */
bool templates_find(struct templates *self, struct slice line, struct template_lookup *out);

/* Adds a hit to a new template: a `match` in its `line`, or with NULL an uncertain one.  Returns
 * false if memory runs out. */
bool templates_add_hit(struct templates *self, struct line_template *found, uint16_t rule,
                       struct slice line, const struct match *match);

/* Finds the match of a certain hit in another line of its template. */
void templates_locate(const struct templates *self, const struct template_hit *hit,
                      struct slice line, struct match *out);

/* Frees what it owns, but not `self`. */
void templates_free(struct templates *self);
