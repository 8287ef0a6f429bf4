/* commands.h - the subcommands, their options and their help. */
#ifndef COMMANDS_H
#define COMMANDS_H

#include <stdio.h>

#include "run.h"

/* ==== What the program tells of itself, made from its tables: --help, the man page,
 * `list`, completions.
 */

/* ---- one table, told row by row, in three forms ---- */

enum manual_form {
    MANUAL_TEXT,
    MANUAL_ROFF, /* for `man` */
    MANUAL_JSON, /* an object for each row */
};

struct column {
    const char *name; /* in JSON; NULL behind the last */
    int width;        /* for people; of the last one it does not count */
};
/* Instead of a width: on a line of its own, behind its name; or that, and a list of words. */
enum { COLUMN_BELOW = -1, COLUMN_WORDS = -2 };

struct manual {
    FILE *out;
    enum manual_form form;
    const struct column *columns; /* of the rows that come next */
    const char *section;          /* JSON: what stood above them, or NULL */
    bool begun;                   /* something stands above; roff: and it is no heading */
    int rows;                     /* roff: of this table, so far */
    struct json json;
};

/* Of the man page, which has no other large parts. */
void manual_section(struct manual *self, const char *title);
/* What stands above rows; `text` must last as long as they come.  For people they are indented. */
void manual_head(struct manual *self, const char *text);
/* A row: a text for each column. */
#define manual_row(self, ...) manual_cells(self, (const char *const[]){ __VA_ARGS__, NULL })
void manual_cells(struct manual *self, const char *const *cells);
/* Lines between tables, each with its line break; not in JSON. */
void manual_lines(struct manual *self, const char *text);

/* ---- the whole ---- */

/* What the dashboard has to tell, which app may not know. */
struct manual_of_dashboard {
    void (*keys)(struct manual *out);
    void (*scripts)(struct manual *out); /* the statements of --keys FILE */
};

/* `ringleader COMMAND --help`; APP_COMMAND_COUNT: `ringleader --help`, commands and pages. */
void manual_help(FILE *out, int command, const struct manual_of_dashboard *dashboard);
/* The man page. */
void manual_page(struct manual *self, const struct manual_of_dashboard *dashboard);

/* Parts of both. */
extern const char manual_title[];

const char *manual_notes(int command); /* what its options do not say, or NULL */
void manual_option(struct manual *self, int option, int command);
void manual_policies(struct manual *self);
#define MANUAL_FAULTS "Kinds of faults (* not with quorum none)"
void manual_faults(struct manual *self);
#define MANUAL_BOUNDS                                                                              \
    "What may go wrong, and how often (0 to 15, default 0, kills 1;"                               \
    " of programs duplicates 1)"
void manual_exit_codes(struct manual *self);
void manual_statements(struct manual *self);
void manual_lists(struct manual *self); /* what `list` lists */
void manual_topics(struct manual *self);

/* What there is to list.  Returns how many names were written, at most max. */
int list_names(const char **names, int max);

/* ---- completions ---- */

/* What shells run to complete a line; they ask the program, with COMP_LINE in its environment. */
void completion_bash(struct manual *self);
void completion_fish(struct manual *self);
void completion_zsh(struct manual *self);

/* What else may stand there. */
enum completion {
    COMPLETION_ALL,      /* nothing else */
    COMPLETION_FILES,    /* files */
    COMPLETION_COMMANDS, /* commands and files */
};
/* Print all that can stand for the last word of `line`, each with its help behind a tab. */
enum completion completion_answer(const char *line);

/* ==== What `run` and `verify` say at the end: text, JSON, TAP 13, JUnit.
 *
 * One struct outcome a scenario (or trace); the same four writers for both.
 */

enum { OUTCOME_FAILURES_MAX = 16, OUTCOME_LINE_BYTES = 400, OUTCOME_INCIDENTS_MAX = 4 };

