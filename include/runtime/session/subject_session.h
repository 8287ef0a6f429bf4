/* When a subject is meant, how a run of it is set up, and how its nodes start.
 * session/subject_builtin.c is the smallest example. */
#pragma once

#include <stdbool.h>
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
#include "runtime/session/setup.h"
#include "runtime/threads/cluster.h"

/* A run that is being set up. */
struct run_draft {
    const struct settings *options;  /* those of the command line */
    const struct scenario *scenario; /* or NULL */
    struct settings settings;        /* the options, laid over the scenario's header */
    struct diagnostics *diagnostics; /* takes errors and warnings */
};

/* What a run has to wait for before it can end.  The texts complete "waiting for ...". */
struct pending_work {
    /* These nodes still carry out a command, so the scenario is not over. */
    struct node_set busy;
    const char *busy_description; /* "the end of the backup" */

    /* An own command that is given when the scenario is over, or NULL. */
    const struct command_info *last_command;
    const char *result;   /* of that command, or NULL if none is missing */
    bool needs_leader;    /* for that result */
    int64_t submitted_us; /* when it was last given, or TIME_NEVER */

    /* Another, which starts the final check of the nodes that it names; or NULL. */
    const struct command_info *member_check;

    /* What is wrong just now, to follow the text of any wait: "; the app waits on A", or "". */
    char problem[EVENT_TEXT_BYTES];
    bool is_urgent; /* see struct session_wait */
};

/* The folder in which the nodes keep their logs. */
struct log_folder {
    const char *path; /* borrowed; NULL: the logs are not kept */
    bool force;       /* the logs of an earlier run may be removed */
};

struct subject_session {
    /* Do these settings ask for it?  NULL: `-- NAME` does, with the subject's name. */
    bool (*matches)(const struct settings *settings);
    /* Fills in its defaults, before the settings are checked. */
    void (*apply_defaults)(struct run_draft *draft);
    /* Checks, after all else, that this machine has what the run needs. */
    void (*check_machine)(const struct run_draft *draft);
    /* Checks for --dry-run what otherwise the start would show.  It may add lines for the user to
     * `notes`, and say in *unchecked what is left, such as "the roles". */
    enum err (*dry_run)(const struct trace_header *header, struct text *notes,
                        const char **unchecked, struct err_info *info);

    /* Starts its nodes in real time, as threads_open() does. */
    enum err (*start)(const struct trace_header *header, struct cluster **out,
                      struct err_info *info);
    /* Starts its nodes in a new simulator, which the caller frees. */
    enum err (*simulate)(const struct trace_header *header, struct event_sink *sink,
                         struct sim **out, struct err_info *info);
    /* Changes *out, which says that nothing is unfinished. */
    void (*find_pending_work)(const struct state *state, struct pending_work *out);

    const struct catalog *catalog; /* what it has built in; only one subject may have any */
    /* Does log_folder_open() for a path; NULL if its nodes have no logs to keep. */
    enum err (*open_logs)(struct log_folder logs, const char *run, struct trace_header *header,
                          struct err_info *info);
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_session *subject_session_of(const struct subject *subject) {
    static const struct subject_session empty;
    return subject->session != NULL ? subject->session : &empty;
}

/* Returns the subject that these settings ask for. */
const struct subject *subject_select(const struct settings *settings);

/* Returns ERR_USAGE, with the message that this subject cannot run in virtual time. */
enum err subject_reject_simulation(const struct subject *subject, struct err_info *info);

/* Makes the folder, removes earlier logs, and puts its absolute path into the header.  ERR_USAGE:
 * the subject has no logs, or there are some already that may not be removed.  Also ERR_WRITE.
 *   run  its own subfolder, if the command has several runs; else NULL */
enum err log_folder_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info);
