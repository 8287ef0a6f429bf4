/* Matches the lines of a running server against the built-in rules, one line at a time.
 *
 * The caller knows who wrote a line and when, so nothing here reads names or times from it. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { MATCHED_TEXT_BYTES = 200, PROBLEM_NAME_BYTES = 40 };

/* What the rules make of a line.  From MATCH_UNREACHABLE on it shows a problem, and a later class
 * is more likely to bear on a failure. */
enum match_class {
    MATCH_NONE,
    MATCH_EVENT,       /* a role, a start, a stop, or something that was requested */
    MATCH_UNREACHABLE, /* no more than that a peer does not answer */
    MATCH_SYMPTOM,
    MATCH_CAUSE,
    MATCH_OBSTACLE,
    MATCH_CLASS_COUNT
};

struct line_match {
    enum match_class class;
    /* The message without timestamp and passwords, shortened around the match.  Untrusted. */
    char text[MATCHED_TEXT_BYTES];
    /* Equal for lines that match the same pattern and name the same peer, and whose matches differ
     * only in words with digits.  0 with MATCH_NONE. */
    uint32_t key;
    uint32_t min_count; /* fewer such lines show no problem */

    /* These are "" if they do not apply, and are valid until the next line. */
    const char *rules;   /* the name of the file of rules: "redis" */
    const char *problem; /* the name of the block: "no-fit-replica" */
    const char *peer;    /* as the line names it */
};

struct line_matcher;

/* Returns a matcher for the logs of the system with this name, or NULL if memory runs out.  If no
 * rules have that name, as for "", it uses those that have matched the most lines so far. */
struct line_matcher *line_matcher_open(const char *system);
/* NULL is allowed. */
void line_matcher_close(struct line_matcher *self);

/* Matches line[0, length), which may be any bytes but a newline.  Returns false if memory runs
 * out. */
bool line_matcher_match(struct line_matcher *self, const char *line, size_t length,
                        struct line_match *out);

/* Returns the advice for a problem of any system, or "" if there is none of that name.  It lives as
 * long as the matcher. */
const char *line_matcher_advice(const struct line_matcher *self, const char *rules,
                                const char *problem);
