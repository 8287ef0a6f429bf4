/* Doing once more what was done: from the beginning of a run to the moment of its command line. */
#include <string.h>

#include "tui/acts.h"
#include "tui/deeds.h"
#include "tui/library.h"
#include "tui/link.h"
#include "tui/next.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui/time.h"
#include "tui/worlds.h"

enum {
    TURN_US = 100000,   /* a key need not wait longer */
    TURN_STEPS = 200,   /* the same where real time stands still */
    READ_US = 30000000, /* what is wrong stays that much longer than an answer */
};

/* Commands that are to be given in one instant. */
struct batch {
    int count;
    struct command command[RECORDER_REPAIRS_MAX];
};

/* ---- the words of the dashboard; false: the reader has failed -------------------------------- */

/* As deeds_say_moment() writes it. */
static bool read_moment(const struct dashboard *d, struct reader *in, int64_t *t_us,
                        size_t *count) {
    const struct history *history = &d->playhead.history;
    int64_t less = 0;
    if (!reader_duration(in, t_us)) return reader_fail(in);
    if (*t_us > d->present_us) return reader_fail_with(in, "that time has not come yet");
    if (*t_us < history_from_us(history)) return reader_fail_with(in, "that time is forgotten");
    *count = history_until(history, *t_us);
    const int64_t most = (int64_t)(*count - history_until(history, *t_us - 1));
    if (reader_starts(in, "-") && !reader_int(in, WANT_END, -most, 0, &less))
        return reader_fail_with(in, "not so many events happened at that time");
    *count -= (size_t)-less;
    return reader_end(in);
}

static void look_back(struct dashboard *d, int64_t t_us, size_t count) {
    go_to(d, t_us);
    if (t_us > d->playhead.t_us) d->playhead.t_us = t_us; /* behind the last event */
    d->playhead.folded = count;
    show_moment(d);
}

static bool do_back(struct dashboard *d, struct reader *in) {
    int64_t t_us = 0;
    size_t count = 0;
    if (!read_moment(d, in, &t_us, &count)) return false;
    look_back(d, t_us, count);
    return true;
}

static bool do_branch(struct dashboard *d, struct reader *in) {
    int64_t number;
    if (d->session->player.detour ||
        !reader_int(in, WANT_END, 1, d->branches.branches.count, &number))
        return reader_fail_with(in, "there is no such branch");
    branch_choose(d, (int)number - 1);
    return true;
}

static bool do_press(struct dashboard *d, struct reader *in) {
    const char *name = "";
    const size_t length = reader_any(in, &name);
    const int code = code_by_name(name, length);
    (void)reader_node(in, &d->selected);
    return (code != CODE_NONE && key_press_again(d, code)) ||
           reader_fail_with(in, "no lesson waits for this key");
}

static bool do_return(struct dashboard *d, struct reader *in) {
    page_home(d);
    return (d->session->player.detour && lesson_key(d, &(int){ CODE_ENTER })) ||
           reader_fail_with(in, "no lesson was left");
}

static bool do_play(struct dashboard *d, struct reader *in) {
    char name[TYPED_BYTES], why[ANSWER_BYTES];
    if (!reader_text(in, name, sizeof name)) return reader_fail(in);
    return library_play(d, name, why) || reader_fail_with(in, why);
}

static bool do_stop(struct dashboard *d, struct reader *in) {
    library_stop(d);
    return reader_end(in);
}

static bool do_beside(struct dashboard *d, struct reader *in) {
    char words[BESIDE_BYTES], why[ANSWER_BYTES];
    struct settings over;
    struct statement_error error;
    if (reader_word(in, "off")) {
        worlds_close(d);
        return true;
    }
    if (!reader_text(in, words, sizeof words)) return reader_fail(in);
    if (!beside_parse(&over, words, &error)) return reader_fail_with(in, error.message);
    return worlds_choose(d, &over, why) || reader_fail_with(in, why);
}

