/* Leads from one lesson of the course to the next. */
#include "tui/model/course.h"

#include "core/base/text.h"
#include "core/scenario/runner.h"
#include "core/scenario/statement.h"
#include "runtime/io/builtin.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"

/* ---- where we are ----------------------------------------------------------------------- */

enum { NO_LESSON = -1 };

/* Returns the built-in scenario that this run was opened with, or NULL. */
static const struct builtin *opened_builtin(const struct dashboard *d) {
    if (!d->live || next_source(d->next) == NULL)
        return NULL;
    return builtin_find(next_source(d->next));
}

/* Returns the index of the lesson that this run was opened with, or NO_LESSON. */
static int current_lesson(const struct dashboard *d) {
    const struct builtin *builtin = opened_builtin(d);
    if (builtin == NULL || builtin - builtins >= course_count())
        return NO_LESSON;
    return (int)(builtin - builtins);
}

/* Returns the index of the lesson after the current one, or NO_LESSON. */
static int following_lesson(const struct dashboard *d) {
    const int current = current_lesson(d);
    return current != NO_LESSON && current + 1 < course_count() ? current + 1 : NO_LESSON;
}

void course_describe_place(const struct dashboard *d, struct text *out) {
    const int current = current_lesson(d);
    if (current != NO_LESSON)
        text_addf(out, "lesson %d of %d", current + 1, course_count());
}

/* ---- the last page ---------------------------------------------------------------------- */

/* Returns whether the player has done all lines of its scenario, though the last page may still
 * wait to be turned.  A scenario that was stopped or interrupted is not through. */
static bool is_through(const struct player *player) {
    const int left = player->count - player->index;
    if (player->count == 0 || player->interrupted)
        return false;
    /* An `end` that is not carried out until the reader turns the page counts as done. */
    return left == 0 || (left == 1 && player->line[player->index].statement.kind == STATEMENT_END &&
                         player_waits_for_turning(player));
}

/* Returns whether the screen shows the last page of the course's current scenario, and shows
 * it as the lesson expects.  A scenario that `:play` has started is not part of the course. */
static bool is_on_last_page(const struct dashboard *d) {
    return current_lesson(d) != NO_LESSON && d->played.scenario == NULL &&
           dashboard_shows_lesson(d) && is_through(&d->session->player) && !lesson_is_off_track(d);
}

bool course_waits(const struct dashboard *d) {
    return following_lesson(d) != NO_LESSON && d->finished && !dashboard_plays_scenario(d);
}

/* Appends the words for the end of the course. */
static void describe_end(struct text *out) {
    /* The first lesson that is not done, or -1. */
    const int missing = progress_next_lesson();
    if (missing < 0)
        text_add(out, "you have finished the course");
    else
        text_addf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

bool course_describe_last_page(const struct dashboard *d, struct text *out) {
    if (!is_on_last_page(d))
        return false;

    const int next = following_lesson(d);
    if (next == NO_LESSON) {
        describe_end(out);
        text_add(out, "  (Enter closes this text)");
    } else {
        text_addf(out, "Enter begins lesson %d: %s  (Esc stays here)", next + 1,
                  builtins[next].name);
    }
    return true;
}

/* ---- moving on -------------------------------------------------------------------------- */

void course_begin(struct dashboard *d) {
    next_open(d, progress_lesson_to_begin());
}

void course_continue(struct dashboard *d) {
    if (course_waits(d)) {
        next_open(d, builtins[following_lesson(d)].name);
        return;
    }

    answer_refuse(d, dashboard_shows_lesson(d) ? "the lesson continues once this step is done"
                                               : "there is nothing to confirm");
    d->answer_echo = true; /* it may not be true for long */
}

bool course_enter(struct dashboard *d) {
    if (!is_on_last_page(d))
        return false;

    /* Note this scenario as done before the run is replaced, or the end is described. */
    course_follow(d);
    const int next = following_lesson(d);
    if (next != NO_LESSON)
        return next_open(d, builtins[next].name);

    /* The answer is the line that tells what a key did; `false` says that it is no refusal. */
    struct text answer = answer_begin(d);
    describe_end(&answer);
    text_add(&answer, "; L has more to try");
    return false; /* the page is still to be turned */
}

void course_follow(struct dashboard *d) {
    const struct player *player = &d->session->player;
    struct player_page page;
    if (d->next->begins)
        return; /* d->next describes the next run already */
    const bool plays = dashboard_lesson_page(d, &page);
    /* Go on if all lines are done, or the last page of text is shown (`step` of `steps`). */
    if (!is_through(player) && !(plays && page.step == page.steps))
        return;

    const bool own = d->played.scenario == NULL;
    const struct builtin *builtin = own ? opened_builtin(d) : builtin_find(d->played.name);
    if (builtin != NULL)
        progress_add(builtin);

    d->finished |= own;
}
