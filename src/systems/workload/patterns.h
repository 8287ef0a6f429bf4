/* Matches the output of the user's program against the patterns from --works, --begins and --ends,
 * which recognize the lines that show it working.
 *
 * They are PCRE2 regular expressions, and match anywhere in a line.  The named capture groups
 * `lock`, `job` and `token` extract the lock's name, the job's name and the fencing token.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"

enum { PATTERN_KINDS = WORK_ENDS + 1, PATTERN_LINE_BYTES = PROGRAM_LINE_BYTES + 2 };
/* A line on which a pattern backtracks more often than this does not match. */
enum { MATCH_STEPS_MAX = 200000 };

struct patterns;

/* A matched line in the form used by its event, with secrets redacted. */
struct pattern_match {
    enum work_kind kind;
    uint8_t works; /* bit i is set if the --works pattern at index i matches */
    char lock[EVENT_WORD_BYTES];
    struct work_line line;
};

/* Compiles the patterns of each enum work_kind, one per line.  A source of NULL or "" means none.
 * The caller closes *out, which is NULL on failure.  On a syntax error or too many patterns,
 * returns ERR_USAGE with the option. */
enum err patterns_open(const char *const sources[PATTERN_KINDS], struct patterns **out,
                       struct err_info *info);
/* Validates the patterns of `setup` and sets its `groups`.  Returns the errors of patterns_open(),
 * and ERR_USAGE for a pattern that matches an empty line or has an unsupported named group. */
enum err patterns_check(struct system_setup *setup, struct err_info *info);
/* NULL is allowed. */
void patterns_close(struct patterns *self);

/* Returns true if a pattern matches `line`, which must fit into PATTERN_LINE_BYTES, and sets all of
 * *out except the line's text.  --ends takes precedence over the other patterns. */
bool patterns_match(struct patterns *self, const char *line, struct pattern_match *out);
/* Returns true if a pattern has exceeded MATCH_STEPS_MAX on any line so far. */
bool patterns_have_given_up(const struct patterns *self);

/* Returns a static string such as "--works". */
const char *patterns_option_name(enum work_kind kind);
/* Appends an option with its patterns: "--works `a` or `b`". */
void patterns_describe_option(const struct system_setup *setup, enum work_kind kind,
                              struct text *out);
