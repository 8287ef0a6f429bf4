/* A second run (--beside) with other settings or nodes, which gets the commands of the first.
 *
 * `over` is the settings in which it differs.  It follows the history of the first run, and repeats
 * each command at the same time.  A command is meant for a role more than for a name: each node of
 * the first run has a partner in the second that gets its faults, and where possible the two
 * leaders are partners. */
#include "runtime/session/comparison.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/timers.h"
#include "core/scenario/setting.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "runtime/session/engine.h"
#include "runtime/session/history.h"
#include "runtime/session/programs.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/cluster.h"

/* About 25 ms of work: catching up must not delay a key, and programs answer slowly. */
enum { EVENTS_PER_TURN = 50000, PROGRAM_EVENTS_PER_TURN = 200 };

#define BUILT_IN "built-in"

/* ---- its settings ----------------------------------------------------------------------- */

/* Is the first word a setting, or a typo of one, rather than the name of a program?  No word at
 * all counts as an empty list of settings. */
static bool means_settings(const char *words) {
    const char *known[SETTINGS_MAX];
    struct text word = text_local(NAME_BYTES);
    text_add_n(&word, words, strcspn(words, " =,+"));

    for (enum setting i = 0; i < settings_count(); i++) {
        known[i] = setting_word(i);
        if (word.length == 0 || text_equal(known[i], word.data))
            return true;
    }

    if (gallery_find(words) != NULL || catalog_find(words) != NULL ||
        subject_by_name(words) != NULL)
        return false;

    /* A typo is no path or file name, is no installed program, and is close to a setting. */
    return strpbrk(word.data, "/.") == NULL && !programs_on_path(word.data) &&
           text_nearest(word.data, known, settings_count()) != NULL;
}

bool second_run_parse(struct settings *over, const char *words, struct statement_error *error) {
    const char *rest = words + strspn(words, " ");
    const bool built_in = text_starts(rest, BUILT_IN) && strcspn(rest, " ,") == strlen(BUILT_IN);
    if (built_in) {
        rest += strlen(BUILT_IN);
    } else if (!means_settings(rest)) {
        settings_init(over);
        return settings_set(over, SETTING_PROGRAM, rest, error);
    }

    if (!settings_parse(over, rest, error)) {
        /* The column counts from `rest`, but the caller shows `words`. */
        error->column += (uint32_t)(rest - words);
        return false;
    }

    /* A program that is given but empty means the built-in election. */
    if (built_in)
        over->given |= SETTING_BIT(PROGRAM);
    return true;
}

/* Takes out of `all` the settings of the first run that do not carry over to the second: they are
 * for another subject, or for another entry of a catalog.  Returns the second's subject. */
static const struct subject *drop_not_inherited(const struct trace_header *first,
                                                const struct settings *over, struct settings *all) {
    const struct builtin *entry = catalog_find(all->programs.command);

    /* These go first, since they could decide on the subject. */
    if (settings_have(over, SETTING_PROGRAM) && !settings_have_command(over))
        all->given &= over->given | ~SETTINGS_OF_SUBJECTS;
    else if (entry != NULL && entry != catalog_find(first->programs.command))
        all->given &= over->given | ~catalog_in_use()->not_inherited;

    const struct subject *subject = subject_meant(all);
    all->given &= over->given | settings_taken_by(subject);
    if (subject->has_known_rules && (all->quorum == QUORUM_NONE || all->unsafe))
        all->given &= over->given | ~SETTING_BIT(RECOVER);

    return subject;
}

bool second_run_header(const struct trace_header *first, struct settings *over,
                       struct trace_header *out, struct err_info *why) {
    const struct elect_config *elect = &first->elect;

    /* `quorum none` next to a program can only mean the built-in election. */
    if (first->subject->speaks_node_protocol && (over->given & SETTINGS_OF_ELECTION) != 0)
        over->given |= SETTING_BIT(PROGRAM);

    /* A trace of the model checker has no run in virtual time that could be repeated. */
    if (first->engine == ENGINE_CHECK)
        return err_describe(why, false, "a trace from the model checker cannot be simulated");
    if (settings_have(over, SETTING_ENGINE) && over->engine != ENGINE_SIM)
        return err_describe(why, false, "%s",
                            first->subject->runs_in_real_time
                                ? "a real system has only one engine"
                                : "the second cluster is always simulated");
    if (settings_have(over, SETTING_NODES) && over->nodes < elect->nodes)
        return err_describe(why, false,
                            "it needs the nodes A to %s, too: what happens to them happens in both",
                            node_name((uint8_t)(elect->nodes - 1)));

    /* Keep the first run's timers, so that nothing else differs.  If they do not fit (another hop,
     * more nodes), derive all but the heartbeat, and then that, too. */
    struct diagnostics diagnostics;
    for (int attempt = 0; attempt < 3; attempt++) {
        struct settings all;
        struct timers *timers = &all.timers;
        settings_of_run(first, &all);
        if (attempt > 0) { /* a timer of 0 is derived from the others */
            timers->hop_timeout_us = 0;
            timers->lease_us = 0;
            timers->vote_timeout_us = 0;
            timers->pre_vote_interval_us = 0;
        }
        if (attempt > 1)
            timers->heartbeat_us = 0;

        /* The first run's ring order may not fit the number of nodes; 0 means A B C ... */
        if (settings_have(over, SETTING_NODES))
            all.ring.count = 0;

        settings_override(&all, over);
        const struct subject *subject = drop_not_inherited(first, over, &all);
        if (subject->runs_in_real_time != first->subject->runs_in_real_time)
            return err_describe(
                why, false, "a real system runs only beside a real one; see ringleader run --with");

        if (!setup_header(&all, NULL, NULL, out, &diagnostics))
            continue;

        text_copy(out->scenario, sizeof out->scenario, first->scenario);
        if (!first->subject->runs_in_real_time)
            out->engine = ENGINE_SIM;
        return true;
    }

    *why = diagnostics.first;
    return false;
}