struct outcome {
    char name[128];   /* of the scenario or trace */
    char source[256]; /* its file, "-" for stdin */
    struct trace_header header;
    struct trace_verdict verdict;
    int64_t t_us;                          /* cluster time it took, or has taken so far */
    bool cut_short;                        /* a trace that ends before its verdict */
    char misbehaviour[OUTCOME_LINE_BYTES]; /* the first failure that is of N1; "": none is */
    bool violated_first; /* the first failure is a violation, not an expectation */
    int failure_count;   /* all of them; only the first OUTCOME_FAILURES_MAX have a text */
    char failure[OUTCOME_FAILURES_MAX][OUTCOME_LINE_BYTES];
    int incident_of[OUTCOME_FAILURES_MAX]; /* each failure's; -1: not kept */
    int64_t failed_us; /* when something had failed, in whole milliseconds; 0: never */
    int incident_count;
    struct story incident[OUTCOME_INCIDENTS_MAX]; /* those in which something failed, whole */
    char look[OUTCOME_LINE_BYTES]; /* opens the place of the first failure; "": nothing does */
    struct availability spent;     /* up to its end */
    struct writes writes;          /* of a real system's clients */
    struct logs_state logs;        /* of logs: what they tell of lengths, in the place of `spent` */
    struct unjudged unjudged;      /* what could not be judged */
    char hint[OUTCOME_LINE_BYTES]; /* --leader-sends is missing or wrong; "": neither */
    struct story story;            /* of what became of the ring last */
};

/* What is told of a run, from zeroes. */
void outcome_begin(struct outcome *self, const struct trace_header *header);
/* The next event: what is told of a failure are the beats of its incident.
 *   before  the ring before it */
void outcome_event(struct outcome *self, const struct state *before, const struct event *event);

/* The run is over, at now_us.
 *   wanted  properties, as unjudged_any() takes them: a run that holds is incomplete without
 * (--judge) */
void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 uint64_t wanted);

/* Something is wrong with the run. */
void outcome_fail(struct outcome *self, const char *text);
/* The last event is a failed expectation or an unexpected violation: its incident is told. */
void outcome_fail_there(struct outcome *self, const char *text);

struct report {
    FILE *out;
    enum report_format format;
    int total; /* outcomes that will come */
    int given, failed;
    struct unjudged unjudged; /* in any of them */
    const char *sums;         /* for JUnit: what is told of all together; NULL: of each its own */
};

void report_begin(struct report *self, FILE *out, enum report_format format, int total);
void report_outcome(struct report *self, const struct outcome *outcome);
void report_end(struct report *self);

/* "; not judged: S2 (no node tells a lease)" behind a verdict; nothing where all was judged. */
void report_unjudged(FILE *out, const struct unjudged *unjudged);

/* ==== One entry per subcommand; each returns the exit code. */

int run_main(const struct options *options);
/* Plays one scenario as `run` would, and prints nothing but errors.  Returns the exit code. */
int run_silently(const struct options *options, const struct scenario *scenario, const char *source,
                 struct outcome *out);
int run_demo(const struct options *options); /* the built-in demo, headless */
/* The story that log files tell. */
int outage_main(const struct options *options);
int verify_main(const struct options *options);
int replay_headless(const struct options *options);
int sweep_main(const struct options *line);
int check_main(const struct options *line);
int compare_main(const struct options *options);
int grade_main(const struct options *line);
int survey_main(const struct options *options);
/* The exit code is the command's. */
int exec_main(const struct options *options);
/* Why an event happened, or how the nodes stood at a time (default: the end) and why. */
int why_main(const struct options *options);
/* The trace for other programs that draw: commands/export.h. */
int export_main(const struct options *options);
/* Writes a program for nodes that runs, and is to be gone on with. */
int new_main(const struct options *options);
int list_main(const struct options *options, const struct manual_of_dashboard *dashboard);
/* A page of the manual, or what a command takes. */
int help_main(const struct options *options, const struct manual_of_dashboard *dashboard);

#endif
