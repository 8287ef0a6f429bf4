/* Scenarios in a row: a lecture, or the course. */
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

void playlist_describe_place(const struct dashboard *d, struct text *out) {
    const struct playlist_place place = playlist_place(d);
    if (place.count == 0)
        return;
    text_addf(out, "%s%s %d of %d", place.aside ? "aside from " : "", place.word, place.at + 1,
              place.count);
}

/* ---- the last page ---------------------------------------------------------------------- */

/* Are all its lines done, though a page may still be shown?  Not if it was stopped. */
static bool is_through(const struct player *player) {
    const int left = player->count - player->index;
    if (player->count == 0 || player->detour)
        return false;
    return left == 0 || (left == 1 && player->line[player->index].statement.kind == STATEMENT_END &&
                         player_waits_for_turning(player));
}

static bool is_on_last_page(const struct dashboard *d) {
    struct text ignored = text_local(ANSWER_BYTES);
    return playlist_place(d).count > 0 && d->branch->played.scenario == NULL &&
           dashboard_shows_lesson(d) && is_through(&d->session->player) &&
           !lesson_off_track(d, &ignored);
}

bool playlist_waits(const struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    return place.at + 1 < place.count && (place.lecture || d->finished) &&
           !dashboard_scenario_step(d, NULL);
}

static void describe_end(bool lecture, struct text *out) {
    const int missing = progress_next_lesson();
    if (lecture)
        text_add(out, "the end of the lecture");
    else if (missing < 0)
        text_add(out, "you have finished the course");
    else
        text_addf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

bool playlist_describe_last_page(const struct dashboard *d, struct text *out) {
    const struct playlist_place place = playlist_place(d);
    if (!is_on_last_page(d))
        return false;
    if (place.at + 1 == place.count) {
        describe_end(place.lecture, out);
        text_add(out, "  (Enter closes this text)");
        return true;
    }

    text_addf(out, "Enter begins %s %d", place.word, place.at + 2);
    if (!place.lecture)
        text_addf(out, ": %s", builtins[place.at + 1].name);
    text_add(out, "  (Esc stays on this ring)");
    return true;
}

/* ---- moving on -------------------------------------------------------------------------- */

bool playlist_begin_at(struct dashboard *d, int at) {
    const struct playlist_place place = playlist_place(d);
    if (place.count == 0)
        return answer_refuse(d, "no lecture and no course is open; L has the course");
    if (at == place.count)
        return answer_refuse(d, "this is the last %s", place.word);
    return place.lecture ? next_act(d, at) : next_open(d, builtins[at].name);
}

bool playlist_enter(struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    if (!is_on_last_page(d))
        return false;

    playlist_follow(d);
    if (place.at + 1 < place.count)
        return playlist_begin_at(d, place.at + 1);

    struct text answer = answer_begin(d, false);
    describe_end(place.lecture, &answer);
    text_add(&answer, place.lecture ? "; Home: its beginning" : "; L has more to try");
    return false; /* the page is still to be turned */
}

void playlist_follow(struct dashboard *d) {
    const struct player *player = &d->session->player;
    struct player_page page;
    if (d->next->begins)
        return; /* d->next describes the next run already */
    const bool plays = player_page(player, d->present_us, &page);

    if (!d->seek.active) {
        struct text place = text_local(ANSWER_BYTES);
        playlist_describe_place(d, &place);
        notes_write(d, place.data, plays ? &page : NULL);
    }

    if (!is_through(player) && !(plays && page.line_count > 0 && page.step == page.steps))
        return;

    const bool own = d->branch->played.scenario == NULL;
    const struct builtin *builtin =
        own ? playlist_place(d).builtin : builtin_find(d->branch->played.name);
    if (builtin != NULL && !d->actions.borrowed)
        progress_add(builtin);

    d->finished |= own;
}
