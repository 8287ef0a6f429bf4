/* What a command has found.  Every format is made from this alone, so results that are read back
 * from JSON, or added up from shards, are told like those of one campaign.
 *
 *     struct entry *entry = results_add(results, "model check", "model check");
 *     if (entry != NULL)
 *         entry->reason = results_copy(results, text_temp("%d states", states));
 *     results->total[TOTAL_STATES] += states;
 *
 * No string is NULL, and each is static or from results_copy().  In `lines`, each ends with a
 * newline.  If memory runs out, the results note that, and the command ends with an error. */
#pragma once

#include <stdbool.h>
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

enum { ENTRY_METRICS_MAX = 24, RESULTS_TOTALS_MAX = 64 };

/* One run, or one search. */
struct entry {
    const char *name;
    const char *group; /* its row of the table; the places of a group follow each other */
    const char *label; /* follows the group's name in the table */
    struct run_order order;
    uint64_t seed;

    int exit;
    enum run_cause cause;
    bool is_skipped;  /* it has tested nothing, and its exit code does not count */
    bool is_measured; /* it is a run that has come to a verdict, so its numbers are shown */
    int64_t duration_us;
    int64_t fault_us;       /* how long its only fault was held, or 0 */
    struct summary summary; /* what was read back has no `longest`, `source` or `own` */
    bool has_store;
    struct summary store; /* likewise; see summary_of_store() */
    int64_t metric[ENTRY_METRICS_MAX];

    /* For people. */
    const char *reason;
    const char *notes, *details;   /* lines; the details are for -v */
    const char *incident, *advice; /* lines: what has failed and how, and what to do about it */
    const char *log_excerpts;      /* lines; see subject_report.quote_logs */
    const char *repeat_command;    /* a command */

    /* For programs. */
    const char *extra_json;  /* further members of its object in JSON */
    const char *loaded_json; /* all of that object, if it was read back */

    /* For the report and the kept folder.  These are not saved, and the pointers may be NULL. */
    struct run_record *record;       /* owned */
    const struct scenario *scenario; /* borrowed, like the next two */
    const char *source;              /* the operand that names the scenario */
    const char *configuration;       /* the text of its --with */
    int64_t axis_us;                 /* its timeline is at least so long */
    struct unchecked unchecked;
};

/* Returns PASS, FAIL, OPEN, ERROR or SKIP, or CUT for a trace that is incomplete. */
const char *entry_verdict_word(const struct entry *self);

struct results {
    const struct results_kind *kind;
    const char *version;
    const char *subject;     /* what is under test, with its version and its timeouts */
    const char *command;     /* that plays all shards */
    uint64_t scenarios_hash; /* of the texts of the user's scenarios; 0: there are none */
    const struct command_line *command_line; /* borrowed; NULL if they were read back */

    struct shard_number shard;
    enum campaign_ending ending;
    uint64_t executed, remaining; /* runs, with or without an entry */
    const char *missing_shards;   /* the shards that a sum lacks in whole or in part: "2/8 5/8" */

    struct entry **entry;
    size_t count;
    int64_t total[RESULTS_TOTALS_MAX];     /* none is negative */
    bool has_checked;                      /* results_add_checked() has been called */
    const char *unchecked[PROPERTY_COUNT]; /* why no run could check it, or "" */
    const char *setup;                     /* lines; see subject_report.describe_setup */
    const char *notes;                     /* lines */
    const char *saved_folders;             /* lines: folders */
    const char *show_command;              /* the command that shows the first kept failure */

    /* Set by results_conclude(). */
    int exit;
    const char *reason;

    bool is_out_of_memory;
    struct allocation *allocations;
};

/* For whom a document is made. */
enum audience { FOR_QUIET, FOR_TERMINAL, FOR_VERBOSE, FOR_REPORT };

/* What differs between the commands. */
struct results_kind {
    const char *name;
    const char *metric[ENTRY_METRICS_MAX]; /* their keys in JSON */
    struct total_info {
        const char *key;
        enum { TOTAL_IS_SUM, TOTAL_IS_MAXIMUM, TOTAL_IS_BITS } rule; /* over shards */
    } total[RESULTS_TOTALS_MAX];

    /* Writes the reason.  Returns an exit code, which counts if it is worse than results->exit. */
    int (*conclude)(const struct results *results, struct text *reason);

    /* Optional: adds what a terminal shows before the first entry. */
    void (*describe_header)(const struct results *results, struct document *out);

    /* Optional: adds what a terminal shows as soon as an entry is there. */
    void (*describe_entry)(const struct results *results, const struct entry *entry,
                           enum audience audience, struct document *out);

    /* Adds what a terminal shows at the end, or the whole report. */
    void (*describe)(const struct results *results, enum audience audience, struct document *out);
};

void results_init(struct results *self, const struct results_kind *kind);
void results_free(struct results *self);

/* Returns a copy that lasts as long as the results, or "" without memory. */
const char *results_copy(struct results *self, const char *string);
/* Likewise the command that has made the results, with these changes. */
const char *results_command(struct results *self, const struct command_line_edits *changes);

/* Adds an entry that has passed and measured nothing.  Returns NULL without memory. */
struct entry *results_add(struct results *self, const char *name, const char *group);

/* Adds to *lines, such as self->notes, those of `new_lines` that it does not have yet. */
void results_add_lines(struct results *self, const char **lines, const char *new_lines);

/* Makes *line the line at *lines, and moves on.  Returns false at the end. */
bool results_next_line(const char **lines, struct text *line);

/* Notes what one run or search could not check.  What any has checked counts as checked. */
void results_add_checked(struct results *self, const struct unchecked *unchecked);

/* Notes how far a campaign has got.  One that is endless is complete when its time is up. */
void results_add_campaign(struct results *self, const struct campaign *campaign);

/* Adds the entries, totals and notes of a shard, and leaves that empty. */
void results_merge(struct results *self, struct results *shard);

/* Is the verdict of this entry worse than that of all before it in its group? */
bool results_is_worst_so_far(const struct results *self, const struct entry *entry);

bool results_are_complete(const struct results *self);

/* Returns the worst exit code of the entries, and how many have a certain one. */
int results_worst_exit(const struct results *self);
size_t results_count_exit(const struct results *self, int exit);

/* Sorts the entries, and sets `exit` and `reason`.  Results that are not complete do not pass.
 * `signal` is the one that ends this process, or 0. */
void results_conclude(struct results *self, int signal);
