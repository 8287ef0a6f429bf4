/* Moves from one lesson of the course to the next. */
#include "tui/model/course.h"

#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
#include "core/scenario/statement.h"
#include "runtime/io/builtin.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"
#include "tui/model/touch.h"

/* ---- current position ---- */

enum { NO_LESSON = -1 };

/* Returns the built-in scenario that this run was opened with, or NULL. */
static const struct builtin *opened_builtin(const struct dashboard *d) {
    if (!d->is_live || next_run_source(d->next_run) == NULL)
        return NULL;
    return builtin_find(next_run_source(d->next_run));
}

/* Returns the index of the lesson that this run was opened with, or NO_LESSON. */
static int current_lesson(const struct dashboard *d) {
    const struct builtin *builtin = opened_builtin(d);
    if (builtin == NULL || builtin - builtins >= lesson_count())
        return NO_LESSON;
    return (int)(builtin - builtins);
}

/* Returns the index of the lesson after the current one, or NO_LESSON. */
static int following_lesson(const struct dashboard *d) {
    const int current = current_lesson(d);
    return current != NO_LESSON && current + 1 < lesson_count() ? current + 1 : NO_LESSON;
}

void course_describe_position(const struct dashboard *d, struct text *out) {
    const int current = current_lesson(d);
    if (current != NO_LESSON)
        text_appendf(out, "lesson %d of %d", current + 1, lesson_count());
}

/* ---- the last page ---------------------------------------------------------------------- */

/* Returns true if all the scenario's lines have run, even if its last page is still shown.  A
 * stopped or interrupted scenario is not complete. */
static bool is_complete(const struct runner *runner) {
    const int left = runner->line_count - runner->line_index;
    if (runner->line_count == 0 || runner->is_interrupted)
        return false;
    /* An `end` that only waits for the page to be turned counts as done. */
    return left == 0 ||
           (left == 1 && runner->lines[runner->line_index].statement.kind == STATEMENT_END &&
            runner_awaits_page_turn(runner));
}

/* Returns true if the last page of the current lesson is shown in the view that it expects.  A
 * scenario started by `:run` is not part of the course. */
static bool is_on_last_page(const struct dashboard *d) {
    return current_lesson(d) != NO_LESSON && d->started.scenario == NULL &&
           dashboard_shows_lesson(d) && is_complete(&d->session->runner) && !lesson_is_off_track(d);
}

bool course_is_next_ready(const struct dashboard *d) {
    return following_lesson(d) != NO_LESSON && d->is_scenario_finished &&
           !dashboard_is_running_scenario(d);
}

static void describe_end(struct text *out) {
    const int missing = progress_next_lesson();
    if (missing < 0)
        text_append(out, "you have finished the course");
    else
        text_appendf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

bool course_describe_last_page(const struct dashboard *d, struct text *out) {
    if (!is_on_last_page(d))
        return false;

    const int next = following_lesson(d);
    if (next == NO_LESSON) {
        describe_end(out);
        text_append(out, if_keyboard("  (Enter closes this text)"));
    } else {
        text_appendf(out, "%s begins lesson %d: %s%s", touch_enter_name(), next + 1,
                     builtins[next].name, if_keyboard("  (Esc stays here)"));
    }
    return true;
}

/* ---- moving on -------------------------------------------------------------------------- */

void course_begin(struct dashboard *d) {
    next_run_open(d, progress_lesson_to_begin());
}

void course_handle_unclaimed_enter_key(struct dashboard *d) {
    if (course_is_next_ready(d)) {
        next_run_open(d, builtins[following_lesson(d)].name);
        return;
    }

    status_message_error(d, dashboard_shows_lesson(d)
                                ? "the lesson continues once this step is done"
                                : "there is nothing to confirm");
    d->status_is_echo = true; /* expires quickly, since it may soon be stale */
}

bool course_handle_enter_key(struct dashboard *d) {
    if (!is_on_last_page(d))
        return false;

    /* Record the progress before replacing the run or describing the end of the course. */
    course_update_progress(d);
    const int next = following_lesson(d);
    if (next != NO_LESSON)
        return next_run_open(d, builtins[next].name);

    struct text message = status_message_begin(d);
    describe_end(&message);
    text_append(&message, if_keyboard("; L has more to try"));
    return false; /* the caller still has to turn the page */
}

void course_update_progress(struct dashboard *d) {
    const struct runner *runner = &d->session->runner;
    struct runner_page page;
    if (d->next_run->is_starting)
        return; /* d->next already describes the next run */
    const bool has_page = dashboard_lesson_page(d, &page);
    /* Continue only if all lines have run or the last page is shown. */
    if (!is_complete(runner) && !(has_page && page.step == page.steps))
        return;

    const bool is_initial_scenario = d->started.scenario == NULL;
    const struct builtin *builtin =
        is_initial_scenario ? opened_builtin(d) : builtin_find(d->started.name);
    if (builtin != NULL)
        progress_mark_finished(builtin);

    d->is_scenario_finished |= is_initial_scenario;
}