void second_run_label(const struct second_run *self, enum which_run which, struct text *out) {
    struct settings all;
    const struct trace_header *header = which == RUN_SECOND ? &self->header : &self->first;
    settings_of_run(header, &all);
    /* With this flag an empty set of broken rules is printed, as "break none". */
    all.break_none = all.broken.bits == 0;
    const bool program = settings_have_command(&all);

    /* These are left out of the list.  The program is written first, without its keyword. */
    const uint64_t hidden = SETTING_BIT(NAME) | SETTING_BIT(UNSAFE) | SETTING_BIT(ENGINE) |
                            SETTING_BIT(PROGRAM) |
                            (header->subject->has_known_rules ? 0 : SETTINGS_OF_ELECTION);
    const size_t begin = out->length;
    if (settings_have(&self->over, SETTING_PROGRAM))
        text_addf(out, "%s", program ? all.programs.command : BUILT_IN);

    for (enum setting i = 0; i < settings_count(); i++) {
        if (((self->over.given & ~hidden) >> i & 1) == 0)
            continue;
        if (out->length > begin)
            text_add(out, ", ");
        setting_print(&all, i, out);
    }
}

/* ---- opening ---------------------------------------------------------------------------- */

/* Starts the second run from time 0, with an empty history and each node as its own partner.
 * Returns false on failure. */
static bool start(struct second_run *self, struct err_info *why) {
    self->paired_us = TIME_PAST;
    for (uint8_t i = 0; i < NODES_MAX; i++)
        self->partners.of[i] = i;
    if (!history_open(&self->history, &self->header))
        return err_describe(why, false, "out of memory");

    /* It is interactive so that it does not end by itself. */
    const struct session_options options = { .header = &self->header, .interactive = true };
    programs_launcher.watched = true; /* the screen is frozen meanwhile: do not wait long */
    const enum err err = session_open(&self->session, &options);
    programs_launcher.watched = false;
    *why = self->session.info;
    return err == ERR_NONE;
}

struct second_run *second_run_open(const struct trace_header *first, const struct settings *over,
                                   struct err_info *why) {
    struct second_run *self = calloc(1, sizeof *self);
    err_info_describe(why, "out of memory");
    if (self == NULL)
        return NULL;

    self->first = *first;
    self->over = *over;
    if (!second_run_header(first, &self->over, &self->header, why) || !start(self, why)) {
        second_run_close(self);
        return NULL;
    }

    return self;
}

void second_run_close(struct second_run *self) {
    if (self == NULL)
        return;
    (void)session_close(&self->session);
    history_close(&self->history);
    free(self);
}

/* ---- partners --------------------------------------------------------------------------- */

/* Gives `node` of the first run this partner, by swapping it with its old one.  That is done
 * only if the two are interchangeable in the second run: both are healthy, and their links are
 * cut alike. */
static void pair(const struct second_run *self, const struct state *second, uint8_t node,
                 uint8_t partner, struct partners *partners) {
    const struct node_set healthy = set_minus(state_awake(second), self->impaired);
    const uint8_t old = partners->of[node];
    if (!set_has(healthy, old) || !set_has(healthy, partner))
        return;

    /* Exchanging the two must leave every link as it is, in both directions. */
    for (uint8_t i = 0; i < second->elect.nodes; i++) {
        uint8_t swapped = i == old ? partner : i;
        if (i == partner)
            swapped = old;
        if (state_reaches(second, old, i) != state_reaches(second, partner, swapped) ||
            state_reaches(second, i, old) != state_reaches(second, swapped, partner))
            return;
    }

    /* The node that had this partner gets the old one.  The search ends, because `of` is always a
     * permutation. */
    uint8_t other = 0;
    while (partners->of[other] != partner)
        other++;
    partners->of[other] = old;
    partners->of[node] = partner;
}

struct partners second_run_partners(const struct second_run *self, const struct state *first,
                                    const struct state *second, int64_t now_us) {
    struct partners partners = self->partners;

    /* Several may lead, so the present partner may be a leader as well, and is then kept. */
    const int64_t its_us = second_run_time_us(self, now_us);
    const uint8_t leader = state_leader(first, now_us), its_leader = state_leader(second, its_us);

    for (uint8_t i = 0; i < second->elect.nodes; i++)
        pair(self, second, i, i, &partners);
    if (leader != NODE_NONE && its_leader != NODE_NONE &&
        !state_leads(second, partners.of[leader], its_us))
        pair(self, second, leader, its_leader, &partners);

    return partners;
}

