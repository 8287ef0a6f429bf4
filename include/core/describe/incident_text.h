/* The sentences of a story.  What a program or a user wrote is made safe for a terminal. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/describe/incident.h"

enum story_form {
    STORY_BRIEF, /* at most 18 columns, RIVAL 20 */
    STORY_SHORT, /* at most 35 columns */
    STORY_WHOLE, /* every name, and the reason as far as it is known */
};
enum { STORY_SENTENCE_BYTES = 700 }; /* enough for any of them */

/* Appends the step's sentence. */
void story_step_describe(const struct story_step *step, enum story_form form, struct text *out);

/* ---- for the functions that word a kind of step ----
 *
 * Such a function is called with ever shorter wordings, until its sentence fits. */

/* How a sentence names several nodes: "A, B and C", "A,B,C", "3 nodes" or "3". */
enum naming { BY_NAME, BY_LETTER, BY_COUNT, BY_NUMBER };
enum extent { EXTENT_BRIEF, EXTENT_CLAIM, EXTENT_DETAIL, EXTENT_REASON };

struct story_wording {
    enum extent extent;
    enum naming naming;
};

struct sentence {
    const struct story_step *step;
    struct story_wording wording;
    struct text *out;
};

static inline bool sentence_is_brief(const struct sentence *self) {
    return self->wording.extent == EXTENT_BRIEF;
}

static inline bool sentence_is_whole(const struct sentence *self) {
    return self->wording.extent == EXTENT_REASON;
}

/* Appends a pattern with its placeholders filled in from the step.
 *   @      the nodes `who`     $  the step's node     &  its `other` node
 *   #      the nodes `list`    *  " term 3"           %  its text
 *   {a|b}  a if `who` is one node, else b */
void sentence_expand(const struct sentence *self, const char *pattern);
/* Appends the step's links: "A-B and A>C", or "2 links". */
void sentence_add_links(const struct sentence *self);
