/* Carries out the user's commands on the cluster: in the present, or on a new branch (a fork of the
 * run) if the past is shown. */
#include "tui/model/act.h"

#include "base/text.h"
#include "run/engine.h"
#include "trace/command.h"
#include "tui/model/actions.h"
#include "tui/model/answer.h"
#include "tui/model/branches.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"

/* Notes the commands for links, forks the run if the past is shown or a lesson asks for that,
 * and submits them to the engine.  Returns false, with the reason in the answer, if the fork
 * fails. */
bool act_on_ring(struct dashboard *d, const struct command *commands, int count) {
    const size_t noted = d->actions.text.length;
    const bool in_lesson = dashboard_shows_lesson(d);
    const bool forks = !in_lesson && d->playhead->past; /* a lesson makes its own branches */

    for (int i = 0; i < count && !d->lesson.keyed; i++) { /* a lesson has noted its key already */
        struct text line = text_local(ACTION_BYTES);
        command_print(&commands[i], &line);
        if (i == 0)
            actions_note(d, line.data);
        else
            actions_add(&d->actions.text, line.data);
    }

    /* A lesson forks by itself if the past is shown or its page does not allow the commands. */
    const bool may_submit =
        in_lesson ? lesson_before_act(d, commands, count) : !forks || branches_fork(d, commands);
    if (!may_submit) {
        /* Nothing was done, so take the noted lines back. */
        actions_truncate(d, noted);
        return false;
    }

    engine_submit(&d->session->engine, commands, count);

    /* The answer names the first command, unless a lesson has answered already.  Users count
     * branches from 1, so the new one has the number `count`. */
    struct text command = text_local(ANSWER_BYTES);
    command_print(commands, &command);
    if (forks) {
        answer_with(d, "branch %d: %s in the past (simulated); %skey B lists all",
                    d->branches.count, command.data, d->branch->paused ? "Space runs it, " : "");
    } else if (d->answer[0] == '\0') {
        answer_with(d, "%s", command.data);
        /* An echo is shown only briefly, and any warning replaces it. */
        d->answer_echo = true;
    }

    intake_events(d); /* the next key must see the effect: `K` twice, `k` then `r` */
    return true;
}
