/* The command line that `:link` gives for a moment leads back to that moment.  After random keys
 * the line is opened, and all events and the screen are compared; then more keys and the next link.
 * LINK_ROUNDS=100 tries more seeds, LINK_SEED=7 begins with another. */
#include <wordexp.h>

#include "base/error.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/options.h"
#include "commands/parse.h"
#include "io/builtin.h"
#include "run/engine.h"
#include "run/history.h"
#include "run/session.h"
#include "scenario/scenario.h"
#include "threads/sys.h"
#include "trace/event.h"
#include "trace/jsonl.h"
#include "tui/draw/cells.h"
#include "tui/keys/link.h"
#include "tui/loop.h"
#include "tui/model/actions.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/next_run.h"
#include "tui/model/playback.h"
#include "tui/model/speed.h"
#include "tui/model/worlds.h"
#include "tui/pages/pages.h"
#include "tui/pages/screen.h"
#include "tui/seek.h"
#include "tui/terminal/codes.h"
#include "tui/tui_options.h"
#include "tui/widgets/page.h"

#include "unit/tui_driver.h"

enum { ROWS = 36, COLS = 120, LINE_BYTES = 1 << 16 };

static struct rng chance;
static wordexp_t words;
static struct options options;
static struct tui_options asked;
static struct next_run next;
static struct scenario *scenario;

static uint32_t below(uint32_t count) {
    return rng_below(&chance, count);
}

/* ---- a dashboard, as `ringleader tui` opens it ----------------------------------------------- */

static void begin_run(void) {
    const struct session_options opening = {
        .header = &next.header, .scenario = next.scenario, .clock = CLOCK_PACED, .interactive = true
    };
    scenario = next.scenario;
    next.scenario = NULL;
    next.begins = false;
    assert_int_equal(next.wrong.exit, EXIT_HOLDS);
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    assert_true(loop_open(&d, &session, &next));
    ring_is_open = true;
    d.branch->speed_permille = d.past_speed_permille = asked.speed_permille;
    speed_apply(&d);
    d.rows = ROWS;
    d.cols = COLS;
    if (next.two_worlds)
        worlds_toggle(&d);
    actions_begin(&d);
    seek_begin(&d);
    while (d.seek.active)
        seek_continue(&d);
}

static void end_run(void) {
    close_ring();
    free(scenario);
}

static void open_line(const char *line) {
    struct text all = text_local(LINE_BYTES);
    struct err_info info = { "" };
    clock_still();
    text_add(&all, "ringleader tui --engine sim ");
    text_add(&all, line);
    assert_int_equal(wordexp(all.data, &words, WRDE_NOCMD), 0);
    if (options_parse(&options, (int)words.we_wordc, words.we_wordv, &info) != ERR_NONE)
        fail_msg("%s: %s", line, info.text);
    asked = options_tui(&options);
    assert_int_equal(next_first(&next, &asked), EXIT_HOLDS);
    begin_run();
}

static void close_line(void) {
    end_run();
    wordfree(&words);
}

/* ---- a person -------------------------------------------------------------------------------- */

static void frames(uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        clock_pass(1 + below(90000));
        d.real_us = clock_now_us();
        intake_events(&d);
        playback_advance(&d);
        course_follow(&d);
    }
    while (!intake_second_world(&d))
        continue;
    screen_draw(&d);
}

/* Real time passes between the frame and each of them. */
static void keys(const char *typed) {
    for (; *typed != '\0'; typed++) {
        clock_pass(below(300));
        press(*typed == '\n'  ? CODE_ENTER
              : *typed == '^' ? CODE_UP
              : *typed == '~' ? CODE_ESC
                              : *typed);
        if (!next.begins)
            continue;
        end_run();
        begin_run();
    }
    if (page_on_top(&d) != &why_page || below(2) == 0)
        page_home(&d);
}

static const char *const any_keys[] = { "K",
                                        "k",
                                        "r",
                                        "2",
                                        "3r",
                                        "4k",
                                        "s",
                                        "i",
                                        "h",
                                        "z",
                                        "R",
                                        " ",
                                        ".",
                                        "+",
                                        "-",
                                        "=",
                                        ",",
                                        ",,,",
                                        ",K",
                                        "<",
                                        "<<z",
                                        "<.i",
                                        ", ",
                                        "n",
                                        "n",
                                        "n",
                                        "t",
                                        "tZ^^",
                                        "ta",
                                        "b",
                                        "y",
                                        "y,,",
                                        "y2",
                                        "W",
                                        "~",
                                        "p2\n",
                                        "c\n",
                                        "B^\n",
                                        "\n",
                                        "\n",
                                        ":loss 20%\n",
                                        ":delay 7ms A > B\n",
                                        ":drift B 5000\n",
                                        ":duplicate 10%\n",
                                        ":cut leader others\n",
                                        ":expect leader within 2s\n",
                                        ":note a;b \\\n",
                                        ":beside lease 3s\n" };
