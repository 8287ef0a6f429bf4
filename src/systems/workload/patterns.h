/* The patterns that find a service's lines of work: --works, --begins and --ends.
 *
 * They are regular expressions of PCRE2, and match anywhere in a line.  What their named groups
 * match is the name of a lock. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

enum { PATTERN_KINDS = WORK_ENDS + 1 };

struct patterns;

/* Compiles a pattern for each enum work_kind; NULL or "" is none.  The caller closes *out, which is
 * NULL after an error: ERR_USAGE with the option and the place of the mistake, or ERR_NO_MEMORY. */
enum err patterns_open(const char *const sources[PATTERN_KINDS], struct patterns **out,
                       struct err_info *info);
/* Returns the errors of that, and ERR_USAGE for a pattern that matches even an empty line. */
enum err patterns_check(const char *const sources[PATTERN_KINDS], struct err_info *info);
/* NULL is allowed. */
void patterns_close(struct patterns *self);

/* Does a pattern match the line?  If so, this sets *kind, and adds the values of the named groups
 * to `lock`, with "/" between them.  A line that ends work is never taken for more work. */
bool patterns_match(struct patterns *self, const char *line, enum work_kind *kind,
                    struct text *lock);

/* The option that gives a kind of pattern, such as "--works"; static storage. */
const char *patterns_option(enum work_kind kind);
