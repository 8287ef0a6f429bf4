/* What scenarios can ask of a subject.
 *
 * A scenario is parsed before its subject is known, so the parser takes the commands and conditions
 * of all subjects.  statement_validate() then refuses those that the subject of the run lacks. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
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

/* The parts of the common language that a subject has only if it says so. */
enum feature {
    FEATURE_WIPE,
    FEATURE_CLOCK,
    FEATURE_TELL,
    FEATURE_HOLD,
    FEATURE_SHUTDOWN,
    FEATURE_DISK,
    FEATURE_VOLUME,       /* disk A full "TEXT" */
    FEATURE_IFDOWN,       /* unplug A ifdown */
    FEATURE_BEFORE_WRITE, /* pause A before-write */
    FEATURE_SUCCESSOR,    /* resign A to B */
    FEATURE_STORE,        /* the words for the nodes that report the role `store` */
    FEATURE_KINDS,        /* the words `witness`, `monitor` and so on */
    FEATURE_COUNT
};

/* One look at a condition. */
struct condition_query {
    const struct condition *condition;
    const struct state *state;
    int64_t now_us;
    bool has_who;
    struct node_set who; /* what its WHO stands for now; without one, all nodes */
};

/* What is known of a condition that has not come true. */
enum condition_forecast {
    FORECAST_UNDECIDED,
    FORECAST_VACUOUS, /* it tests nothing so far, so it is not met even if it holds */
    FORECAST_FAILING, /* more time will not help, but its details are still to come */
    FORECAST_FAILED,  /* it fails at once */
};

/* How one of a subject's own conditions is judged.  It needs either `holds` or `poll`. */
struct condition_evaluator {
    /* Is called when its line begins.  Returns true if the command in *out has to be given. */
    bool (*prepare)(const struct condition_query *query, struct condition_watch *watch,
                    struct command *out);
    /* Is it true at this instant?  It may set watch->recheck_us. */
    bool (*holds)(const struct condition_query *query, struct condition_watch *watch);
    /* All of condition_poll(), for what is known only in hindsight. */
    int64_t (*poll)(const struct condition_query *query, struct condition_watch *watch);
    enum condition_forecast (*forecast)(const struct condition_query *query,
                                        const struct condition_watch *watch);
    /* Adds why it is not met: "; ..." after who leads, or with HAS_CUSTOM_EXPLANATION the whole
     * reason. */
    void (*explain)(const struct condition_query *query, const struct condition_watch *watch,
                    struct text *out);
    /* See condition_on_decided(). */
    void (*on_decided)(const struct condition_query *query, struct condition_watch *watch);
};

/* For a subject that measures what `outage below` and `no split brain` otherwise take from roles.
 */
struct condition_meter {
    /* Returns true if the command in *out has to be given to take a measurement. */
    bool (*request)(const struct state *state, struct command *out);
    /* Is all known that happened until watch->begun_us?  It may set when to look again. */
    bool (*has_caught_up)(const struct condition_query *query, const struct condition_watch *watch,
                          int64_t *recheck_us);
    /* `request` needs these two, which tell its result.  The second adds "; ...". */
    struct outage (*longest_outage)(const struct state *state, int64_t from_us, int64_t now_us);
    void (*explain)(const struct condition_query *query, const struct condition_watch *watch,
                    struct text *out);
    /* subject_trace.measure() replaces the outages that the state has. */
    bool replaces_outages;
};

/* For a subject whose nodes need more than a role to be `ready`.  It has all of these. */
struct condition_health {
    /* Returns true if the command in *out has to be given to check the nodes. */
    bool (*request)(const struct state *state, struct command *out);
    /* Returns those of `who` that no check since since_us shows to be healthy. */
    struct node_set (*unhealthy)(const struct state *state, struct node_set who, int64_t since_us,
                                 int64_t now_us);
    /* Adds why a node is among those. */
    void (*describe)(const struct state *state, uint8_t node, int64_t now_us, struct text *out);
    /* Returns the nodes whose bad health machine load cannot explain. */
    struct node_set (*broken)(const struct state *state, int64_t now_us);
};

struct subject_scenario {
    /* ---- which statements it has ---- */

    struct feature_support {
        bool is_supported;
        /* If it is not: why.  If it is: the hint for subjects that lack it and give no reason. */
        const char *unsupported_message;
    } features[FEATURE_COUNT];
    /* Its own conditions.  The table ends with a row of zeroes; subjects may share one. */
    const struct condition_info *conditions;
    /* Its own rows of the table of faults, likewise. */
    const struct fault_template *faults;
    /* What runs of other subjects say to its own properties, and to rows without a `refusal`. */
    const char *unsupported_message;
    /* Checks a statement that passes all of the above against the setup of one run. */
    bool (*validate)(const struct statement *statement, const struct trace_header *header,
                     struct statement_error *error);
    /* Returns why a run does not meet a requirement (static storage), or NULL if it may. */
    const char *(*unmet_reason)(enum requirement requirement, const struct trace_header *header);
    /* Offers the words that depend on that setup, after completion_find() for a statement. */
    void (*complete)(struct completions *completions, const struct trace_header *header,
                     const char *text, size_t cursor);

    /* ---- when a command has taken effect; it has both of these or neither ---- */

    /* Returns the nodes that will answer it with one of the subject's own events. */
    struct node_set (*responding_nodes)(const struct command *command, const struct state *state);
    bool (*is_response)(const struct command *command, const struct event *event);

    /* ---- how conditions are judged ---- */

    /* Sets up watch->own, so that what has happened until now does not count. */
    void (*begin_watch)(struct condition_watch *watch, const struct state *state);
    /* Returns the meter of this run; never NULL. */
    const struct condition_meter *(*meter)(const struct state *state);
    const struct condition_health *health;
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_scenario *subject_scenario_of(const struct subject *subject) {
    static const struct subject_scenario empty;
    return subject->scenario != NULL ? subject->scenario : &empty;
}

/* Returns the nth of all conditions, those that subjects add included; NULL after the last. */
const struct condition_info *subjects_condition(int nth);

/* Returns why a subject lacks a feature, in static storage, or NULL if it has it. */
const char *subject_missing_feature_reason(const struct subject *subject, enum feature feature);
/* These fill in *error if the answer is no. */
bool subject_has_command(const struct subject *subject, const struct command *command,
                         struct statement_error *error);
bool subject_has_condition(const struct subject *subject, const struct condition *condition,
                           struct statement_error *error);
