/* The results of a command.  All output formats are generated from this structure alone, so results
 * loaded from JSON or merged from shards print like those of a single campaign.
 *
 *     struct entry *entry = results_add(results, "model check", "model check");
 *     entry->reason = results_copy_string(results, text_temp("%d states", states));
 *     results->totals[TOTAL_MODEL_STATES] += states;
 *
 * Strings are never NULL, and are static or come from results_copy_string().  Members marked
 * "lines" hold newline-terminated lines.
 */
#pragma once

#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/run.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "core/checker/unchecked.h"
#include "core/scenario/scenario.h"
#include "core/trace/summary.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/run_record.h"

enum { ENTRY_METRICS_MAX = 24, ENTRY_QUOTES_BYTES = 16000, RESULTS_TOTALS_MAX = 64 };

/* How a run compares with the failures that its user accepts (`survey --expected`).  An XFAIL or
 * XPASS has the exit code EXIT_PASS. */
enum expectation {
    EXPECTATION_NONE,
    EXPECTATION_XPASS, /* none of the accepted failures occurred */
    EXPECTATION_XFAIL, /* it failed, but only as accepted */
};

/* The result of one run, or of one search over many runs or states (such as a model check). */
struct entry {
    const char *name;
    const char *group; /* names a row of the results table; a group's entries sort together */
    const char *label; /* follows the group's name in the table */
    struct run_order order;
    uint64_t seed;

    int exit_code;
    enum run_cause cause;
    enum expectation expectation;
    bool is_skipped;  /* nothing was tested, and the exit code is ignored */
    bool is_measured; /* the run reached a verdict, so its metrics are shown */
    int64_t duration_us;
    int64_t fault_duration_us; /* duration of the run's only fault, or 0 */
    /* If loaded from JSON, `longest`, `scenario_operand` and the private data are unset. */
    struct summary summary;
    bool has_store_summary;
    struct summary store_summary; /* metrics of the lock store; see summary_of_store() */
    int64_t metrics[ENTRY_METRICS_MAX];

    /* Human-readable text. */
    const char *reason;
    const char *notes, *details;           /* lines; `details` is shown only with -v */
    const char *incident, *advice;         /* lines: how the run failed, and how to fix it */
    const char *log_excerpts, *log_advice; /* lines; see subject_report.quote_logs */
    const char *setup, *altered_settings;  /* lines; see subject_report.describe_setup */
    const char *repeat_command;

    /* Machine-readable output. */
    const char *failure_kinds;  /* lines: a name for each way in which the run failed */
    const char *expected_kinds; /* lines: the names of the accepted ones */
    const char *extra_json;     /* additional members of the entry's JSON object */
    const char *loaded_json;    /* the whole JSON object, if the entry was loaded */

    /* For reports and saved runs; not written to JSON.  The pointers may be NULL. */
    struct run_record *record;       /* owned */
    const struct scenario *scenario; /* borrowed, as are the next two members */
    const char *scenario_operand;    /* the command-line operand that names the scenario */
    const char *configuration;       /* the argument of --with */
    int64_t min_timeline_us;
    struct unchecked unchecked;
};

/* Returns PASS, FAIL, XFAIL, XPASS, INCONCLUSIVE, ERROR or SKIP, or CUT for an incomplete trace. */
const char *entry_verdict_word(const struct entry *self);
/* Returns true if `self` has a worse verdict than `other`. */
bool entry_is_worse(const struct entry *self, const struct entry *other);

/* Appends the entry's log excerpts as lines, each followed by its advice, if it has any. */
void entry_describe_quotes(const struct entry *self, struct text *out);

struct results {
    const struct results_kind *kind;
    const char *version;
    const char *subject;     /* the system under test, with its version and timeouts */
    const char *command;     /* the command that runs all shards */
    uint64_t scenarios_hash; /* hash of the user's scenario texts; 0 if there are none */
    const char *inputs_json; /* a JSON object that describes what was tested, or "" */
    const struct command_line *command_line; /* borrowed; NULL for loaded results */

    struct shard_number shard;
    enum campaign_ending ending;
    uint64_t runs_executed, runs_remaining; /* includes runs without an entry */
    const char *missing_shards; /* shards that are missing or incomplete after merging: "2/8 5/8" */
    const char *unread;         /* lines; each names saved results that could not be read */

