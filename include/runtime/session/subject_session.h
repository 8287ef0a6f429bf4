/* The session hooks of a subject (the system under test; see subject.h): command-line matching, run
 * setup and node startup.  See session/subject_builtin.c for a minimal example. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/cluster.h"

/* A run that is being set up. */
struct run_draft {
    const struct settings *options;  /* from the command line */
    const struct scenario *scenario; /* or NULL */
    struct settings settings;        /* the scenario's header with the options applied */
    struct diagnostics *diagnostics; /* receives errors and warnings */
};

/* Work that must finish before a run can end.  Each description completes the phrase "waiting for
 * ...". */
struct pending_work {
    /* Nodes that are still executing a command.  The scenario does not end until they finish. */
    struct node_set busy_nodes;
    const char *busy_description; /* "the end of the backup" */

    /* A command defined by the subject, to be submitted when the scenario ends.  May be NULL. */
    const struct command_info *last_command;
    /* Names the result of last_command while it is pending, or NULL. */
    const char *result_description;
    bool needs_leader;    /* the result requires a leader */
    int64_t submitted_us; /* when last_command was last submitted, or TIME_NEVER */

    /* A command defined by the subject that starts the final health check of the given cluster
     * members.  May be NULL. */
    const struct command_info *member_check;

    /* A current problem, appended to any wait message: "; the app waits on A", or "". */
    char problem[EVENT_TEXT_BYTES];
    bool is_urgent; /* see struct session_wait */
};

/* The directory to which the nodes write their logs. */
struct log_dir {
    const char *path; /* borrowed; NULL: the logs are not saved */
    bool force;       /* the logs of an earlier run may be removed */
    /* Borrowed, or NULL.  Logs were copied from this directory, and are not removed. */
    const char *copied_from;
};

struct subject_session {
    /* Returns true if the settings select this subject.  If NULL, `-- NAME` selects it by name. */
    bool (*matches)(const struct settings *settings);
    /* Fills in the subject's defaults, before the settings are validated. */
    void (*apply_defaults)(struct run_draft *draft);
    /* Checks, as the last step, that this machine has what the run needs. */
    void (*check_machine)(const struct run_draft *draft);
    /* For --dry-run: performs the checks of start() without starting anything.  May append lines
     * for the user to `notes`, and set *unchecked to what it could not check, such as "the
     * roles". */
    enum err (*dry_run)(const struct trace_header *header, struct text *notes,
                        const char **unchecked, struct err_info *info);

    /* Starts the nodes in real time, like threads_open(). */
    enum err (*start)(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
    /* Starts the nodes in a new simulator, which the caller frees. */
    enum err (*simulate)(const struct trace_header *header, struct event_sink *sink,
                         struct sim **out, struct err_info *info);
    /* Fills in *out, which is initialized to no pending work. */
    void (*find_pending_work)(const struct state *state, struct pending_work *out);

    const struct catalog *catalog; /* built-in systems; only one subject may have a catalog */
    /* Implements log_dir_open(); NULL if the nodes have no logs. */
    enum err (*open_logs)(struct log_dir logs, const char *run, struct trace_header *header,
                          struct err_info *info);
};

/* Returns subject->session, or an empty table. */
static inline const struct subject_session *subject_session_of(const struct subject *subject) {
    static const struct subject_session empty;
    return subject->session != NULL ? subject->session : &empty;
}

/* Returns the subject that the settings select. */
const struct subject *subject_select(const struct settings *settings);

/* Returns ERR_USAGE, with the message that this subject cannot run in virtual time. */
enum err subject_reject_simulation(const struct subject *subject, struct err_info *info);

/* Creates the log directory, removes earlier logs, and stores the directory's absolute path in
 * `header`.  If the command has several runs, `run` names a subdirectory.  Otherwise it is NULL.
 * Errors: ERR_USAGE if the subject has no logs or existing logs may not be removed, and
 * ERR_WRITE. */
enum err log_dir_open(struct log_dir logs, const char *run, struct trace_header *header,
                      struct err_info *info);
