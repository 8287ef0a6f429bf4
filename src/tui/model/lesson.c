/* Updates the screen to match the current lesson page. */
#include "tui/model/lesson.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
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
#include "tui/model/touch.h"

/* ---- the expected view ---- */

static void adopt_comparison(struct lesson *lesson, const struct comparison *second) {
    struct text label =
        text_init(lesson->view.comparison_label, sizeof lesson->view.comparison_label);
    lesson->view.has_comparison = second != NULL;
    if (second == NULL)
        return;
    lesson->view.comparison = second->overrides;
    comparison_append_label(second, COMPARISON_SECOND, &label);
}

/* Returns true if the comparison cluster differs from the expected one.  Always false for real-time
 * subjects, whose comparison cluster cannot be reopened. */
static bool comparison_differs(const struct dashboard *d) {
    struct text label = text_local(EVENT_TEXT_BYTES);
    if (d->session->header.subject->runs_in_real_time)
        return false;
    if (d->comparison != NULL)
        comparison_append_label(d->comparison, COMPARISON_SECOND, &label);

    return (d->comparison != NULL) != d->lesson.view.has_comparison ||
           !text_equal(label.data, d->lesson.view.comparison_label);
}

void lesson_drop_comparison(struct dashboard *d) {
    if (!comparison_differs(d))
        adopt_comparison(&d->lesson, NULL);
}

/* Returns true if the page waits for something that cannot happen while the clock is paused. */
static bool is_blocked(const struct dashboard *d, const struct runner_page *page) {
    const bool due_later = page->due_us != TIME_NEVER && page->due_us > d->present_us;
    return d->is_paused && !d->playhead->is_past && (page->awaits == PAGE_EVENT || due_later);
}

bool lesson_describe_off_track(const struct dashboard *d, struct text *out) {
    const struct lesson *lesson = &d->lesson;
    const char *enter = touch_enter_name();
    struct runner_page page;
    if (!dashboard_lesson_page(d, &page))
        return false;
    if (d->session->runner.is_interrupted && page.awaits == PAGE_RIDDLE) {
        text_appendf(out, "not solved yet: keep trying; %s %s", enter,
                     journal_can_replay(d) ? "undoes your attempt" : "starts the lesson again");
    } else if (d->session->runner.is_interrupted) {
        text_appendf(out, "%s %s your experiment: ", enter,
                     journal_can_replay(d) ? "returns to this page and undoes"
                                           : "starts the lesson again after");
        command_print(&lesson->interrupted_by, out);
    } else if (d->playhead->is_past && !lesson->view.is_past) {
        text_appendf(out, "this is the past: %s returns to the lesson", enter);
    } else if (!text_equal(d->page_name, lesson->view.page_name) || comparison_differs(d)) {
        text_appendf(out, "the lesson is about another view: %s returns to it", enter);
    } else if (is_blocked(d, &page)) {
        text_appendf(out, "the page needs a running clock: %s starts it", enter);
    }

    return out->data[0] != '\0';
}

bool lesson_is_off_track(const struct dashboard *d) {
    struct text ignored = text_local(STATUS_MESSAGE_BYTES);
    return lesson_describe_off_track(d, &ignored);
}

bool lesson_hides(const struct dashboard *d, const char *text) {
    const struct runner *runner = &d->session->runner;
    return !runner->is_interrupted && runner_page_hides(runner, text) && dashboard_shows_lesson(d);
}

static void restore_view(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    if (d->playhead->is_past && !lesson->view.is_past)
        playback_go_to_present(d);
    d->page_name = lesson->view.page_name;
    d->incident_cursor.is_selected = false;
    if (!comparison_differs(d))
        return;
    /* If the expected comparison cluster cannot be opened, keep the current one. */
    if (!lesson->view.has_comparison)
        compare_mode_close(d);
    else if (!compare_mode_open(d, &lesson->view.comparison))
        adopt_comparison(lesson, d->comparison);
}

/* Ends an experiment by restarting the lesson.  If possible, the new run replays the journal. */
static void restart(struct dashboard *d) {
    /* A restart keeps the comparison cluster, so first restore the initial one. */
    d->lesson.view = d->lesson.initial_view;
    restore_view(d);
    if (!journal_can_replay(d)) {
        next_run_restart(d, NULL);
        return;
    }

    struct settings simulated;
    settings_init(&simulated);
    simulated.engine = ENGINE_SIM;
    simulated.specified_mask = SETTING_BIT(ENGINE);
    if (next_run_restart(d, &simulated))
        journal_request_replay();
}

