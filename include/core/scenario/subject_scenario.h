/* The scenario features, conditions and faults that a subject (a kind of system under test)
 * supports.
 *
 * A scenario is parsed before its subject is known, so the parser accepts the commands and
 * conditions of all subjects.  statement_check_supported() then rejects those that the run's
 * subject does not support.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/text.h"
#include "core/scenario/completion.h"
#include "core/scenario/condition.h"
#include "core/scenario/requirement.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* Optional parts of the common scenario language. */
enum feature {
    FEATURE_WIPE,
    FEATURE_BACKUP, /* and `restore` */
    FEATURE_CLOCK,
    FEATURE_TELL,
    FEATURE_HOLD,
    FEATURE_SHUTDOWN,
    FEATURE_DISK,
    FEATURE_VOLUME,       /* disk A full "TEXT" */
    FEATURE_BEFORE_WRITE, /* pause A before-write */
    FEATURE_SUCCESSOR,    /* resign A to B */
    FEATURE_STORE,        /* the selectors for the nodes of a lock store */
    FEATURE_KINDS,        /* the selectors `witness`, `monitor` and so on */
    FEATURE_COUNT
};

/* The inputs for one evaluation of a condition. */
struct condition_query {
    const struct condition *condition;
    const struct state *state;
    int64_t now_us;
    bool has_who;
    struct node_set who; /* the nodes that the condition names or selects; all nodes if !has_who */
};

/* The status of a condition that is not yet satisfied. */
enum condition_forecast {
    FORECAST_UNDECIDED,
    FORECAST_FAILING, /* will fail, but the details are still to come */
    FORECAST_FAILED,  /* fails immediately */
};

/* Callbacks that evaluate a custom condition.  Either `holds` or `poll` is required. */
struct condition_evaluator {
    /* Called when the line starts.  Returns true if the command in *out must be submitted. */
    bool (*prepare)(const struct condition_query *query, struct condition_watch *watch,
                    struct command *out);
    /* Returns true if the condition holds at this instant.  May set watch->recheck_us. */
    bool (*holds)(const struct condition_query *query, struct condition_watch *watch);
    /* Replaces condition_poll(), for conditions that are decided only in hindsight. */
    int64_t (*poll)(const struct condition_query *query, struct condition_watch *watch);
    enum condition_forecast (*forecast)(const struct condition_query *query,
                                        const struct condition_watch *watch);
    /* Appends why the condition is not met.  With HAS_CUSTOM_EXPLANATION, appends the whole reason.
     * Otherwise appends "; ...", which follows the list of leaders. */
    void (*explain)(const struct condition_query *query, const struct condition_watch *watch,
                    struct text *out);
    /* See condition_handle_result(). */
    void (*on_decided)(const struct condition_query *query, struct condition_watch *watch);
};

/* Callbacks for a subject that measures `outage below` and `no split brain` itself, instead of
 * deriving them from roles. */
struct condition_meter {
    /* Returns true if the command in *out must be submitted to take a measurement. */
    bool (*request)(const struct state *state, struct command *out);
    /* Returns true if the measurements cover the time up to watch->started_us.  May set
     * *recheck_us. */
    bool (*has_caught_up)(const struct condition_query *query, const struct condition_watch *watch,
                          int64_t *recheck_us);
    /* These two report the result, and are required with `request`.  explain() appends "; ...". */
    struct outage (*longest_outage)(const struct state *state, int64_t from_us, int64_t now_us);
    void (*explain)(const struct condition_query *query, const struct condition_watch *watch,
                    struct text *out);
    /* If true, outages come from subject_trace.measure() instead of the state. */
    bool replaces_outages;
};

/* Health checks, for a subject whose nodes need more than a role to be `ready`.  All are
 * required. */
struct condition_health {
    /* Returns true if the command in *out must be submitted to check the nodes. */
    bool (*request)(const struct state *state, struct command *out);
    /* Returns the nodes in `who` that have not passed a check since `since_us`. */
    struct node_set (*unhealthy)(const struct state *state, struct node_set who, int64_t since_us,
                                 int64_t now_us);
    /* Appends why a node is unhealthy. */
    void (*describe)(const struct state *state, uint8_t node, int64_t now_us, struct text *out);
    /* Returns the nodes that are unhealthy for a reason other than machine load. */
    struct node_set (*broken)(const struct state *state, int64_t now_us);
};

struct subject_scenario {
    /* ---- supported statements ---- */

    struct feature_support {
        bool is_supported;
        /* If !is_supported, the error message for this subject.  Otherwise the default error
         * message for other subjects that lack the feature. */
        const char *unsupported_message;
    } features[FEATURE_COUNT];
    /* Custom conditions, terminated by a zeroed entry.  Subjects may share a table. */
    const struct condition_info *conditions;
    /* Custom fault templates, terminated by a zeroed entry. */
    const struct fault_template *faults;
    /* Settings that the subject once had, terminated by a zeroed entry. */
    const struct removed_word *removed_settings;
    /* Default error message if a run of another subject uses this subject's properties, commands or
     * conditions. */
    const char *unsupported_message;
    /* Validates an otherwise supported statement against the setup of a run. */
    bool (*validate)(const struct statement *statement, const struct trace_header *header,
                     struct statement_error *error);
    /* Returns a static message if the run cannot meet the requirement, and otherwise NULL. */
    const char *(*unmet_reason)(enum requirement requirement, const struct trace_header *header);
    /* Adds completions that depend on the run's setup.  Called after completion_find(). */
    void (*complete)(struct completions *completions, const struct trace_header *header,
                     const char *text, size_t cursor);

    /* ---- command confirmation: set both or neither ---- */

    /* Returns the nodes that will confirm the command with a subject-specific event. */
    struct node_set (*responding_nodes)(const struct command *command, const struct state *state);
    bool (*is_response)(const struct command *command, const struct event *event);

    /* ---- condition evaluation ---- */

    /* Initializes the watch's private data, so that earlier events are ignored. */
    void (*begin_watch)(struct condition_watch *watch, const struct state *state);
    /* Returns the callbacks that measure outages and split brain in this run.  Never returns
     * NULL. */
    const struct condition_meter *(*meter)(const struct state *state);
    const struct condition_health *health;
};

/* Returns subject->scenario, or an empty struct if that is NULL. */
static inline const struct subject_scenario *subject_scenario_of(const struct subject *subject) {
    static const struct subject_scenario empty;
    return subject->scenario != NULL ? subject->scenario : &empty;
}

/* Returns the nth condition, including those of all subjects, or NULL after the last. */
const struct condition_info *subjects_condition_at(int nth);
/* Like removed_word_find(), for the common settings and those of all subjects. */
const struct removed_word *subjects_find_removed_setting(const char *text, size_t length);

/* Returns a static message if `subject` does not support `feature`, and otherwise NULL. */
const char *subject_missing_feature_reason(const struct subject *subject, enum feature feature);
/* Check that `subject` supports the command or condition.  On failure, they return false and fill
 * in *error. */
bool subject_check_command(const struct subject *subject, const struct command *command,
                           struct statement_error *error);
bool subject_check_condition(const struct subject *subject, const struct condition *condition,
                             struct statement_error *error);
