/* Acting on the ring: in the present, or in the past, where the run forks into branches. */
#include <stdlib.h>

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/term.h"
#include "tui/model/dashboard.h"
#include "tui/model/link.h"
#include "tui/model/playhead.h"
#include "tui/pages/pages.h"
#include "why/words.h"

void branch_show(struct dashboard *d, int to) {
    REQUIRE(to >= 0 && to < d->branches.count);
    if (to == d->branches.at) return;
    engine_pause(&d->session->engine, true);

    d->branches.at = to;
    d->branch = &d->branches.branch[to];
    d->session = d->branch->session;
    d->playhead = &d->branch->playhead;
    d->playhead->past = d->playhead->recorded; /* a recording has no present */
    d->playhead->playing = false;
    d->live = !d->playhead->recorded;
    d->ended = d->live && d->session->ended;
    d->reading = !d->live && !d->session->ended;
    if (d->playhead->past) story_cursor.picked = false; /* it would keep the other branch's story */
    d->present_us = engine_now_us(&d->session->engine);
    pace_apply(d);
    engine_pause(&d->session->engine, d->branch->paused);
    show_moment(d);
}

void branches_drop(struct dashboard *d, int count) {
    while (d->branches.count > count) {
        struct branch *branch = &d->branches.branch[--d->branches.count];
        session_play(branch->session, NULL, NULL);
        branch->session->to = NULL;
        playhead_close(&branch->playhead);
        free(branch->recorder);
        free(branch->played.scenario);
        if (d->branches.count == 0) break; /* that session is the caller's */
        session_close(branch->session);
        free(branch->session);
    }
}

bool branch_here(struct dashboard *d, const struct command *did) {
    const struct playhead *from = d->playhead;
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
                               .paused = from->past ? !from->playing : d->branch->paused,
                               .speed_permille = d->branch->speed_permille };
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
    playhead_follow(&branch->playhead, session);
    branch_show(d, to);
    return true;
}

bool act_on_ring(struct dashboard *d, const struct command *commands, int count) {
    const size_t noted = d->actions.text.length;
    const bool reading = is_reading(d), forks = !reading && d->playhead->past;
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
                    d->branch->paused ? "Space lets it run, " : "");
    } else if (d->answer[0] == '\0') {
        answer_with(d, "%s", command.at);
        d->answer_echo = true;
    }
    take_events(d); /* the next key must see the effect: `K` twice, `k` then `r` */
    return true;
}

/* ---- the menu of branches ------------------------------------------------------------- */

/* "2 from 1 at 3.1 s", "kill A; up to 5.2 s: B leads term 2, nothing broken" */
static void add_branch(const struct dashboard *d, struct menu *menu, int i) {
    const struct branch *branch = &d->branches.branch[i];
    const struct playhead *playhead = &branch->playhead;
    const struct state *end = history_newest(&playhead->history)->state;
    const uint8_t leader = state_leader(end, playhead->last_us);
    struct text name = text_local(64), help = text_local(ANSWER_BYTES);
    unsigned long long broken = 0;
    text_addf(&name, "%s %d ", i == d->branches.at ? "▸" : " ", i + 1);
    if (i == 0) {
        text_add(&name, branch->session->recorded ? "the recording" : "the first");
    } else {
        text_addf(&name, "from %d at %s", branch->parent + 1, words_clock(branch->fork_us).at);
        command_print(&branch->did, &help);
        text_add(&help, "; ");
    }

    text_addf(&help, "up to %s: ", words_clock(playhead->last_us).at);
    text_addf(&help, leader == NODE_NONE ? "no leader" : "%s leads", node_name(leader));
    if (leader != NODE_NONE && end->node[leader].lease_term != TERM_NONE)
        text_addf(&help, " term %s", short_term(end->node[leader].lease_term).at);
    for (int p = 0; p < PROPERTY_COUNT; p++) broken += end->broken[p];
    text_addf(&help, broken == 0 ? ", nothing broken" : ", %llu BROKEN", broken);
    menu_add(menu, name.at, help.at);
}

void branch_choose(struct dashboard *d, int to) {
    if (to == d->branches.at) return;
    actions_note(d, text_temp("branch %d", to + 1));
    branch_show(d, to);
}

static void on_choice(struct dashboard *d, const struct menu *menu) {
    branch_choose(d, menu->at);
}

void key_branches(struct dashboard *d) {
    const struct branches *branches = &d->branches;
    if (d->session->player.detour) {
        answer_refuse(d, "this is a detour: Enter returns to the lesson, Esc ends it");
        return;
    }
    struct menu *menu = menu_open(d, "branches (choose where to continue)", on_choice, NULL);
    for (int i = 0; i < branches->count; i++) add_branch(d, menu, i);
    menu->at = branches->at;
    if (branches->count > 1) return;
    /* with a single branch, explain how to get more */
    const char *why_not = why_no_branch(d);
    if (why_not == NULL) why_not = "go back with , and act there: the run branches";
    menu_add(menu, "", why_not)->kind = MENU_NOTE;
}
