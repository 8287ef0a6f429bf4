/* Acting on the ring: in the present, or on a new branch. */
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

bool act_on_ring(struct dashboard *d, const struct command *commands, int count) {
    const size_t noted = d->actions.text.length;
    const bool reading = dashboard_shows_lesson(d), forks = !reading && d->playhead->past;
    for (int i = 0; i < count && !d->lesson.keyed; i++) { /* a lesson has noted its key already */
        struct text line = text_local(ACTION_BYTES);
        command_print(&commands[i], &line);
        if (i == 0)
            actions_note(d, line.data);
        else
            actions_add(&d->actions.text, line.data);
    }

    if (reading ? !lesson_before_act(d, commands, count) : forks && !branches_fork(d, commands)) {
        actions_truncate(d, noted);
        return false;
    }

    engine_submit(&d->session->engine, commands, count);

    struct text command = text_local(ANSWER_BYTES);
    command_print(commands, &command);
    if (forks) {
        answer_with(d, "branch %d: %s; %sB lists all", d->branches.count, command.data,
                    d->branch->paused ? "Space lets it run, " : "");
    } else if (d->answer[0] == '\0') {
        answer_with(d, "%s", command.data);
        d->answer_echo = true;
    }

    intake_events(d); /* the next key must see the effect: `K` twice, `k` then `r` */
    return true;
}
