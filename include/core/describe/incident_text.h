/* Formats the steps of an incident as sentences.  Text from programs or users is sanitized for the
 * terminal. */
#pragma once

#include "core/base/text.h"
#include "core/describe/incident.h"

enum incident_text_length {
    INCIDENT_BRIEF, /* at most 18 columns; 20 for INCIDENT_SECOND_LEADER */
    INCIDENT_SHORT, /* at most 35 columns */
    INCIDENT_FULL,  /* all names, and the reason if known */
};
enum { INCIDENT_SENTENCE_BYTES = 700 }; /* enough for any step */

/* Appends the step's sentence. */
void incident_step_describe(const struct incident_step *step, enum incident_text_length length,
                            struct text *out);

/* Helpers for incident_step_info.describe callbacks.  A callback is called with shorter and shorter
 * styles until its sentence fits. */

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

/* Appends `pattern` with its placeholders expanded from these members of the step:
 *
 *     @  nodes        $  node          &  other
 *     #  voter_set    *  " term 3"     %  text
 *     {a|b}  a if the step has one node, else b
 */
void sentence_expand(const struct sentence *self, const char *pattern);
/* Appends the step's links: "A-B and A>C", or "2 links". */
void sentence_add_links(const struct sentence *self);