    struct entry **entries;
    size_t count;
    int64_t totals[RESULTS_TOTALS_MAX];            /* never negative */
    bool has_checked;                              /* results_add_checked() has been called */
    const char *unchecked_reasons[PROPERTY_COUNT]; /* why no run checked each property, or "" */
    const char *setup;                             /* lines; see subject_report.describe_setup */
    const char *altered_settings;                  /* lines; those of all runs */
    const char *notes;                             /* lines */
    const char *saved_dirs;                        /* lines */
    const char *show_command; /* command that replays the first saved failure */

    /* The overall verdict, set by results_conclude(). */
    int exit_code;
    const char *reason;

    struct allocation *allocations;
};

/* The destination of a document, which determines its level of detail. */
enum audience { FOR_QUIET, FOR_TERMINAL, FOR_VERBOSE, FOR_REPORT };

/* The command-specific part of the results. */
struct results_kind {
    const char *name;
    const char *metric_keys[ENTRY_METRICS_MAX]; /* JSON keys of entry.metrics */
    struct total_info {
        const char *key;
        enum {
            TOTAL_IS_SUM,
            TOTAL_IS_MAXIMUM,
            TOTAL_IS_BITS
        } merge_rule; /* how shards are merged */
    } totals[RESULTS_TOTALS_MAX];

    /* Appends the reason for the overall verdict, and returns an exit code.  The final exit code is
     * the worse of this code and results->exit_code. */
    int (*conclude)(const struct results *results, struct text *reason);

    /* Optional: adds the terminal output that precedes the first entry. */
    void (*describe_header)(const struct results *results, struct document *out);

    /* Optional: adds the terminal output for an entry that has just finished. */
    void (*describe_entry)(const struct results *results, const struct entry *entry,
                           enum audience audience, struct document *out);

    /* Adds the final terminal output, or the whole report. */
    void (*describe)(const struct results *results, enum audience audience, struct document *out);
};

void results_init(struct results *self, const struct results_kind *kind);
void results_free(struct results *self);

/* Returns a copy of `string` owned by the results. */
const char *results_copy_string(struct results *self, const char *string);
/* Returns the command line that produced the results, with `changes` applied.  The string is owned
 * by the results. */
const char *results_format_command(struct results *self, const struct command_line_edits *changes);

/* Adds a passing entry without metrics. */
struct entry *results_add(struct results *self, const char *name, const char *group);

/* Appends each of `new_lines` that is not yet in *lines.  `lines` points to a member such as
 * self->notes. */
void results_add_lines(struct results *self, const char **lines, const char *new_lines);
/* Like results_add_lines(), but also omits the lines that are in `known`. */
void results_add_other_lines(struct results *self, const char **lines, const char *new_lines,
                             const char *known);

/* Copies the first line of *lines to `line` and advances *lines.  Returns false at the end. */
bool results_next_line(const char **lines, struct text *line);

/* Appends `separator` and "not tested as configured: a, b and 3 more" for the names in the lines
 * `altered_settings`.  Appends nothing if there are none.  Every verdict line ends with this. */
void results_describe_altered(const char *altered_settings, const char *separator,
                              struct text *out);

/* Records the properties that one run or search left unchecked.  A property counts as checked if
 * any run checked it. */
void results_add_checked(struct results *self, const struct unchecked *unchecked);

/* Records a campaign's run counts and ending.  An unbounded campaign that reaches its time limit
 * counts as complete. */
void results_add_campaign(struct results *self, const struct campaign *campaign);

/* Moves the entries, totals and notes of `shard` into `self`, leaving `shard` empty. */
void results_merge(struct results *self, struct results *shard);

/* Returns true if `entry` has a worse verdict than all earlier entries of its group. */
bool results_is_worst_so_far(const struct results *self, const struct entry *entry);

bool results_are_complete(const struct results *self);

/* These return the worst exit code of the entries, and the number of entries with code `exit`.
 * Both ignore skipped entries. */
int results_worst_exit(const struct results *self);
size_t results_count_exit(const struct results *self, int exit);

/* Sorts the entries and sets `exit_code` and `reason`.  Incomplete results never pass.  `signal` is
 * the signal that is terminating this process, or 0. */
void results_conclude(struct results *self, int signal);
