/* Parses and validates scenario files.
 *
 *     nodes 5                          settings come first
 *     0s     expect leader within 2s   TIME STATEMENT
 *     +200ms kill leader               +: after the previous line is done
 *     expect agreement                 no time: right after the previous line
 *     for each X                       the lines up to `done` run for A, then B, and so on
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/requirement.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

enum {
    SCENARIO_LINES_MAX = 2048,
    NEEDS_BYTES = 100,
    EXTRA_REQUIREMENTS_MAX = 8,
    EXTRA_REQUIREMENT_BYTES = 256,
    PAGE_LINES_MAX = 12, /* further lines begin a new page */
    CHOICES_MAX = 4,
};

#define SCENARIO_ONLY_EXAMPLES                                                                     \
    "a file can only name an example program (ringleader list nodes); any other is chosen on the " \
    "command line: ringleader ... -- PROGRAM"

struct scenario_line {
    struct duration time; /* since the start or, if relative, since the previous line finished */
    bool is_relative;
    bool is_built_in_only; /* marked `built-in`: runs only with the built-in election */
    /* 1-based index into scenario.extras; 0 if the line is not below a `demands`. */
    uint8_t extra_index;
    uint8_t iteration;     /* in `for each X`, 1 + the node that X stands for; otherwise 0 */
    uint32_t line, column; /* 1-based position of the statement */
    struct statement statement;
};

/* Returns true if the line applies to a cluster of `nodes` nodes.  `for each X` is unrolled for all
 * of A to J, because the number of nodes can be overridden; with three nodes, the lines for D to J
 * do not apply. */
static inline bool scenario_line_applies(const struct scenario_line *line, uint8_t nodes) {
    return line->iteration <= nodes;
}

/* The verdict's reason if the only failures are expectations below a `demands` line. */
#define EXTRA_REQUIREMENT_TEXT "an extra demand"
#define ONLY_EXTRAS_FAILED                                                                         \
    "no violation, but " EXTRA_REQUIREMENT_TEXT " of this scenario was not met"

/* A `demands` line.  Its text says what the `expect` lines directly below it require beyond a
 * correct election. */
struct extra_requirement {
    int first_index;          /* index of the first timed line below it */
    uint32_t line, last_line; /* the text may span several lines */
    char text[EXTRA_REQUIREMENT_BYTES];
};

/* A parsed scenario; too large for the stack.  The program name in `header` and the text of
 * `comparison` are stored as written.  The caller must check that they name only example
 * programs. */
struct scenario {
    struct settings settings;
    /* Set by the loader for a scenario embedded in ringleader, whose limits the user did not
     * choose. */
    bool is_built_in;
    uint64_t text_hash;  /* of the source text; set by the loader */
    uint32_t needs_line; /* 0 if there is no `needs` line */
    /* The text of the `needs` and `suits` lines, or "". */
    char needs[NEEDS_BYTES], intended_for[NEEDS_BYTES];
    uint32_t program_column;                   /* of the name after `program` */
    uint32_t requires_line[REQUIREMENT_COUNT]; /* line number per requirement; 0 if not required */
    int extra_count;
    struct extra_requirement extras[EXTRA_REQUIREMENTS_MAX];
    int count;
    struct scenario_line line[SCENARIO_LINES_MAX];
};

/* Parses a scenario file, continuing with the next line after an error.  Stores up to `max` (at
 * least 1) errors, and returns their number.  `name` is used unless the file has a `name` setting.
 * All node names A to J are accepted, because the number of nodes can be overridden. */
int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct statement_error *errors, int max);

/* Validates the scenario against a run's subject (system under test), setup, nodes and node kinds.
 * No other part of `header` is read.  Stores up to `max` errors, and returns their number. */
int scenario_validate(const struct scenario *self, const struct trace_header *header,
                      struct statement_error *errors, int max);

/* Checks that each `restore` can have a backup, if the nodes in `backed_up` have one at the start.
 * What depends on the roles at run time is left to the runner.  On failure, returns false and fills
 * in *error. */
bool scenario_check_restores(const struct scenario *self, const struct trace_header *header,
                             struct node_set backed_up, struct statement_error *error);

/* Appends the statement of `line` with the loop variable X restored.  `line` is in the first
 * iteration of a `for each X` whose body has `count` lines. */
void scenario_append_loop_statement(const struct scenario_line *line, int count, struct text *out);

/* Returns a bit mask of the properties that the scenario expects `subject` to violate. */
uint32_t scenario_expected_violations(const struct scenario *self, const struct subject *subject);

/* Returns true if the last line is an `end` that `subject` does not skip. */
bool scenario_has_end(const struct scenario *self, const struct subject *subject);

/* Counts the `expect` lines in lines[0..count) that apply to this subject and number of nodes. */
int scenario_count_expectations(const struct scenario_line *lines, int count,
                                const struct subject *subject, uint8_t nodes);

/* Returns the nodes that may exit on their own: a line expects them to be `down`, and no line kills
 * them or shuts them down. */
struct node_set scenario_expected_exits(const struct scenario *self);

/* Returns the number of lines in the page that starts at lines[from], or 1 if that is not a `say`.
 * A page consists of adjacent `say` lines without a delay. */
int scenario_count_page_lines(const struct scenario_line *lines, int count, int from);

/* Returns the number of consecutive `choice` lines starting at lines[from]. */
int scenario_count_choices(const struct scenario_line *lines, int count, int from);

/* Returns the index of the `expect` that ends the solution of the `riddle` at lines[riddle]: the
 * next one with the same condition.  Returns -1 if there is none. */
int scenario_find_solution(const struct scenario_line *lines, int count, int riddle);

/* Converts all timer multiples, such as `20P` (20 vote timeouts), to absolute durations. */
void scenario_resolve_durations(struct scenario *self, const struct timers *timers);
