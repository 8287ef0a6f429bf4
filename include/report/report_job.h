/* The option --report of a command: the document that the command fills, and the records of its
 * runs.  Without the option no record is made and nothing is written. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/run_record.h"
#include "runtime/io/output.h"
#include "runtime/threads/sys.h"

enum { REPORT_COMMAND_BYTES = 16384, OPTIONS_GIVEN_MAX = 256 };

/* An option as it stands on the command line. */
struct option_given {
    const char *name; /* the long one, as --help lists it; static storage */
    const char *text; /* borrowed from argv; "" for a flag */
    bool has_text;
};

/* What was typed, so that a report can say how to repeat it. */
struct command_line {
    const char *command;
    const struct option_given *given;
    int given_count;
    char *const *operands;
    int operand_count;
    char *const *program; /* the words after `--`; NULL: none */
};

/* All pointers are borrowed. */
struct report_request {
    const char *paths[OPTIONS_GIVEN_MAX]; /* the files to write, all different */
    int path_count;
    struct overwrite_policy overwrite;
    bool is_quiet; /* does not say where the report is */
    struct command_line line;
};

struct report_job {
    struct report_request request;
    struct document document;
    struct run_record *records; /* owned; a list */
};

/* Was --report given? */
static inline bool report_is_wanted(const struct report_job *self) {
    return self->request.path_count > 0;
}

/* Checks that every file of --report can be written.  Returns EXIT_HOLDS, or the exit code of an
 * error that it has printed.  Nothing has to be freed until a block or a record is added. */
int report_job_open(struct report_job *self, struct report_request request);
/* Writes the document, unless it is empty, and frees everything.  Returns `code`, made worse by an
 * error that it has printed. */
int report_job_close(struct report_job *self, int code);

/* Returns a record that lasts until the job is closed.  It is NULL if no report is wanted, or if
 * memory runs out, which report_job_close() then reports. */
struct run_record *report_job_record(struct report_job *self, const struct trace_header *header);
/* Frees a record early that the document does not show.  NULL is allowed. */
void report_job_discard(struct report_job *self, struct run_record *record);

/* Adds the command that repeats a run or a comparison of one scenario, from the file `source`.
 * With a header, which may be NULL, the command gets its seed, and a scenario that it only names
 * is followed by its steps. */
void report_job_add_scenario_command(struct report_job *self, const char *source,
                                     const struct scenario *scenario,
                                     const struct trace_header *seeded);
/* Adds the command line, without the options that only say where its results go. */
void report_job_add_command(struct report_job *self);
/* Writes that command line for only a part of the work: `--only WORD` and the options `more` take
 * the place of any --only that it had. */
void report_job_describe_part(const struct command_line *line, const char *word, const char *more,
                              struct text *out);
/* Writes that command line for the work of all shards, which is without its --shard. */
void report_job_describe_whole(const struct command_line *line, struct text *out);
