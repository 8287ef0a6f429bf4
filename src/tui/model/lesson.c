/* Keeps the screen in step with the page of a lesson. */
#include "tui/model/lesson.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/runner.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/journal.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/playback.h"
#include "tui/model/speed.h"
#include "tui/model/compare_mode.h"

/* ---- the screen that the lesson expects ------------------------------------------------- */

/* From now on the lesson expects this second world; NULL: one world. */
static void adopt_worlds(struct lesson *lesson, const struct second_run *second) {
    struct text label = text_in(lesson->look.label, sizeof lesson->look.label);
    lesson->look.two_worlds = second != NULL;
    if (second == NULL)
        return;
    lesson->look.second = second->over;
    second_run_label(second, RUN_SECOND, &label);
}

/* Returns whether the second world, or its absence, differs from what the lesson expects.  In
 * real time it never does, because a second cluster could not be opened again. */
static bool has_other_worlds(const struct dashboard *d) {
    struct text label = text_local(EVENT_TEXT_BYTES);
    if (d->session->header.subject->runs_in_real_time)
        return false;
    if (d->second != NULL)
        second_run_label(d->second, RUN_SECOND, &label);

    return (d->second != NULL) != d->lesson.look.two_worlds ||
           !text_equal(label.data, d->lesson.look.label);
}

void lesson_lose_world(struct dashboard *d) {
    if (!has_other_worlds(d))
        adopt_worlds(&d->lesson, NULL);
}

/* Does the page wait for something that cannot happen while the clock is paused? */
static bool is_blocked(const struct dashboard *d, const struct player_page *page) {
    const bool due_later = page->due_us != TIME_NEVER && page->due_us > d->present_us;
    return d->paused && !d->playhead->past && (page->wants == PAGE_EVENT || due_later);
}

bool lesson_describe_off_track(const struct dashboard *d, struct text *out) {
    const struct lesson *lesson = &d->lesson;
    struct player_page page;
    if (!dashboard_lesson_page(d, &page))
        return false;
    if (d->session->player.interrupted && page.wants == PAGE_RIDDLE) {
        text_addf(out, "not solved yet: keep trying; Enter %s",
                  journal_can_replay(d) ? "undoes your attempt" : "starts the lesson again");
    } else if (d->session->player.interrupted) {
        text_addf(out, "Enter %s your experiment: ",
                  journal_can_replay(d) ? "returns to this page and undoes"
                                        : "starts the lesson again after");
        command_print(&lesson->unasked, out);
    } else if (d->playhead->past && !lesson->look.past) {
        text_add(out, "this is the past: Enter returns to the lesson");
    } else if (!text_equal(d->page_name, lesson->look.page_name) || has_other_worlds(d)) {
        text_add(out, "the lesson is about another view: Enter returns to it");
    } else if (is_blocked(d, &page)) {
        text_add(out, "the clock is stopped, and the page waits: Enter lets it run");
    }

    return out->data[0] != '\0';
}

bool lesson_is_off_track(const struct dashboard *d) {
    struct text ignored = text_local(ANSWER_BYTES);
    return lesson_describe_off_track(d, &ignored);
}

/* Shows the screen that the lesson expects. */
static void restore_look(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    if (d->playhead->past && !lesson->look.past)
        past_leave(d);
    d->page_name = lesson->look.page_name;
    /* Forget which step of the last incident the user had picked on the main page. */
    d->story_cursor.picked = false;
    if (!has_other_worlds(d))
        return;
    /* If the expected world cannot be opened, the lesson makes do with what is there. */
    if (!lesson->look.two_worlds)
        worlds_close(d);
    else if (!worlds_open(d, &lesson->look.second))
        adopt_worlds(lesson, d->second);
}

/* Ends an experiment by restarting the lesson.  If possible, the new run replays the journal. */
static void restart(struct dashboard *d) {
    /* A restart keeps the second world, so that must first be as the lesson found it. */
    d->lesson.look = d->lesson.first_look;
    restore_look(d);
    if (!journal_can_replay(d)) {
        next_again(d, NULL);
        return;
    }

    struct settings simulated;
    settings_init(&simulated);
    simulated.engine = ENGINE_SIM;
    simulated.given = SETTING_BIT(ENGINE);
    if (next_again(d, &simulated))
        journal_request_replay();
}

