/* Plays a run from its start to the moment that --do and --at name; a link consists of those.
 *
 * The lines of --do repeat what a user has done, such as "1.2s kill A; 3s heal; 9s back 2.5s".  A
 * line with a time lets the cluster run until then, and one without is of the same instant.
 * assets/manual/dashboard.md describes them. */
#include "tui/seek.h"

#include <sys/stat.h>

#include "base/macros.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "election/timers.h"
#include "run/history.h"
#include "run/second_run.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/state.h"
#include "tui/keys/link.h"
#include "tui/keys/press.h"
#include "tui/model/act.h"
#include "tui/model/actions.h"
#include "tui/model/answer.h"
#include "tui/model/branches.h"
#include "tui/model/command_log.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/library.h"
#include "tui/model/limits.h"
#include "tui/model/past.h"
#include "tui/model/playhead.h"
#include "tui/model/speed.h"
#include "tui/model/worlds.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/pages.h"
#include "tui/terminal/codes.h"
#include "tui/tui_options.h"
#include "tui/widgets/page.h"

enum {
    TURN_US = 100000,    /* a key waits at most this long, */
    TURN_STEPS = 200,    /* or for this many steps where real time stands still */
    ERROR_US = 30000000, /* an error stays this much longer than other answers */
};

/* Commands of the current instant that are not submitted yet. */
static struct command batch[COMMAND_LOG_REPAIRS_MAX];
static int batch_count;

/* ---- one line; where these return false, the reader has failed -------------------------- */

/* Carries out a line that begins with `word`, one of those in do_line(), and reads its
 * arguments.  Each does what the user had done: go back in time, open a view, switch branches,
 * press a lesson's key, end a detour, play or stop a scenario, or choose the second world. */
static bool do_word(struct dashboard *d, const char *word, struct reader *in) {
    char rest[BESIDE_BYTES];
    if (text_equal(word, "back")) {
        int64_t t_us = 0;
        size_t count = 0;
        /* The moment is a time and the number of events up to it, as one instant may have
         * several. */
        if (!actions_read_moment(d, in, &t_us, &count))
            return false;
        past_go_to_event(d, t_us, count);
    } else if (text_equal(word, "view")) {
        for (int i = 0; pages_of_ring.pages[i] != NULL; i++) {
            if (pages_of_ring.pages[i]->kind == PAGE_FULL &&
                reader_word(in, pages_of_ring.pages[i]->name))
                return page_open_named(d, pages_of_ring.pages[i]->name);
        }
        return reader_fail(in);
    } else if (text_equal(word, "branch")) {
        int64_t number;
        /* Branches count from 1 here.  On a detour the lesson decides which one is shown. */
        if (d->session->player.detour || !reader_int(in, "a branch", 1, d->branches.count, &number))
            return reader_fail_with(in, "there is no such branch");
        branches_choose(d, (int)number - 1);
    } else if (text_equal(word, "press")) {
        const char *name = "";
        const size_t length = reader_any(in, &name);
        const int code = code_by_name(name, length);
        /* The node that was selected when the key was pressed; it may be left out. */
        reader_node(in, &d->selected);
        /* press_again() is false unless a lesson waits for this key. */
        if (code == CODE_NONE || !press_again(d, code))
            return reader_fail_with(in, "no lesson waits for this key");
    } else if (text_equal(word, "return")) {
        /* Close all sheets and dialogs, and do what Enter does on a detour. */
        page_home(d);
        if (!press_enter_on_detour(d))
            return reader_fail_with(in, "there is no lesson to return to");
    } else if (text_equal(word, "play")) {
        if (!reader_text(in, rest, TYPED_BYTES))
            return reader_fail(in);
        /* This and worlds_choose() below leave the reason for a failure in d->answer. */
        if (!library_play(d, rest))
            return reader_fail_with(in, d->answer);
    } else if (text_equal(word, "stop")) {
        library_stop(d);
    } else { /* beside */
        /* The settings in which the second world differs from the first. */
        struct settings over;
        struct statement_error error;
        if (reader_word(in, "off"))
            worlds_close(d);
        else if (!reader_text(in, rest, sizeof rest))
            return reader_fail(in);
        else if (!second_run_parse(&over, rest, &error))
            return reader_fail_with(in, error.message);
        else if (!worlds_choose(d, &over))
            return reader_fail_with(in, d->answer);
    }

    return true;
}

/* Carries out the commands that were collected for this instant, if there are any. */
static bool submit_batch(struct dashboard *d, struct reader *in) {
    const int count = batch_count;
    batch_count = 0;
    /* In the past, act_on_ring() forks the run first.  If it cannot, d->answer says why. */
    return count == 0 || act_on_ring(d, batch, count) || reader_fail_with(in, d->answer);
}

