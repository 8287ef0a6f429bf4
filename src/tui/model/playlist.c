/* Scenarios in a row: the acts of a lecture, which are several scenarios on the command line, or
 * else the lessons of the built-in course. */
#include "tui/model/playlist.h"

#include "base/text.h"
#include "io/builtin.h"
#include "scenario/player.h"
#include "scenario/statement.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/notes.h"
#include "tui/model/progress.h"

/* ---- where we are ----------------------------------------------------------------------- */

/* Returns where the run that is shown stands in its playlist.  The count is 0 if it is in none. */
struct playlist_place playlist_place(const struct dashboard *d) {
    struct playlist_place place = { .word = "lesson" };
    const struct next_run *next = d->next;
    if (next == NULL || d->session->recorded || next_source(next) == NULL)
        return place;

    place.builtin = builtin_find(next_source(next));
    if (next->given->source_count > 1) {
        place.count = next->given->source_count;
        place.at = next->act;
        place.lecture = true;
        place.aside = next->typed[0] != '\0';
        place.word = "act";
    } else if (place.builtin != NULL && place.builtin - builtins < course_count) {
        place.count = course_count;
        place.at = (int)(place.builtin - builtins);
    }

    return place;
}

/* Appends "act 2 of 3" or "lesson 2 of 9", or nothing if there is no playlist. */
void playlist_describe_place(const struct dashboard *d, struct text *out) {
    const struct playlist_place place = playlist_place(d);
    if (place.count == 0)
        return;
    text_addf(out, "%s%s %d of %d", place.aside ? "aside from " : "", place.word, place.at + 1,
              place.count);
}

/* ---- the last page ---------------------------------------------------------------------- */

/* Returns whether the player has done all lines of its scenario, though the last page may still
 * wait to be turned.  A scenario that was stopped, or is on a detour, is not through. */
static bool is_through(const struct player *player) {
    const int left = player->count - player->index;
    if (player->count == 0 || player->detour)
        return false;
    /* An `end` that is not carried out until the reader turns the page counts as done. */
    return left == 0 || (left == 1 && player->line[player->index].statement.kind == STATEMENT_END &&
                         player_waits_for_turning(player));
}

/* Returns whether the screen shows the last page of the playlist's current scenario, and shows
 * it as the lesson expects.  A scenario that `:play` has started is not part of the playlist. */
static bool is_on_last_page(const struct dashboard *d) {
    struct text ignored = text_local(ANSWER_BYTES);
    return playlist_place(d).count > 0 && d->branch->played.scenario == NULL &&
           dashboard_shows_lesson(d) && is_through(&d->session->player) &&
           !lesson_off_track(d, &ignored);
}

/* Returns whether Enter would begin the next scenario: there is one, and nothing is playing.  In
 * the course the current lesson must be finished, too. */
bool playlist_waits(const struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    return place.at + 1 < place.count && (place.lecture || d->finished) &&
           !dashboard_scenario_step(d, NULL);
}

/* Appends the words for the end of the lecture, or else for the end of the course. */
static void describe_end(bool lecture, struct text *out) {
    /* The first lesson that is not done, or -1. */
    const int missing = progress_next_lesson();
    if (lecture)
        text_add(out, "the end of the lecture");
    else if (missing < 0)
        text_add(out, "you have finished the course");
    else
        text_addf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

/* On the last page of a scenario, appends what Enter does there and returns true. */
bool playlist_describe_last_page(const struct dashboard *d, struct text *out) {
    const struct playlist_place place = playlist_place(d);
    if (!is_on_last_page(d))
        return false;
    if (place.at + 1 == place.count) {
        describe_end(place.lecture, out);
        text_add(out, "  (Enter closes this text)");
        return true;
    }

    /* `at` counts from 0 and the reader from 1, so the next one is at + 2. */
    text_addf(out, "Enter begins %s %d", place.word, place.at + 2);
    if (!place.lecture)
        text_addf(out, ": %s", builtins[place.at + 1].name);
    text_add(out, "  (Esc stays here)");
    return true;
}

/* ---- moving on -------------------------------------------------------------------------- */

/* Replaces the run by the act or lesson of index `at`, which may be one beyond the last.
 * Returns false, with the reason in the answer, if it cannot. */
bool playlist_begin_at(struct dashboard *d, int at) {
    const struct playlist_place place = playlist_place(d);
    if (place.count == 0)
        return answer_refuse(d, "no lecture and no course is open; L has the course");
    if (at == place.count)
        return answer_refuse(d, "this is the last %s", place.word);
    return place.lecture ? next_act(d, at) : next_open(d, builtins[at].name);
}

/* Handles Enter on the last page of a scenario.  Returns true if the next scenario begins;
 * otherwise the caller handles the key as usual. */
bool playlist_enter(struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    if (!is_on_last_page(d))
        return false;

    /* Note this scenario as done before the run is replaced, or the end is described. */
    playlist_follow(d);
    if (place.at + 1 < place.count)
        return playlist_begin_at(d, place.at + 1);

    /* The answer is the line that tells what a key did; `false` says that it is no refusal. */
    struct text answer = answer_begin(d, false);
    describe_end(place.lecture, &answer);
    text_add(&answer, place.lecture ? "; Home: its beginning" : "; L has more to try");
    return false; /* the page is still to be turned */
}

/* Writes the speaker's notes of the current page, and notes a scenario as done once its last
 * page is reached.  It does not count as progress if only a link has played it. */
void playlist_follow(struct dashboard *d) {
    const struct player *player = &d->session->player;
    struct player_page page;
    if (d->next->begins)
        return; /* d->next describes the next run already */
    const bool plays = player_page(player, d->present_us, &page);

    /* While a link is played back, the pages only rush by. */
    if (!d->seek.active) {
        struct text place = text_local(ANSWER_BYTES);
        playlist_describe_place(d, &place);
        notes_write(d, place.data, plays ? &page : NULL);
    }

    /* Go on if all lines are done, or the last page of text is shown (`step` of `steps`). */
    if (!is_through(player) && !(plays && page.line_count > 0 && page.step == page.steps))
        return;

    const bool own = d->branch->played.scenario == NULL;
    const struct builtin *builtin =
        own ? playlist_place(d).builtin : builtin_find(d->branch->played.name);
    /* `borrowed`: all that was done came from a link. */
    if (builtin != NULL && !d->actions.borrowed)
        progress_add(builtin);

    d->finished |= own;
}
