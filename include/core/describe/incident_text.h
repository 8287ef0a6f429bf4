/* The sentences of a story.  What a program or a user wrote is made safe for a terminal. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/describe/incident.h"

enum incident_text_length {
    INCIDENT_BRIEF, /* at most 18 columns, RIVAL 20 */
    INCIDENT_SHORT, /* at most 35 columns */
    INCIDENT_FULL,  /* every name, and the reason as far as it is known */
};
enum { INCIDENT_SENTENCE_BYTES = 700 }; /* enough for any of them */

/* Appends the step's sentence. */
void incident_step_describe(const struct incident_step *step, enum incident_text_length length,
                            struct text *out);

/* ---- for the functions that word a kind of step ----
 *
 * Such a function is called with ever shorter wordings, until its sentence fits. */

/* How a sentence names several nodes: "A, B and C", "A,B,C", "3 nodes" or "3". */
enum node_format { BY_NAME, BY_LETTER, BY_COUNT, BY_NUMBER };
enum detail_level { DETAIL_BRIEF, DETAIL_BASIC, DETAIL_EXTENDED, DETAIL_FULL };

struct sentence_style {
    enum detail_level detail_level;
    enum node_format node_format;
};

struct sentence {
    const struct incident_step *step;
    struct sentence_style style;
    struct text *out;
};

static inline bool sentence_is_brief(const struct sentence *self) {
    return self->style.detail_level == DETAIL_BRIEF;
}

static inline bool sentence_is_full(const struct sentence *self) {
    return self->style.detail_level == DETAIL_FULL;
}

/* Appends a pattern with its placeholders filled in from the step.
 *   @      the nodes `who`     $  the step's node     &  its `other` node
 *   #      the nodes `list`    *  " term 3"           %  its text
 *   {a|b}  a if `who` is one node, else b */
void sentence_expand(const struct sentence *self, const char *pattern);
/* Appends the step's links: "A-B and A>C", or "2 links". */
void sentence_add_links(const struct sentence *self);
