/* Branches: acting in the past forks the run.  One branch is shown, the others wait. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "run/session.h"
#include "scenario/scenario.h"
#include "trace/command.h"
#include "tui/model/command_log.h"
#include "tui/model/limits.h"
#include "tui/model/playhead.h"

struct dashboard;

enum { BRANCHES_MAX = 12 };

struct branch {
    struct session *session; /* owned, except that of branch 0 */
    int parent;
    int64_t fork_us;
    struct command did;              /* the first command there */
    struct playhead playhead;        /* all events so far, and where among them the screen is */
    struct command_log *command_log; /* what was done so far; owned */
    bool paused;
    uint32_t speed_permille;       /* of the cluster's clock; 0: automatic */
    struct played {                /* what `:play` has started on the running ring */
        struct scenario *scenario; /* owned; NULL: none */
        char name[TYPED_BYTES];
    } played;
};

struct branches {
    int count, at;
    struct branch branch[BRANCHES_MAX];
};

/* Forks at the moment that is shown, and shows the new branch.  `did` is the first command there.
 * False: the answer says why not. */
bool branches_fork(struct dashboard *d, const struct command *did);
/* Shows the branch of this index, and pauses the one that was shown. */
void branches_show(struct dashboard *d, int to);
/* Shows the branch of this index, and notes that as an action of the user. */
void branches_choose(struct dashboard *d, int to);
/* Closes all but the first `count`.  Unless that is 0, one of those must be shown. */
void branches_drop(struct dashboard *d, int count);
