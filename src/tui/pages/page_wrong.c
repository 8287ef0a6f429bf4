/* The sheet "could this have gone wrong?".  From the moment shown, it searches for a fault plan
 * (a sequence of faults) that leads to a violation, shrinks that plan, and replays it as a new
 * branch of the run.  The search runs a little in each turn of the dashboard's loop, so keys
 * keep working.
 *
 * A search goes through the stages SEARCHING, SHRINKING (a plan was found, and shorter ones are
 * tried), and FOUND or FAILED, in this order; fault_search_try() tries one plan.  It starts at
 * t_us, after `count` events.  `best` is the shortest plan found, and broken_us when it violates
 * a property; `silent` says that time alone does that.  All plans of up to `covered` steps have
 * held.  `ignored` has a bit for each property that does not count.  A property's first_us is
 * its first violation, or TIME_PAST.
 *
 * d->now_us is the moment shown, and d->real_us the real time.  act_on_ring() carries out
 * commands, and in the past first forks the run.  answer_refuse() tells the user why a key did
 * nothing, and returns false. */
#include "tui/pages/page_wrong.h"

#include <stdlib.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "ring/ring.h"
#include "run/engine.h"
#include "run/fault_search.h"
#include "run/history.h"
#include "run/session.h"
#include "sim/fault_plan.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/writes.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/act.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/library.h"
#include "tui/model/past.h"
#include "tui/model/speed.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"
#include "tui/widgets/touch.h"
#include "why/words.h"

/* The time limits for searching, for shrinking, and for one turn of the loop, in real time.
 * Where that clock stands still, so that output is reproducible, a unit of work counts as a
 * microsecond. */
enum { SEARCH_US = 2000000, SHRINK_US = 1000000, TURN_US = 30000 };

static struct wrong_search {
    struct fault_search *search; /* owned; NULL: the page is closed */
    int64_t began_us;
    bool over;
    char plan[1000], detail[EVENT_TEXT_BYTES]; /* detail "": no branch shows it */
} state;

/* Prepares a search from the moment shown.  Properties that were violated before are ignored.
 * Returns false, and tells the user why, if this run cannot be rewound and branched. */
static bool open_wrong(struct dashboard *d) {
    if (subject_info[d->session->header.subject].runs_in_real_time)
        return answer_refuse(d, "a real system cannot be rewound: try `ringleader survey`");
    if (d->session->header.engine == ENGINE_CHECK)
        return answer_refuse(d, "a trace from `check` cannot be continued: run `check` again");
    /* The first returns why the run cannot fork here, or NULL; the second tells the user itself
     * if no key may act. */
    if (dashboard_why_no_branch(d) != NULL)
        return answer_refuse(d, "%s", dashboard_why_no_branch(d));
    if (!dashboard_may_act(d))
        return false;

    struct fault_search *search = calloc(1, sizeof *search);
    if (search == NULL)
        return answer_refuse(d, "there is not enough memory for the search");

    search->parent = d->session;
    search->past = &d->playhead->history;
    search->count = dashboard_shown_events(d);
    search->t_us = d->now_us;

    /* If the last event is a fault on nodes that has had no effect yet, start before it:
     * state_reflects() is true once the effect shows.  Events before past->first have been
     * dropped; EVENT_START merely stands for "no command". */
    struct event last = { .kind = EVENT_START };
    if (search->count > search->past->first)
        (void)history_get(search->past, search->count - 1, &last);
    if (last.kind == EVENT_COMMAND && !set_is_empty(last.command.who))
        search->count -= !state_reflects(d->view->state, &last.command);

    /* dashboard_present() is the run's newest view, even while the past is shown. */
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        const int64_t first_us = dashboard_present(d)->property[i].first_us;
        if (first_us != TIME_PAST && first_us <= d->now_us)
            search->ignored |= 1u << i;
    }

    state = (struct wrong_search){ .search = search, .began_us = d->real_us };
    return true;
}

/* Ends the search and frees it, when the sheet is closed. */
static void close_wrong(void) {
    (void)session_close(&state.search->session);
    free(state.search);
    state.search = NULL;
}

/* Replays the best plan that was found on a new branch, and reports the first new violation.  It
 * acts as a user would, so that links, undo and lessons know of it.  A note forks and names the
 * branch. */
