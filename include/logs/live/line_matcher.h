/* Matches the log lines of a running server against the built-in log rules, one line at a time.
 *
 * The caller knows the node and the time of each line, so neither is parsed here.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum { MATCHED_TEXT_BYTES = 200, PROBLEM_NAME_BYTES = 40 };

/* The classification of a line.  MATCH_ROUTINE and above indicate a problem.  A higher class is
 * more likely to be relevant to a failure.  A line that is not marked `routine` or `means
 * unreachable` has the class of its `symptom`, `cause` or `obstacle` block. */
enum match_class {
    MATCH_NONE,
    MATCH_EVENT,       /* a role change, a start, a stop, or a requested action */
    MATCH_ROUTINE,     /* a healthy failover produces it, too */
    MATCH_UNREACHABLE, /* only shows that a peer does not respond */
    MATCH_SYMPTOM,
    MATCH_ROUTINE_IF_FAULTY, /* routine only on a node that a fault has hit */
    MATCH_CAUSE,
    MATCH_OBSTACLE,
    MATCH_DATA_DROPPED, /* routine unless too many acknowledged writes are lost */
    MATCH_CLASS_COUNT
};

struct line_match {
    enum match_class class;
    /* The message without timestamp and passwords, truncated around the match.  Untrusted. */
    char text[MATCHED_TEXT_BYTES];
    /* Equal for two lines with the same pattern and peer if their matched text differs only in
     * words that contain digits.  0 for MATCH_NONE. */
    uint32_t dedup_key;
    uint32_t min_count; /* occurrences needed to count as a problem */
    /* If its writer has just led, the line says why it steps down.  Never set for the line of
     * another system, such as a store on the same node. */
    bool is_step_down_reason;

    /* The following are "" if not applicable, and valid until the next line is matched. */
    const char *rule_file; /* name of the rule file: "redis" */
    const char *problem;   /* name of the rule block: "no-fit-replica" */
    const char *peer;      /* the node that the line mentions, as written there */
};

struct line_matcher;

/* Returns a matcher for the logs of `system`.  If no rule file has that
 * name (as for ""), the matcher uses the rules that have matched the most lines so far. */
struct line_matcher *line_matcher_open(const char *system);
/* NULL is allowed. */
void line_matcher_close(struct line_matcher *self);

/* Matches line[0, length), which may contain any byte except newline. */
void line_matcher_match(struct line_matcher *self, const char *line, size_t length,
                        struct line_match *out);

/* The strings live as long as the matcher. */
struct line_advice {
    const char *text;
    /* A setting NAME=VALUE, or "".  If it is in effect, only the first general_bytes apply. */
    const char *unless;
    size_t general_bytes;
};

/* Returns the advice for `problem` in `rule_file`, which is empty if there is no such problem. */
struct line_advice line_matcher_advice(const struct line_matcher *self, const char *rule_file,
                                       const char *problem);