/* Reads a line that is a statement of the scenario language.  A command joins the batch of this
 * instant; an expectation starts at once; anything else is refused. */
static bool do_statement(struct dashboard *d, struct reader *in) {
    static struct command commands[STATEMENT_COMMANDS_MAX];
    struct statement statement;
    struct statement_error error;
    if (!statement_read(in, &statement))
        return false;
    /* The run must have the nodes that it names (check), and it must apply to what is under test
     * (suits). */
    if (!statement_check(&statement, d->view->nodes, &error) ||
        !statement_suits(&statement, &d->view->header, &error))
        return reader_fail_with(in, error.message);
    /* prompt_expect() starts to watch for the condition, or says in d->answer why it cannot. */
    if (statement.kind == STATEMENT_EXPECT)
        return submit_batch(d, in) &&
               (prompt_expect(d, &statement) || reader_fail_with(in, d->answer));
    if (statement.kind != STATEMENT_COMMAND)
        return reader_fail_with(in, "only scenarios can do that: use --scenario");

    /* Resolve words such as `leader` and `others` by who leads at the moment that is shown. */
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    const struct who_context whom = who_context_now(d->view->state, leader);
    /* A statement becomes one command, or one for each link; none if it names nobody, as
     * `leader` does while there is none. */
    const int count = statement_commands(&statement, &whom, commands);
    if (count == 0)
        return reader_fail_with(in, "it matches no node at that time");
    if (batch_count + count > COMMAND_LOG_REPAIRS_MAX)
        return reader_fail_with(in, "too much for one instant: give it a time");

    for (int i = 0; i < count; i++)
        batch[batch_count++] = commands[i];
    return true;
}

/* Carries out one line, without its time.  It is empty, or begins with a word of the dashboard
 * or of a page, or is a statement.  Commands that were collected before a word are submitted
 * first. */
static bool do_line(struct dashboard *d, struct reader *in) {
    static const char *const words[] = { "back",   "view", "branch", "press",
                                         "return", "play", "stop",   "beside" };
    /* Only blanks or a comment are left.  The line may already have failed, as when it is too
     * long. */
    if (!reader_more(in))
        return !in->failed;

    for (size_t i = 0; i < COUNT_OF(words); i++) {
        /* reader_is() only looks at the word, and reader_end() fails unless the line ends there. */
        if (!reader_is(in, words[i]))
            continue;
        return submit_batch(d, in) && reader_word(in, words[i]) && do_word(d, words[i], in) &&
               reader_end(in);
    }

    /* A page may have words of its own, with which a link restores its state. */
    for (const struct page *const *page = pages_of_ring.pages; *page != NULL; page++) {
        for (const char *const *word = (*page)->link_words; word != NULL && *word != NULL; word++) {
            if (!reader_is(in, *word))
                continue;
            return submit_batch(d, in) && reader_word(in, *word) &&
                   (*page)->read_link(d, *word, in) && reader_end(in);
        }
    }

    return do_statement(d, in);
}

/* Reads the time that the line begins with, if it has one.  Returns true if the clock has to run
 * there first.  The line is then read again, and d->seek.timed tells that its time has come. */
static bool must_wait(struct dashboard *d, struct reader *in) {
    struct duration time;
    bool relative;
    /* A time begins with one of these characters; reader_starts() consumes nothing. */
    if (!reader_starts(in, "0123456789+."))
        return false;
    if (!reader_time(in, &time, &relative))
        return reader_fail(in);

    /* Each timed line comes here twice.  The first visit sets `timed`, submits the commands of
     * the instant that ends, and sets the target; the second clears it, and the line is done. */
    d->seek.timed = !d->seek.timed;
    if (!d->seek.timed || !submit_batch(d, in))
        return false;

    /* "+1s" counts from the present, and a time may count timers of the protocol, as in "2P". */
    d->seek.to_us =
        (relative ? d->present_us : 0) + timers_duration_us(&d->view->header.elect.timers, time);
    return d->seek.to_us >= d->present_us ||
           reader_fail_with(in, "that time has passed; `back` goes there");
}

/* ---- the way there ---------------------------------------------------------------------- */

/* Selects the node of --node, and opens the page of --view.  A link (it has --mark) names the
 * selected node unless that is A. */
static void apply_view(struct dashboard *d) {
    const struct tui_options *given = d->next->given;
    uint8_t node = given->mark != NULL ? 0 : d->selected;
    if (given->has_node)
        node = given->node;

    if (node < d->view->nodes)
        d->selected = node;
    else
        answer_refuse(d, "--node: there is no node %s", node_name(node));
    if (given->view != NULL)
        page_open_named(d, given->view);
}