static void make_branch(struct dashboard *d, const struct fault_search *search) {
    struct text plan = text_in(state.plan, sizeof state.plan);
    struct command note = command_for(COMMAND_NOTE, SET_EMPTY);
    fault_search_describe(search, &plan);
    /* A long plan is cut short so that it fits into the note. */
    text_format(note.note, sizeof note.note, "what if: %.150s%s", plan.data,
                plan.length > 150 ? "..." : "");

    /* Go to where the search began, so that the note forks the run there.  The plan was found
     * without the scenario, so that is stopped, unless it is a lesson being read. */
    past_go_to_event(d, search->t_us, search->count);
    if (!act_on_ring(d, &note, 1))
        return;
    if (!dashboard_shows_lesson(d))
        library_stop(d);

    speed_set_paused(d, true);
    /* Run up to each fault and inject it, and finally up to the time of the violation. */
    for (int i = 0; i <= search->best.count; i++) {
        const struct fault *next = i < search->best.count ? &search->best.fault[i] : NULL;
        /* The search gave fault i at i + 1 microseconds after its time, so that no event shares
         * its instant.  engine_jump() sets the simulated clock forward; then all events up to
         * there are taken in. */
        engine_jump(&d->session->engine,
                    next ? search->t_us + next->at_us + i + 1 : search->broken_us);
        do
            intake_events(d);
        while (!d->up_to_date && !d->ended);
        if (next != NULL)
            act_on_ring(d, &next->command, 1);
    }

    if (search->silent)
        act_on_ring(d, &note, 1); /* the judges notice a timeout only at an event */
    /* Report the first property that is violated now and was not before.  The new branch is the
     * last one, so the count of branches is its number. */
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (d->view->property[i].first_us == TIME_PAST || (search->ignored >> i & 1) != 0)
            continue;
        text_addf(&plan, ": %s", property_info[i].breach);
        text_copy(state.detail, sizeof state.detail, d->view->property[i].detail);
        answer_with(d, "branch %d: %s", d->branches.count, plan.data);
        return;
    }

    answer_refuse(d, "the programs behaved differently on the new branch");
}

/* Searches for one turn of the loop.  When the search ends or its time is up, a plan that was
 * found becomes a branch.  Returns true while there is more to do. */
bool wrong_continue(struct dashboard *d) {
    struct fault_search *search = state.search;
    if (search == NULL || state.over)
        return false;

    const int64_t spent_us = d->real_us - state.began_us, until_us = clock_now_us() + TURN_US;
    /* Shrinking gets extra time. */
    const bool late =
        spent_us >= SEARCH_US + (search->stage == FAULT_SEARCH_SHRINKING ? SHRINK_US : 0);

    /* Try plans until the turn is used up.  clock_is_still(): real time is simulated, so the
     * work done so far is measured against the time spent instead. */
    while (!late && search->stage < FAULT_SEARCH_FOUND &&
           (clock_is_still() ? (int64_t)search->work < spent_us : clock_now_us() < until_us))
        fault_search_try(search);

    /* Have the screen drawn again. */
    d->changed = true;
    state.over = late || search->stage >= FAULT_SEARCH_FOUND;
    /* In both of these stages there is a plan, though perhaps not the shortest. */
    if (state.over &&
        (search->stage == FAULT_SEARCH_SHRINKING || search->stage == FAULT_SEARCH_FOUND))
        make_branch(d, search);
    return !state.over;
}

/* Fills the sheet with the state of the search, and either the violation that was found or how
 * much was tried. */
static void fill(const struct dashboard *d, struct sheet *sheet) {
    const struct fault_search *search = state.search;
    const uint64_t steps = (uint64_t)search->covered;
    struct text says = text_local(sizeof state.plan + 8);
    if (search->stage == FAULT_SEARCH_FAILED)
        text_addf(&says, "No answer: %s", search->session.info.text);
    else if (search->stage != FAULT_SEARCH_SEARCHING)
        text_addf(&says, "Yes: %s", state.over ? state.plan : "looking for a shorter sequence...");
    else if (!state.over)
        text_addf(&says, "Searching at depth %d... Esc cancels.", search->depth);
    else if (steps > 0)
        text_addf(&says, "None within %d step%s.", search->covered, plural(steps));
    else
        text_add(&says, "None so far: the time was too short to try every first step.");

    /* The sheet is to be no higher than its lines. */
    sheet->shrinks = true;
    sheet_line(sheet, search->stage == FAULT_SEARCH_SEARCHING ? STYLE_TITLE : STYLE_BAD,
               touch_hint(says.data));
    if (search->stage == FAULT_SEARCH_FAILED)
        return;
    if (search->ignored != 0)
        sheet_line(sheet, STYLE_WARN,
                   "A property was violated already, so the search looks only for others.");

    /* make_branch() has set `detail` if the branch shows the violation. */
    if (state.detail[0] != '\0') {
        sheet_line(sheet, STYLE_PLAIN, state.detail);
        sheet_line(sheet, STYLE_DIM,
                   touch_is_on() ? "This is a new branch."
                                 : "This is a new branch. Esc, then y asks why; Left goes back.");
        return;
    }

    sheet_line(sheet, STYLE_PLAIN,
               text_temp("Sequences of faults tried from %s: %s (%s of them long and random).",
                         words_moment(search->t_us).data, short_count(search->tried).data,
                         short_count(search->drawn).data));
    sheet_line(
        sheet, STYLE_DIM,
        "A step kills, pauses or isolates a node, cuts a link, partitions the network, makes the "
        "leader resign, repairs a fault, or waits. `ringleader check` and `sweep` go further.");
    if (subject_info[d->view->header.subject].runs_command)
        sheet_line(sheet, STYLE_DIM, "Each try starts the programs again, so the search is slow.");
}

const struct page wrong_page = {
    .title = "Could this have gone wrong?",
    .kind = PAGE_SHEET,
    .key = { "g", key_page, "go wrong?", "could this have gone wrong? A search from this moment on",
             .rank = 6, .when = IF_CAN_BRANCH },
    .fill = fill,
    .open = open_wrong,
    .close = close_wrong,
};