/* Maps a set of nodes of the first run to their partners in the second. */
static struct node_set partners_of(const struct partners *self, struct node_set nodes) {
    struct node_set partners = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(nodes, i))
            partners = set_with(partners, self->of[i]);
    }
    return partners;
}

void partners_apply(const struct partners *self, struct command *command) {
    command->who = partners_of(self, command->who);
    command->target = partners_of(self, command->target);
    if (command->from < NODES_MAX)
        command->from = self->of[command->from];
    if (command->to < NODES_MAX)
        command->to = self->of[command->to];
    for (uint8_t i = 0; i < command->group_count; i++)
        command->group[i] = partners_of(self, command->group[i]);
}

/* ---- following the first run ------------------------------------------------------------ */

/* Gives the second run the command of `event`, which has the number self->followed in the first
 * run's history.  Commands of one instant have the same partners. */
static void repeat(struct second_run *self, const struct history *first, struct event *event) {
    struct command *command = &event->command;
    if (event->t_us != self->paired_us) {
        const struct state *then = history_view(first, &self->of_first, self->followed)->state;
        self->partners = second_run_partners(self, then, &self->session.monitor.state, event->t_us);
        self->paired_us = event->t_us;
    }

    partners_apply(&self->partners, command);

    engine_submit(&self->session.engine, command, 1);

    /* Note which nodes now have a faulty link, disk or clock, for they must keep their partners. */
    struct node_set who = command->who;
    const bool fault = command->fails || command->hangs || command->delay_us != 0 ||
                       command->ppm != 0 || command->drift_ppm != 0 || command->step_us != 0;

    /* A command for all links tells no nodes apart, and pair() compares cuts by itself.  Commands
     * for links have no `who`, so repairing a link leaves its ends impaired. */
    if (command_affects_links(command) && command->from < NODES_MAX && command->to < NODES_MAX) {
        if (fault)
            who = set_with(set_of(command->from), command->to);
    } else if (command->kind != COMMAND_DISK && command->kind != COMMAND_DRIFT &&
               command->kind != COMMAND_CLOCK) {
        return;
    }

    self->impaired = fault ? set_or(self->impaired, who) : set_minus(self->impaired, who);
}

/* Adds the second run's events up to to_us to its history; each takes 1 from *budget.  Returns
 * false if the budget is spent first, or if the run has failed. */
static bool run_until(struct second_run *self, int64_t to_us, int *budget) {
    struct event event;

    self->session.until_us = to_us;
    for (; *budget > 0; --*budget) {
        if (session_next(&self->session, ENGINE_POLL, &event) != ENGINE_EVENT)
            return self->session.err == ERR_NONE;
        history_add(&self->history, &event);
    }

    return false;
}

/* Repeats the first run's commands up to to_us, and runs the second as far.  Returns false if
 * one turn's budget of events is spent first, or if the run has failed.  A run in real time cannot
 * be hurried: it gets each command late, as soon as it is ready. */
static bool catch_up(struct second_run *self, const struct history *first, int64_t to_us) {
    const bool real = self->header.subject->runs_in_real_time;
    int budget =
        self->header.subject->speaks_node_protocol ? PROGRAM_EVENTS_PER_TURN : EVENTS_PER_TURN;
    if (real)
        self->behind_us = to_us - engine_now_us(&self->session.engine);

    for (; !real || state_is_ready(&self->session.monitor.state); self->followed++) {
        struct event event;
        self->followed =
            history_find(first, HISTORY_TURNS, self->followed, HISTORY_FORWARD, &event);
        if (self->followed == first->count || event.t_us > to_us)
            break;

        /* In real time, notes are not repeated.  A simulated run is first brought
         * to the time of the command. */
        if (event.kind != EVENT_COMMAND || (real && event.command.kind == COMMAND_NOTE))
            continue;
        if (!real && !run_until(self, event.t_us, &budget))
            return false;

        repeat(self, first, &event);
    }

    /* Real time has no limit: take the events that it has produced so far. */
    return run_until(self, real ? TIME_NEVER : to_us, &budget);
}

bool second_run_follow(struct second_run *self, const struct history *first, int64_t to_us,
                       struct err_info *why) {
    self->history.bytes_max = first->bytes_max;
    if (self->followed < first->first)
        return err_describe(why, false,
                            "the start of the run is no longer in memory (--set memory)");

    self->caught_up = catch_up(self, first, to_us);
    *why = self->session.info;
    return self->session.err == ERR_NONE;
}

const struct view *second_run_view(struct second_run *self, int64_t now_us) {
    const int64_t its_us = second_run_time_us(self, now_us);
    if (its_us >= self->session.now_us)
        return history_newest(&self->history);
    return history_view(&self->history, &self->moment, history_until(&self->history, its_us));
}
