/* Scenarios in a row (a lecture or the course), and the speaker's notes of each page. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "io/builtin.h"
#include "io/output.h"
#include "run/options.h"
#include "run/setup.h"
#include "scenario/player.h"
#include "scenario/scenario.h"
#include "scenario/statement.h"
#include "tui/model/dashboard.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"

static int notes_fd = -1;

/* ---- where we are ----------------------------------------------------------------------- */

struct place {
    const struct builtin *builtin; /* that this ring was opened with; NULL: none */
    int count, at;                 /* count 0: there is no playlist */
    bool lecture;
    bool aside;       /* something else was opened during the lecture */
    const char *word; /* "act" or "lesson" */
};

static struct place place_of(const struct dashboard *d) {
    struct place place = { .word = "lesson" };
    const struct next_run *next = d->next;
    if (next == NULL || d->session->recorded || next_source(next) == NULL) return place;
    place.builtin = builtin_find(next_source(next));
    if (next->given->operand_count > 1) {
        place.count = next->given->operand_count;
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

int playlist_next_lesson(void) {
    for (int i = 0; i < course_count; i++) {
        if (!progress_has(&builtins[i])) return i;
    }
    return -1;
}

void playlist_say_place(const struct dashboard *d, struct text *out) {
    const struct place place = place_of(d);
    if (place.count == 0) return;
    text_addf(out, "%s%s %d of %d", place.aside ? "aside from " : "", place.word, place.at + 1,
              place.count);
}

bool playlist_has_clicker(const struct dashboard *d) {
    const struct page *top = page_on_top(d);
    const bool presents = place_of(d).lecture || (d->projector && is_reading(d));
    return presents && top->kind <= PAGE_SHEET && top != &menu_page && top != &help_page;
}

/* ---- the last page ---------------------------------------------------------------------- */

/* Are all its lines done, though a page may still be shown?  Not if it was stopped. */
static bool is_through(const struct player *player) {
    const int left = player->count - player->index;
    if (player->count == 0 || player->detour) return false;
    return left == 0 || (left == 1 && player->line[player->index].statement.kind == STATEMENT_END &&
                         player_waits_for_turning(player));
}

static bool is_on_last_page(const struct dashboard *d) {
    struct text ignored = text_local(ANSWER_BYTES);
    return place_of(d).count > 0 && d->branch->played.scenario == NULL && is_reading(d) &&
           is_through(&d->session->player) && !lesson_off_track(d, &ignored);
}

bool playlist_waits(const struct dashboard *d) {
    const struct place place = place_of(d);
    return place.at + 1 < place.count && (place.lecture || d->finished) && !scenario_step(d, NULL);
}

static void say_end(bool lecture, struct text *out) {
    const int missing = playlist_next_lesson();
    if (lecture) text_add(out, "the end of the lecture");
    else if (missing < 0) text_add(out, "you have finished the course");
    else text_addf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

bool playlist_say_last_page(const struct dashboard *d, struct text *out) {
    const struct place place = place_of(d);
    if (!is_on_last_page(d)) return false;
    if (place.at + 1 == place.count) {
        say_end(place.lecture, out);
        text_add(out, "  (Enter closes this text)");
        return true;
    }
    text_addf(out, "Enter begins %s %d", place.word, place.at + 2);
    if (!place.lecture) text_addf(out, ": %s", builtins[place.at + 1].name);
    text_add(out, "  (Esc stays on this ring)");
    return true;
}

/* ---- moving on -------------------------------------------------------------------------- */

static bool begin_at(struct dashboard *d, int at) {
    const struct place place = place_of(d);
    if (place.count == 0)
        return answer_refuse(d, "no lecture and no course is open; L has the course");
    if (at == place.count) return answer_refuse(d, "this is the last %s", place.word);
    return place.lecture ? next_act(d, at) : next_open(d, builtins[at].name);
}

bool playlist_enter(struct dashboard *d) {
    const struct place place = place_of(d);
    if (d->on_top_count > 0 || !is_on_last_page(d)) return false;
    playlist_follow(d);
    if (place.at + 1 < place.count) return begin_at(d, place.at + 1);
    struct text answer = answer_begin(d, false);
    say_end(place.lecture, &answer);
    text_add(&answer, place.lecture ? "; Home: its beginning" : "; L has more to try");
    return false; /* the page is still to be turned */
}

/* Home goes to the first, ] to the next, any other key to the previous one. */
void key_playlist(struct dashboard *d) {
    const struct place place = place_of(d);
    if (d->key == ']') begin_at(d, place.at + 1);
    else if (d->key == CODE_HOME) begin_at(d, 0);
    else begin_at(d, place.at == 0 || place.aside ? place.at : place.at - 1);
}

/* As on a music player: to the beginning of this one, and from there to the one before. */
void key_act_again(struct dashboard *d) {
    const struct place place = place_of(d);
    const struct player *player = &d->session->player;
    const struct scenario *scenario = d->session->scenario;
    struct player_page page;
    bool under_way = player->page_lines > 0 || scenario == NULL || scenario->count != player->count;
    if (player_page(player, d->present_us, &page)) under_way = page.line_count > 0 && page.step > 1;

    if (place.count > 0 && under_way) begin_at(d, place.at);
    else if (place.count > 0 || !is_reading(d)) key_playlist(d);
    else next_again(d, NULL);
}

/* Enter, when no page has taken it. */
void key_read_on(struct dashboard *d) {
    if (playlist_waits(d)) {
        begin_at(d, place_of(d).at + 1);
        return;
    }
    answer_refuse(d, is_reading(d) ? "the lesson continues once this step is done"
                                   : "nothing waits for Enter");
    d->answer_echo = true; /* it may not be true for long */
}

/* ---- the speaker's notes ---------------------------------------------------------------- */

/* The first lines of pages in the scenario that plays; its `count` where there is no such page. */
struct pages {
    const struct scenario *scenario; /* NULL: none plays */
    int first, current, next;
};

static int page_from(const struct scenario *scenario, int line) {
    while (line < scenario->count && scenario->line[line].statement.kind != STATEMENT_SAY) line++;
    return line;
}

static struct pages find_pages(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    const struct scenario *it = current_scenario(d);
    struct pages at = { .scenario = it };
    if (it == NULL) return at;
    at.first = page_from(it, 0);
    at.next = at.current = player->page_lines > 0 ? player->page : at.first;
    if (at.current < it->count)
        at.next = page_from(it, at.current + scenario_page_lines(it->line, it->count, at.current));
    return at;
}

void notes_say(const struct dashboard *d, struct text *out) {
    const struct pages at = find_pages(d);
    for (int i = 0; at.scenario != NULL && i < at.scenario->note_count; i++) {
        const struct speaker_note *note = &at.scenario->note[i];
        if ((at.current == at.first || note->below > at.current) && note->below <= at.next)
            text_addf(out, "%s\n", note->text);
    }
}

void key_notes(struct dashboard *d) {
    d->rehearsal = !d->rehearsal;
}

int notes_open(const struct options *options) {
    const char *path = options_text(options, "notes");
    struct err_info info;
    struct stat ours, its;
    if (path == NULL) return EXIT_HOLDS;
    if (output_check(options_overwrite_policy(options), path, OUTPUT_NOTES, &info) != ERR_NONE)
        return setup_fail(ERR_USAGE, &info);

    bool visible = text_equal(path, "-");
    if (!visible)
        notes_fd =
            open(path, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC, 0666);
    if (!visible && notes_fd < 0) {
        const char *reason = errno == ENXIO ? "nobody reads it" : strerror(errno);
        return setup_fail(output_refuse(path, ERR_WRITE, reason, &info), &info);
    }
    if (isatty(notes_fd) && fstat(notes_fd, &its) == 0 && fstat(STDOUT_FILENO, &ours) == 0)
        visible =
            ours.st_rdev == its.st_rdev || (tcgetpgrp(notes_fd) >= 0 && isatty(STDOUT_FILENO));
    if (!visible) return EXIT_HOLDS;
    return setup_refuse("--notes: the audience sees this terminal; name a file, or what `tty` says "
                        "in another terminal");
}

/* Once for each page.  It never blocks: what the file does not take at once is lost. */
static void write_notes(struct dashboard *d, const struct player_page *shown) {
    const struct pages at = find_pages(d);
    if (at.scenario == NULL) return;
    const struct scenario_line *line = at.scenario->line;
    if (d->noted == &line[at.current] || (d->noted != NULL && shown == NULL)) return;
    d->noted = &line[at.current];

    struct text text = text_local(NOTES_BYTES);
    text_add(&text, OUTPUT_NOTES_BEGIN);
    playlist_say_place(d, &text);
    text_addf(&text, "%s%s", place_of(d).count > 0 ? ", " : "", at.scenario->header.name);
    if (shown != NULL && at.current < at.scenario->count)
        text_addf(&text, ", page %d of %d", shown->step, shown->steps);
    text_add(&text, "\n");
    notes_say(d, &text);
    if (at.next < at.scenario->count)
        text_addf(&text, "   next: %s\n", line[at.next].statement.text);
    text_add(&text, "\n");

    if (write(notes_fd, text.at, text.length) >= 0 || errno == EAGAIN) return;
    answer_refuse(d, "the notes cannot be written any more: %s", strerror(errno));
    close(notes_fd);
    notes_fd = -1;
}

void playlist_follow(struct dashboard *d) {
    const struct player *player = &d->session->player;
    struct player_page page;
    if (d->next->begins) return; /* d->next describes the next run already */
    const bool plays = player_page(player, d->present_us, &page);
    if (notes_fd >= 0 && !d->seek.active) write_notes(d, plays ? &page : NULL);
    if (!is_through(player) && !(plays && page.line_count > 0 && page.step == page.steps)) return;

    const bool own = d->branch->played.scenario == NULL;
    const struct builtin *builtin =
        own ? place_of(d).builtin : builtin_find(d->branch->played.name);
    if (builtin != NULL && !d->actions.borrowed) progress_add(builtin);
    d->finished |= own;
}
