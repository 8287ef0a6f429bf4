/* Acting on the ring: in the present, or in the past, where the run forks. */
#include <stdlib.h>

#include "tui/pages/pages.h"

static void store_shown(struct dashboard *d) {
    struct branch *branch = &d->branches.branch[d->branches.at];
    branch->playhead = d->playhead;
    branch->recorder = d->recorder;
    branch->played = d->played;
    branch->paused = d->paused;
    branch->ended = d->ended;
    branch->reading = d->reading;
    branch->speed_permille = d->speed_permille;
}

void branch_show(struct dashboard *d, int to) {
    REQUIRE(to >= 0 && to < d->branches.count);
    if (to == d->branches.at) return;
    engine_pause(&d->session->engine, true);
    store_shown(d);

    const struct branch *branch = &d->branches.branch[to];
    d->branches.at = to;
    d->session = branch->session;
    d->playhead = branch->playhead;
    d->recorder = branch->recorder;
    d->played = branch->played;
    d->paused = branch->paused;
    d->ended = branch->ended;
    d->reading = branch->reading;
    d->speed_permille = branch->speed_permille;

    d->playhead.past = d->playhead.recorded; /* a recording has no present */
    d->playhead.playing = false;
    d->live = !d->playhead.recorded;
    if (d->playhead.past) story_cursor.picked = false; /* it would keep the other branch's story */
    d->present_us = engine_now_us(&d->session->engine);
    pace_apply(d);
    engine_pause(&d->session->engine, d->paused);
    show_moment(d);
}

void branches_drop(struct dashboard *d, int count) {
    store_shown(d);
    while (d->branches.count > count) {
        struct branch *branch = &d->branches.branch[--d->branches.count];
        (void)session_play(branch->session, NULL, NULL);
        branch->session->to = NULL;
        playhead_close(&branch->playhead);
        free(branch->recorder);
        free(branch->played.scenario);
        if (d->branches.count == 0) break; /* that session is the caller's */
        (void)session_close(branch->session);
        free(branch->session);
    }
}

bool branch_here(struct dashboard *d, const struct command *did) {
    const struct playhead *from = &d->playhead;
    const size_t count = shown_events(d);
    const int to = d->branches.count;
    if (why_no_branch(d) != NULL) return answer_refuse(d, "%s", why_no_branch(d));
    if (to == BRANCHES_MAX) return answer_refuse(d, "no more than %d branches", to);

    struct session *session = calloc(1, sizeof *session);
    if (session == NULL) return answer_refuse(d, "no branch: out of memory");
    struct branch *branch = &d->branches.branch[d->branches.count++];
    *branch = (struct branch){ .session = session,
                               .parent = d->branches.at,
                               .fork_us = d->now_us,
                               .did = *did,
                               .recorder = calloc(1, sizeof *branch->recorder),
                               .paused = from->past ? !from->playing : d->paused,
                               .speed_permille = d->speed_permille };
    const bool forked = session_fork(session, d->session, &from->history, count, d->now_us);
    if (!forked || branch->recorder == NULL ||
        !playhead_open(&branch->playhead, &session->header, false)) {
        answer_refuse(d, "%s", forked ? "no branch: out of memory" : session->info.text);
        branches_drop(d, to);
        return false;
    }

    branch->playhead.history.bytes_max = from->history.bytes_max;
    for (size_t i = 0; i < count; i++) {
        struct event event;
        playhead_add(&branch->playhead, history_get(&from->history, i, &event));
        recorder_event(branch->recorder, &event, history_newest(&branch->playhead.history));
    }
    follow_session(d, &branch->playhead, session);
    branch_show(d, to);
    return true;
}

bool act_on_ring(struct dashboard *d, const struct command *commands, int count) {
    const size_t noted = d->actions.text.length;
    const bool reading = is_reading(d), forks = !reading && d->playhead.past;
    for (int i = 0; i < count && !d->lesson.keyed; i++) { /* a lesson has noted its key already */
        struct text line = text_local(ACTION_BYTES);
        command_print(&commands[i], &line);
        if (i == 0) actions_note(d, line.at);
        else actions_add(&d->actions.text, line.at);
    }
    if (reading ? !lesson_before_act(d, commands, count) : forks && !branch_here(d, commands)) {
        actions_truncate(d, noted);
        return false;
    }
    engine_submit(&d->session->engine, commands, count);

    struct text command = text_local(ANSWER_BYTES);
    command_print(commands, &command);
    if (forks) {
        answer_with(d, "branch %d: %s; %sB lists all", d->branches.count, command.at,
                    d->paused ? "Space lets it run, " : "");
    } else if (d->answer[0] == '\0') {
        answer_with(d, "%s", command.at);
        d->answer_echo = true;
    }
    take_events(d); /* the next key must see the effect: `K` twice, `k` then `r` */
    return true;
}
