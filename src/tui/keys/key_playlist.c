/* The keys that move through a playlist: the acts of a lecture (several scenarios on the command
 * line), or the lessons of the course. */
#include "tui/keys/key_playlist.h"

#include "scenario/player.h"
#include "scenario/scenario.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/next_run.h"
#include "tui/model/playlist.h"
#include "tui/model/progress.h"
#include "tui/terminal/codes.h"

void key_course(struct dashboard *d) {
    next_open(d, progress_lesson_to_begin());
}

/* Begins the next act or lesson (]), the first (Home), or else the previous one.  From a
 * scenario that was opened aside, "previous" is the act that was interrupted. */
void key_playlist(struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    if (d->key == ']')
        playlist_begin_at(d, place.at + 1);
    else if (d->key == CODE_HOME)
        playlist_begin_at(d, 0);
    else
        playlist_begin_at(d, place.at == 0 || place.aside ? place.at : place.at - 1);
}

/* Goes back as a music player does: to the beginning of this act if it is past its first page,
 * and else to the act before.  A lesson outside any playlist is restarted. */
void key_act_again(struct dashboard *d) {
    const struct playlist_place place = playlist_place(d);
    const struct player *player = &d->session->player;
    const struct scenario *scenario = d->session->scenario;
    struct player_page page;
    /* If nothing plays any more, the act was under way if it has shown a page, or if the player
     * no longer has its lines.  While it plays, the page's number (`step`, from 1) decides. */
    bool under_way = player->page_lines > 0 || scenario == NULL || scenario->count != player->count;
    /* player_page() fills in the current page, and is false if no scenario is playing. */
    if (player_page(player, d->present_us, &page))
        under_way = page.line_count > 0 && page.step > 1;

    if (place.count > 0 && under_way)
        playlist_begin_at(d, place.at);
    else if (place.count > 0 || !dashboard_shows_lesson(d))
        key_playlist(d);
    else
        next_again(d, NULL); /* with the same seed; NULL changes no setting */
}

/* Handles Enter when no page of a lesson has taken it: begins the next act if that is waiting. */
void key_read_on(struct dashboard *d) {
    /* The playlist waits when nothing plays, so that Enter would begin its next scenario. */
    if (playlist_waits(d)) {
        playlist_begin_at(d, playlist_place(d).at + 1);
        return;
    }

    answer_refuse(d, dashboard_shows_lesson(d) ? "the lesson continues once this step is done"
                                               : "there is nothing to confirm");
    /* An echo is shown only briefly. */
    d->answer_echo = true; /* it may not be true for long */
}

void key_notes(struct dashboard *d) {
    /* `rehearsal` shows the speaker's notes on the screen. */
    d->rehearsal = !d->rehearsal;
}
