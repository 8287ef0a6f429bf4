/* A scenario file.
 *
 *     nodes 5                          settings come first
 *     0s     expect leader within 2s   TIME STATEMENT
 *     +200ms kill leader               +: after the previous line is done
 *     expect agreement                 no time: at once after the previous line
 *     for each X                       the lines up to `done` are played for A, then B, and so on
 */
#pragma once

#include <stdbool.h>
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
    COMPARISON_BYTES = 200,
    PAGE_LINES_MAX = 12, /* further lines begin a new page */
    CHOICES_MAX = 4,
};

#define SCENARIO_ONLY_EXAMPLES                                                                     \
    "a file can only name a program of the gallery (ringleader list nodes); any other is chosen "  \
    "on the command line: ringleader ... -- PROGRAM"

struct scenario_line {
    struct duration time; /* since the scenario began, or since the previous line was done */
    bool is_relative;
    bool is_built_in_only; /* programs skip it */
    uint8_t extra_index;   /* the number of the `demands` that it tests, from 1; 0: none */
    uint8_t iteration;     /* in `for each X`: the node that X is, from 1; else 0 */
    uint32_t line, column; /* of the statement, from 1 */
    struct statement statement;
};

/* Has a run of so many nodes this line?  `for each X` is written out for all of A to J, because the
 * number of nodes may be overridden. */
static inline bool scenario_line_exists(const struct scenario_line *line, uint8_t nodes) {
    return line->iteration <= nodes;
}

/* The reason of a verdict if all that failed are expectations below a `demands`. */
#define EXTRA_REQUIREMENT_TEXT "an extra demand"
#define ONLY_EXTRAS_FAILED                                                                         \
    "no violation, but " EXTRA_REQUIREMENT_TEXT " of this scenario was not met"

/* What the `expect` lines directly below `demands` ask beyond what every correct election gives. */
struct extra_requirement {
    int first_index;          /* how many timed lines come before it */
    uint32_t line, last_line; /* its text may go on over several lines */
    char text[EXTRA_REQUIREMENT_BYTES];
};

/* It is large: keep it off the stack.  `program` and `comparison` are stored as written; the caller
 * must check that they name only programs of the gallery. */
struct scenario {
    struct settings header;
    bool is_built_in;    /* set by whoever loads it: the user has not chosen its limits */
    uint64_t text_hash;  /* of its source text; also set by whoever loads it */
    uint32_t needs_line; /* 0: there is no `needs` */
    char needs[NEEDS_BYTES], intended_for[NEEDS_BYTES]; /* the texts of these lines, or "" */
    uint32_t program_column;                            /* of the name after `program` */
    uint32_t comparison_line, comparison_column; /* of the text after `comparison`; 0: none */
    char comparison[COMPARISON_BYTES];
    uint32_t requires_line[REQUIREMENT_COUNT]; /* where each is required; 0: it is not */
    int extra_count;
    struct extra_requirement extras[EXTRA_REQUIREMENTS_MAX];
    int count;
    struct scenario_line line[SCENARIO_LINES_MAX];
};

/* Parses a file.  Stores up to `max` (at least 1) errors, and returns how many.  `name` is used if
 * the file gives none.  All of A to J are accepted, because the number of nodes may be overridden.
 * After an error it goes on with the next line. */
int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct statement_error *errors, int max);

/* Checks the lines against the subject, its setup, the nodes and their kinds in a run, and reads
 * nothing else of its header.  Stores up to `max` errors, and returns how many. */
int scenario_validate(const struct scenario *self, const struct trace_header *header,
                      struct statement_error *errors, int max);

/* Adds the statement of a line in the first turn of a `for each X` of `count` lines, with its X. */
void scenario_add_loop_statement(const struct scenario_line *line, int count, struct text *out);

/* Returns a bit for each property whose violation some line asks of this subject. */
uint32_t scenario_expected_violations(const struct scenario *self, const struct subject *subject);

/* Is its last line an `end` that this subject does not skip? */
bool scenario_has_end(const struct scenario *self, const struct subject *subject);

/* Returns how many of lines[0..count) are expectations that a run of this subject and of so many
 * nodes does not skip. */
int scenario_count_expectations(const struct scenario_line *lines, int count,
                                const struct subject *subject, uint8_t nodes);

/* Returns the programs that may exit on their own: some line asks for them to be `down`, and
 * none kills them or shuts them down. */
struct node_set scenario_expected_exits(const struct scenario *self);

/* Returns the length of the page of consecutive `say` lines that begins at lines[from]; 1 for any
 * other statement.  The lines of a page are adjacent in the file, and have no delay. */
int scenario_page_lines(const struct scenario_line *lines, int count, int from);

/* Returns how many `choice` lines there are in a row from lines[from] on. */
int scenario_choices(const struct scenario_line *lines, int count, int from);

/* Returns the index of the next `expect` with the condition of lines[riddle], which ends its
 * solution; -1 if there is none. */
int scenario_solution(const struct scenario_line *lines, int count, int riddle);

/* Replaces each multiple of a timer, such as 20P, by the time that it is with these timers. */
void scenario_use_real_times(struct scenario *self, const struct timers *timers);