static bool do_view(struct dashboard *d, struct reader *in) {
    for (int i = 0; pages[i] != NULL; i++) {
        if (pages[i]->kind == PAGE_FULL && reader_word(in, pages[i]->name))
            return page_open_named(d, pages[i]->name);
    }
    return reader_fail(in);
}

bool deeds_read_event(const struct dashboard *d, struct reader *in, size_t *number) {
    int64_t t_us = 0;
    size_t count = 0;
    if (!read_moment(d, in, &t_us, &count)) return false;
    *number = count - 1;
    return true;
}

/* assets/manual/dashboard.md tells what each does. */
static const struct {
    const char *word;
    bool (*function)(struct dashboard *d, struct reader *in);
} words[] = {
    { "back", do_back }, { "branch", do_branch }, { "press", do_press }, { "play", do_play },
    { "stop", do_stop }, { "beside", do_beside }, { "view", do_view },   { "return", do_return },
};

/* ---- one line -------------------------------------------------------------------------------- */

static bool give(struct dashboard *d, struct batch *batch, struct reader *in) {
    const int count = batch->count;
    batch->count = 0;
    return count == 0 || act_on_ring(d, batch->command, count) || reader_fail_with(in, d->answer);
}

static bool add_commands(const struct dashboard *d, const struct statement *statement,
                         struct batch *batch, struct reader *in) {
    static struct command commands[STATEMENT_COMMANDS_MAX];
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    const struct whom whom = { &d->view->state->elect, leader, leader };
    const int count = statement_commands(statement, &whom, commands);
    if (count == 0) return reader_fail_with(in, "at that time it names nobody");
    if (batch->count + count > RECORDER_REPAIRS_MAX)
        return reader_fail_with(in, "too much for one instant: give it a time");
    for (int i = 0; i < count; i++) batch->command[batch->count++] = commands[i];
    return true;
}

static bool do_statement(struct dashboard *d, struct batch *batch, struct reader *in) {
    struct statement statement;
    struct statement_error error;
    if (!statement_read(in, &statement)) return false;
    if (!statement_check(&statement, d->view->nodes, &error) ||
        !statement_suits(&statement, &d->view->header.elect, &error))
        return reader_fail_with(in, error.message);
    if (statement.kind == STATEMENT_COMMAND) return add_commands(d, &statement, batch, in);
    if (statement.kind != STATEMENT_EXPECT)
        return reader_fail_with(in, "only a scenario says that: it belongs into --scenario");
    return give(d, batch, in) && (prompt_expect(d, &statement) || reader_fail_with(in, d->answer));
}

static bool do_line(struct dashboard *d, struct batch *batch, struct reader *in) {
    if (!reader_more(in)) return !in->failed;
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (!reader_is(in, words[i].word)) continue;
        return give(d, batch, in) && reader_word(in, words[i].word) && words[i].function(d, in) &&
               reader_end(in);
    }
    for (const struct page *const *page = pages; *page != NULL; page++) {
        for (const char *const *word = (*page)->link_words; word != NULL && *word != NULL; word++) {
            if (!reader_is(in, *word)) continue;
            return give(d, batch, in) && reader_word(in, *word) &&
                   (*page)->read_link(d, *word, in) && reader_end(in);
        }
    }
    return do_statement(d, batch, in);
}

/* False: the line has to wait for it, or the reader has failed. */
static bool has_its_time(struct dashboard *d, struct batch *batch, struct reader *in) {
    struct duration time;
    bool relative;
    if (!reader_starts(in, "0123456789+.")) return true;
    if (!reader_time(in, &time, &relative)) return reader_fail(in);
    d->deeds.again.timed = !d->deeds.again.timed;
    if (!d->deeds.again.timed) return true;
    if (!give(d, batch, in)) return false;
    const int64_t t_us =
        (relative ? d->present_us : 0) + timers_duration_us(&d->view->header.elect.timers, time);
    if (t_us < d->present_us) return reader_fail_with(in, "that time is over; `back` goes there");
    d->deeds.again.to_us = t_us;
    return false;
}

