/* The sentences of a story.  What a program or a user wrote is made safe for a terminal. */
#pragma once

#include "base/text.h"
#include "view/story.h"

enum story_form {
    STORY_BRIEF, /* at most 18 columns, RIVAL 20 */
    STORY_SHORT, /* at most 35 columns */
    STORY_WHOLE, /* every name, and the reason as far as it is known */
};
enum { STORY_SENTENCE_BYTES = 700 }; /* enough for any of them */

/* Appends the step's sentence. */
void story_step_describe(const struct story_step *step, enum story_form form, struct text *out);