void lesson_resume(struct dashboard *d) {
    const bool restored = journal_end_replay(d);
    restore_look(d);
    d->lesson.asked = SET_EMPTY; /* so that a node which the page asks for is selected again */
    speed_apply(d);
    speed_set_paused(d, d->lesson.holds || d->lesson.look.paused);
    if (restored)
        answer_clear(d);
    else
        answer_refuse(d, "your page was not reached; the lesson continues from here");
}

void lesson_return(struct dashboard *d) {
    struct player_page page;
    if (d->session->player.interrupted) {
        restart(d);
        return;
    }

    restore_look(d);
    if (dashboard_lesson_page(d, &page) && is_blocked(d, &page))
        speed_set_paused(d, false);
    d->lesson.asked = SET_EMPTY;
    d->lesson.keyed = false;
}

void lesson_adopt_look(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    lesson->look.page_name = d->page_name;
    lesson->look.past = d->playhead->past;
    /* A pause that a page has made is not part of the look: hold_clock() ends that one. */
    lesson->look.paused = d->paused && !lesson->holds;
    adopt_worlds(lesson, d->second);
}

/* ---- following the pages ---------------------------------------------------------------- */

/* Pauses the clock for a page of the lesson (`holds`), or lets it run again if it was a page
 * that had paused it. */
static void hold_clock(struct dashboard *d, bool holds) {
    if (holds ? !d->paused : d->lesson.holds) {
        speed_set_paused(d, holds);
        d->changed = true;
    }
    d->lesson.holds = holds;
}

void lesson_before_act(struct dashboard *d, const struct command *commands, int count) {
    struct player *player = &d->session->player;
    if (!dashboard_shows_lesson(d) || d->lesson.keyed)
        return;

    for (int i = 0; i < count && !player->interrupted; i++) {
        if (player_allows(player, &commands[i]))
            continue;

        journal_add_checkpoint(d);
        player_interrupt(player);
        d->lesson.unasked = commands[i];
        hold_clock(d, false); /* the command needs a running clock to show its effect */
    }
}

/* Selects a node that the page asks the reader to act on, so that `r` revives the right one. */
static void select_asked(struct dashboard *d) {
    struct command asked[STATEMENT_COMMANDS_MAX];
    struct node_set left = SET_EMPTY;
    const struct node_set who =
        player_asked(&d->session->player, asked) > 0 ? asked[0].who : SET_EMPTY;

    for (uint8_t node = 0; node < d->view->nodes; node++) {
        asked[0].who = set_of(node);
        if (set_has(who, node) && !state_reflects(dashboard_present(d)->state, &asked[0]))
            left = set_with(left, node);
    }

    /* Select only when the set has changed, so that the reader can still select another node. */
    if (!set_is_empty(left) && !set_equal(left, d->lesson.asked))
        d->selected = set_first(left);
    d->lesson.asked = left;
}

void lesson_follow(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    const struct player *player = &d->session->player;
    struct player_page page;
    if (player->interrupted)
        return;

    if (!dashboard_lesson_page(d, &page)) {
        hold_clock(d, false);
        lesson->page = NULL;
        return;
    }

    if (lesson->page == NULL) { /* the lesson begins */
        *lesson = (struct lesson){ .look = { .page_name = d->page_name, .paused = d->paused } };
        adopt_worlds(lesson, d->second);
        lesson->first_look = lesson->look;
    } else if (lesson->page != &player->line[player->page]) { /* a page was turned */
        /* What a key has opened for the lesson stays for one more page.  Otherwise each page
         * begins on the main view (HOME_PAGE_NAME), in the present. */
        if (!lesson->keyed &&
            (!text_equal(lesson->look.page_name, HOME_PAGE_NAME) || lesson->look.past)) {
            lesson->look.page_name = HOME_PAGE_NAME;
            lesson->look.past = false;
            restore_look(d);
        }

        /* A pause that the reader made on the last page ends with it. */
        if (d->paused && !lesson->look.paused && !lesson->holds)
            speed_set_paused(d, false);
    }

    lesson->page = &player->line[player->page];
    const bool waits_for_reader =
        page.wants == PAGE_KEY || page.wants == PAGE_COMMAND || page.wants == PAGE_GUESS;
    hold_clock(d, player->this_page.pauses && waits_for_reader);
    select_asked(d);
}