static const char *const lesson_keys[] = { "\n", "\n", "\n", "\n", "\n", "\n", "1", "2", "." };
static const char *const rare_keys[] = {
    ":quorum none\n", ":nodes 4\n", ":open leader-in-minority\n", ":play first-election\n", "]",
};

#define ONE_OF(list) (list)[below(sizeof(list) / sizeof(list)[0])]

static void play(int count) {
    for (int i = 0; i < count; i++) {
        frames(below(4) == 0 ? 0 : below(25));
        const bool reads = dashboard_shows_lesson(&d) && below(3) > 0;
        keys(reads ? ONE_OF(lesson_keys) : below(60) == 0 ? ONE_OF(rare_keys) : ONE_OF(any_keys));
    }
    frames(below(10));
}

/* ---- what is seen ---------------------------------------------------------------------------- */

struct seen {
    char line[LINE_BYTES];
    char screen[ROWS * (COLS * CELL_BYTES + 1) + 1];
    size_t count;
    struct event *events; /* owned */
};

/* A link opens paused, without the answer to the last key or faults that wait for a leader. */
static void look(struct seen *out) {
    struct text line = text_in(out->line, sizeof out->line);
    assert_null(link_write(&d, &line));
    d.branch->paused = true;
    d.playhead->playing = d.story_cursor.picked = false;
    d.past_speed_permille = d.branch->speed_permille;
    d.answer[0] = '\0';
    d.pending.count = 0;
    while (!intake_second_world(&d))
        continue;
    speed_apply(&d);
    text_copy(out->screen, sizeof out->screen, screen());
    out->count = d.playhead->history.count;
    out->events = calloc(out->count, sizeof *out->events);
    assert_non_null(out->events);
    for (size_t i = 0; i < out->count; i++)
        history_get(&d.playhead->history, i, &out->events[i]);
}

/* Afterwards the dashboard is the one that the link has opened. */
static void follow_link(void) {
    static struct seen was, is;
    look(&was);
    close_line();
    open_line(was.line);
    if (!compare_text(was.line, d.answer, "", __FILE__, __LINE__))
        fail();
    look(&is);
    if (!compare_text(was.line, is.screen, was.screen, __FILE__, __LINE__))
        fail();
    assert_int_equal(was.count, is.count);
    for (size_t i = 0; i < was.count; i++) {
        struct text one = text_local(2000), other = text_local(2000);
        jsonl_write_event(&was.events[i], &d.session->header, &one);
        jsonl_write_event(&is.events[i], &d.session->header, &other);
        EXPECT_TEXT(one.data, other.data);
    }
    free(was.events);
    free(is.events);
}

static int number_of(const char *variable, int otherwise) {
    return getenv(variable) != NULL ? (int)strtol(getenv(variable), NULL, 10) : otherwise;
}

static void try_from(const char *start, int rounds, int count) {
    const int first = number_of("LINK_SEED", 1);
    for (int seed = first; seed < first + rounds * number_of("LINK_ROUNDS", 1); seed++) {
        rng_init(&chance, (uint64_t)seed);
        open_line(text_temp("--seed %d %s", seed, start));
        for (int links = 0; links < 3; links++) {
            play(count);
            follow_link();
            if (!d.lesson.holds)
                speed_set_paused(&d, false);
        }
        close_line();
    }
}

TEST(a_link_leads_back_in_a_plain_ring) {
    try_from("", 10, 15);
}

TEST(a_link_leads_back_in_a_scenario_with_faults_on_top) {
    try_from("leader-in-minority", 3, 8);
    try_from("--scenario 'nodes 4; beside quorum none; 1s kill leader; +1s loss 10; 4s revive all'",
             3, 8);
}

TEST(a_link_leads_back_in_every_lesson) {
    for (int i = 0; i < course_count; i++)
        try_from(builtins[i].name, 1, 15);
}

TEST(a_link_leads_back_in_a_lesson_that_waits_for_keys) {
    try_from("--scenario 'say one\\; two; wait key k; say three; wait key b; say four; wait key W;"
             "say five; ask kill leader; say six'",
             3, 5);
}

TEST(a_link_leads_back_when_times_count_from_the_turn_of_a_page) {
    try_from("--scenario 'say one; +10ms note a; say two; +10ms note b; say three; +10ms note c'",
             3, 5);
}

TEST(a_link_leads_back_with_programs_as_nodes) {
    try_from("-n 3 -- raft", 1, 4);
}

TEST(a_link_has_the_seed_that_was_drawn) {
    open_line("");
    frames(30);
    follow_link();
    close_line();
}

TEST(a_scenario_continues_after_the_moment_of_the_link) {
    open_line("--seed 1 --scenario '3s kill A' --do '1s kill B' --at 2s");
    frames(30);
    assert_int_equal(d.present_us, 2 * US_PER_S);
    keys(" ");
    while (d.present_us < 3 * US_PER_S)
        frames(1);
    assert_false(d.view->state->node[0].live);
    assert_int_equal(d.view->state->node[0].changed_us, 3 * US_PER_S);
    close_line();
}
