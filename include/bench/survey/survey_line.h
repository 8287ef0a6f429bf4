/* What the table of `survey` says of one fault, from one run or from several (--repeat).
 *
 * Every format prints from lines alone.  So a line can travel: a shard writes it as JSON, and
 * --merge prints it on another machine. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/summary.h"

enum { SURVEY_WORDS_BYTES = 4000, SURVEY_REPEATS_MAX = 25, SURVEY_JSON_BYTES = 24000 };

/* The columns after the fault's name.  The first are those of enum summary_number. */
enum survey_column { SURVEY_LAST_STEP = SUMMARY_NUMBERS, SURVEY_VERDICT, SURVEY_COLUMNS };

enum { SURVEY_TOLD_PHASES = 3 }; /* during the fault, after it, and the end */

struct survey_line {
    int runs;        /* that were measured */
    int failed_runs; /* of those, the violated ones */
    int64_t took_us; /* all runs together */
    int exit;        /* the worst that a run asks for */

    /* Column by column, so two cells may be of different runs. */
    struct short_text median[SURVEY_COLUMNS], worst[SURVEY_COLUMNS];
    int64_t value[SUMMARY_NUMBERS]; /* of `worst`, or SUMMARY_UNMEASURED */

    bool is_void; /* every run is */
    /* These hold for some run. */
    bool is_split_timeless, is_in_doubt, is_busy, gave_up, is_unread, has_stale_reads,
        proves_little;

    /* The words are those of the worst run, and any may be "". */
    char proof[SURVEY_WORDS_BYTES], remark[SURVEY_WORDS_BYTES];
    char phase[SURVEY_TOLD_PHASES][SURVEY_WORDS_BYTES];
    char numbers[SURVEY_WORDS_BYTES]; /* the four in one line */
    char reason[SURVEY_WORDS_BYTES];  /* why it has not passed */
    char measure[SURVEY_WORDS_BYTES]; /* whether a service's work or its belief was measured */
    char again[SURVEY_WORDS_BYTES];   /* the command that repeats the row; left to the caller */
    char json[SURVEY_JSON_BYTES];     /* its entry in `faults` */
};

struct survey;
struct survey_row;

/* Makes *out from so many runs of one fault, in any status, and returns the worst of them: one that
 * was measured, if there is any. */
const struct survey_row *survey_line_make(struct survey_line *out, const struct survey *survey,
                                          const struct survey_row *runs, int count);
