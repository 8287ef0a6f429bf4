/* The patterns that find a service's lines of work: --works, --begins and --ends.
 *
 * They are regular expressions of PCRE2, and match anywhere in a line.  The name of a group says
 * what it matches: a `lock`, a `job` or a `token`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"

enum { PATTERN_KINDS = WORK_ENDS + 1, PATTERN_LINE_BYTES = 8192 };

struct patterns;

/* A line that matches, as its event will have it.  Secrets are left out. */
struct pattern_match {
    enum work_kind kind;
    char lock[EVENT_WORD_BYTES];
    struct work_line line;
};

/* Compiles a pattern for each enum work_kind; NULL or "" is none.  The caller closes *out, which is
 * NULL after an error: ERR_USAGE with the option and the place of the mistake, or ERR_NO_MEMORY. */
enum err patterns_open(const char *const sources[PATTERN_KINDS], struct patterns **out,
                       struct err_info *info);
/* Checks the patterns of a setup, and sets its `groups`.  Returns the errors above, and ERR_USAGE
 * for a pattern that matches even an empty line, or has a named group that means nothing there. */
enum err patterns_check(struct system_setup *setup, struct err_info *info);
/* NULL is allowed. */
void patterns_close(struct patterns *self);

/* Does a pattern match the line, which fits into PATTERN_LINE_BYTES?  If so, this sets all of *out
 * but the line's text.  A line that ends work is never taken for more work. */
bool patterns_match(struct patterns *self, const char *line, struct pattern_match *out);

/* The option that gives a kind of pattern, such as "--works"; static storage. */
const char *patterns_option(enum work_kind kind);