void lesson_resume(struct dashboard *d) {
    const bool restored = journal_end_replay(d);
    restore_view(d);
    d->lesson.requested_nodes = SET_EMPTY; /* so that the requested node is selected again */
    speed_apply(d);
    speed_set_paused(d, d->lesson.has_paused_clock || d->lesson.view.is_paused);
    if (restored)
        status_message_clear(d);
    else
        status_message_error(d, "your page was not reached; the lesson continues from here");
}

void lesson_return_to_page(struct dashboard *d) {
    struct runner_page page;
    if (d->session->runner.is_interrupted) {
        restart(d);
        return;
    }

    restore_view(d);
    if (dashboard_lesson_page(d, &page) && is_blocked(d, &page))
        speed_set_paused(d, false);
    d->lesson.requested_nodes = SET_EMPTY;
    d->lesson.is_handling_key = false;
}

void lesson_adopt_view(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    lesson->view.page_name = d->page_name;
    lesson->view.is_past = d->playhead->is_past;
    /* A pause made by a page is not part of the view; set_clock_paused() ends it. */
    lesson->view.is_paused = d->is_paused && !lesson->has_paused_clock;
    adopt_comparison(lesson, d->comparison);
}

/* ---- page changes ---- */

/* Pauses the clock for a lesson page, or resumes it if a page had paused it. */
static void set_clock_paused(struct dashboard *d, bool should_pause) {
    if (should_pause ? !d->is_paused : d->lesson.has_paused_clock) {
        speed_set_paused(d, should_pause);
        d->needs_redraw = true;
    }
    d->lesson.has_paused_clock = should_pause;
}

void lesson_check_commands(struct dashboard *d, const struct command *commands, int count) {
    struct runner *runner = &d->session->runner;
    if (!dashboard_shows_lesson(d) || d->lesson.is_handling_key)
        return;

    for (int i = 0; i < count && !runner->is_interrupted; i++) {
        if (runner_allows(runner, &commands[i]))
            continue;

        journal_add_checkpoint(d);
        runner_interrupt(runner);
        d->lesson.interrupted_by = commands[i];
        set_clock_paused(d, false); /* the command needs a running clock to show its effect */
    }
}

/* Selects a node that the page asks the user to act on, so that `r` revives the right one. */
static void select_requested_node(struct dashboard *d) {
    struct command requested[STATEMENT_COMMANDS_MAX];
    struct node_set left = SET_EMPTY;
    const struct node_set targets = runner_requested_commands(&d->session->runner, requested) > 0
                                        ? requested[0].nodes
                                        : SET_EMPTY;

    for (uint8_t node = 0; node < d->view->node_count; node++) {
        requested[0].nodes = set_of(node);
        if (set_has(targets, node) &&
            !state_reflects_command(dashboard_present(d)->state, &requested[0]))
            left = set_with(left, node);
    }

    /* Select only when the set changes, so that the user can still select another node. */
    if (!set_is_empty(left) && !set_equal(left, d->lesson.requested_nodes))
        d->selected_node = set_first(left);
    d->lesson.requested_nodes = left;
}

void lesson_update(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    const struct runner *runner = &d->session->runner;
    struct runner_page page;
    if (runner->is_interrupted)
        return;

    if (!dashboard_lesson_page(d, &page)) {
        set_clock_paused(d, false);
        lesson->page = NULL;
        return;
    }

    if (lesson->page == NULL) { /* the lesson begins */
        *lesson =
            (struct lesson){ .view = { .page_name = d->page_name, .is_paused = d->is_paused } };
        adopt_comparison(lesson, d->comparison);
        lesson->initial_view = lesson->view;
    } else if (lesson->page != &runner->lines[runner->page]) { /* a page was turned */
        /* A view opened by a requested key stays for one more page.  Otherwise each page starts on
         * the main page, in the present. */
        if (!lesson->is_handling_key &&
            (!text_equal(lesson->view.page_name, HOME_PAGE_NAME) || lesson->view.is_past)) {
            lesson->view.page_name = HOME_PAGE_NAME;
            lesson->view.is_past = false;
            restore_view(d);
        }

        /* A pause made by the user ends with the page. */
        if (d->is_paused && !lesson->view.is_paused && !lesson->has_paused_clock)
            speed_set_paused(d, false);
    }

    lesson->page = &runner->lines[runner->page];
    const bool waits_for_user =
        page.awaits == PAGE_KEY || page.awaits == PAGE_COMMAND || page.awaits == PAGE_CHOICE;
    set_clock_paused(d, runner->this_page.pauses_clock && waits_for_user);
    select_requested_node(d);
}