/* ---- the way --------------------------------------------------------------------------------- */

static void arrive(struct dashboard *d, bool stands) {
    const struct options *given = d->next->given;
    d->deeds.again.to_us = 0;
    take_events(d); /* the rest of this instant */
    d->deeds.again.goes_on = false;
    tell_pace(d);
    set_paused(d, stands || d->playhead.past || d->lesson.holds);
    (void)answer_begin(d, false);
    link_show_view(d, given);
}

static void give_up(struct dashboard *d, const char *why) {
    arrive(d, true);
    answer_refuse(d, "only this far: line %d of --do: %s", d->deeds.again.lines, why);
    d->answered_us += READ_US;
}

/* The lines up to the next one whose time has not come. */
static void do_instant(struct dashboard *d) {
    static struct batch batch; /* large */
    char line[DEED_BYTES];
    struct reader in;
    batch.count = 0;
    do {
        struct text text = text_in(line, sizeof line);
        const char *next = scenario_next_line(d->deeds.again.rest, d->deeds.again.end, &text);
        reader_init(&in, line, text.length, d->view->nodes);
        if (text.cut) (void)reader_fail_with(&in, "the line is too long");
        if (!has_its_time(d, &batch, &in) && !in.failed) return;
        d->deeds.again.lines++;
        d->deeds.again.rest = next;
    } while (do_line(d, &batch, &in) && *d->deeds.again.rest != '\0');
    if (!give(d, &batch, &in) || in.failed) give_up(d, in.error.message);
}

/* All lines are done. */
static void go_to_moment(struct dashboard *d) {
    const struct options *given = d->next->given;
    const int64_t at_us = options_us(given, "at", d->now_us);
    if (at_us > d->present_us) {
        d->deeds.again.to_us = at_us;
        return;
    }
    if (at_us != d->now_us) look_back(d, at_us, history_until(&d->playhead.history, at_us));
    arrive(d, options_has(given, "at"));
    if (!link_is_as_marked(d, options_text(given, "mark"))) d->answered_us += READ_US;
}

static void step(struct dashboard *d) {
    const bool passes = d->deeds.again.timed || d->deeds.again.to_us > d->present_us;
    if (passes) (void)playhead_now(&d->playhead);
    take_events(d);
    acts_follow(d);
    if (d->ended) {
        arrive(d, true);
    } else if (d->up_to_date) {
        d->deeds.again.to_us = 0; /* in whatever branch: where it is */
        if (*d->deeds.again.rest != '\0') do_instant(d);
        else go_to_moment(d);
    }
}

void deeds_follow(struct dashboard *d) {
    const int64_t until_us = display_now_us() + TURN_US;
    for (int i = 0; i < TURN_STEPS && d->deeds.again.goes_on && display_now_us() < until_us; i++)
        step(d);
    if (!d->deeds.again.goes_on) return;
    answer_with(d, "on the way to the moment that was asked for; any key stops here");
}

void deeds_interrupt(struct dashboard *d) {
    arrive(d, true);
}

void deeds_begin(struct dashboard *d) {
    struct text world = text_in(d->deeds.world, sizeof d->deeds.world);
    const struct options *given = d->next != NULL && d->next->number == 1 ? d->next->given : NULL;
    deeds_say_world(d, &world);
    if (given == NULL || !options_name_moment(given)) {
        if (d->live) take_events(d);
        if (given != NULL) link_show_view(d, given);
        return;
    }
    const char *lines = options_text(given, "do");
    d->first_start = false;
    d->deeds.borrowed = d->deeds.again.goes_on = true;
    d->deeds.again.rest = lines != NULL ? lines : "";
    d->deeds.again.end = scenario_line_end(d->deeds.again.rest);
    deeds_follow(d);
}