/* Ends the seeking where it is, and hands the run to the user.  The clock stops if `pause` is
 * set, if the past is shown, or if a lesson holds it. */
void seek_stop(struct dashboard *d, bool pause) {
    d->seek.to_us = 0;
    intake_events(d); /* the rest of this instant */
    d->seek.active = false;
    /* Give the engine the user's speed again.  answer_begin() clears the answer "on the way
     * ...". */
    speed_apply(d);
    speed_set_paused(d, pause || d->playhead->past || d->lesson.holds);
    answer_begin(d, false);
    apply_view(d);
}

/* Carries out the lines up to the next one whose time has not come.  A wrong line ends the
 * seeking, and the answer says why. */
static void do_instant(struct dashboard *d) {
    char line[ACTION_BYTES];
    struct reader in;
    do {
        struct text text = text_in(line, sizeof line);
        /* Copy one line into `text`.  `rest` moves past it only once its time has come. */
        const char *next = scenario_next_line(d->seek.rest, d->seek.end, &text);
        reader_init(&in, line, text.length, d->view->nodes);
        if (text.cut)
            reader_fail_with(&in, "the line is too long");
        if (must_wait(d, &in))
            return;

        d->seek.lines++;
        d->seek.rest = next;
    } while (do_line(d, &in) && *d->seek.rest != '\0');
    if (submit_batch(d, &in) && !in.failed)
        return;

    seek_stop(d, true);
    answer_refuse(d, "stopped at line %d of --do: %s", d->seek.lines, in.error.message);
    /* The time for which an answer is shown counts from answered_us. */
    d->answered_us += ERROR_US;
}

/* Takes one step towards the moment: lets the engine catch up, then does the next lines, or else
 * heads for --at.  On arrival it warns if the run's digest differs from the link's --mark. */
static void step(struct dashboard *d) {
    const struct tui_options *given = d->next->given;
    /* Time passes only in the present, so leave the past if the clock has to run. */
    if (d->seek.timed || d->seek.to_us > d->present_us)
        playhead_now(d->playhead);
    intake_events(d);
    /* Let a lesson that is played to its end count as finished.  d->ended: the run is over. */
    course_follow(d);
    if (d->ended)
        seek_stop(d, true);
    if (d->ended || !d->up_to_date)
        return;

    /* Without --at, the moment is the one that the last line has left on the screen. */
    const int64_t at_us = given->at_text != NULL ? given->at_us : d->now_us;
    d->seek.to_us = 0; /* stay at the present, of whichever branch */
    if (*d->seek.rest != '\0') {
        do_instant(d);
    } else if (at_us > d->present_us) {
        d->seek.to_us = at_us;
    } else {
        /* The moment has been reached or passed.  history_until() counts the events up to it. */
        if (at_us != d->now_us)
            past_go_to_event(d, at_us, history_until(&d->playhead->history, at_us));

        seek_stop(d, given->at_text != NULL);
        /* link_mark() is the digest that a link made now would have. */
        if (given->mark == NULL || text_equal(given->mark, link_mark(d).data))
            return;

        answer_refuse(d, "the link is incomplete, changed or of another version: this may differ");
        d->answered_us += ERROR_US;
    }
}

/* Seeks on for one turn of the loop, so that keys are still answered meanwhile. */
void seek_continue(struct dashboard *d) {
    const int64_t until_us = clock_now_us() + TURN_US;
    for (int i = 0; i < TURN_STEPS && d->seek.active && clock_now_us() < until_us; i++)
        step(d);
    if (d->seek.active)
        answer_with(d, "on the way to the moment that was asked for; any key stops here");
}

/* Starts to seek if this is the first run and the command line names a moment.  Otherwise it
 * takes the first events, and in the first run applies --node and --view. */
void seek_begin(struct dashboard *d) {
    const struct tui_options *given = d->next->given;
    const bool first = d->next->number == 1;
    if (!first || !tui_options_name_moment(given)) {
        if (d->live)
            intake_events(d);
        if (first)
            apply_view(d);
        return;
    }

    /* scenario_line_end() returns a newline if the lines have one, and else ';'. */
    const char *lines = given->do_lines != NULL ? given->do_lines : "";
    d->seek = (struct seek){ .active = true, .rest = lines, .end = scenario_line_end(lines) };
    /* Until the user presses a key, lessons that the link finishes do not count as progress
     * (`borrowed`).  The hints for beginners (first_start) are not shown. */
    d->actions.borrowed = true;
    d->first_start = false;
    seek_continue(d);
}
