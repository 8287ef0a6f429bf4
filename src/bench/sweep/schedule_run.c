/* Watches the run of a schedule for each harm, and ends it as soon as there is no more to learn.
 *
 * Not all that fails `run` is a harm.  A fault that finds no node in its role is the schedule's
 * miss, a node may exit over a damaged disk, and a busy machine can explain a missed limit. */
#include "bench/sweep/schedule_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/faults/schedule.h"
#include "bench/faults/schedule_script.h"
#include "bench/pool/cluster_pool.h"
#include "bench/sweep/harm.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/judge/verdict.h"
#include "core/scenario/condition.h"
#include "core/scenario/player.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/tell/story_words.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/told_story.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/session.h"
#include "runtime/threads/cluster.h"
#include "systems/subject/judge/properties.h"
#include "systems/subject/scenario/conditions.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

/* Two leaders may acknowledge writes for so long: answers that were under way arrive late. */
#define SPLIT_ALLOWED_US US_PER_S
#define LOOK_US (100 * US_PER_MS)

/* Too large for the stack. */
struct run_watch {
    struct event_sink sink; /* first, so that tell_event() finds the rest */
    struct schedule_run *run;
    struct session session;
    struct scenario scenario;
    struct schedule_script script;
    struct story_teller teller;
    struct told_story story;

    int struck;
    unsigned missed;              /* a bit for each fault that has found no node in its role */
    struct node_set damaged;      /* the nodes whose disk was last wiped, filled or made to fail */
    bool has_excused_an_exit;     /* which the monitor takes for a certain failure */
    char doubt[EVENT_TEXT_BYTES]; /* why the run cannot pass, or "" */
    struct sighting {
        int64_t t_us; /* 0: it has not come */
        int struck;
        char detail[EVENT_TEXT_BYTES];
    } seen[HARM_COUNT];
};

/* ---- the scenario ---- */

void schedule_run_init(struct schedule_run *self, const struct job_files *files,
                       const struct trace_header *header, const struct schedule *schedule) {
    *self =
        (struct schedule_run){ files,           *header,          *schedule, .sought = HARM_NONE,
                               .is_open = true, .harm = HARM_NONE };

    /* Only the runs that move a clock pay for tracing. */
    for (int i = 0; i < schedule->count; i++)
        system_setup(&self->header)->movable_clocks |=
            schedule->fault[i].form->family == FAMILY_CLOCK;
}

static void load_scenario(const struct schedule_run *run, struct schedule_script *script,
                          struct scenario *out) {
    struct statement_error error;
    schedule_script_write(&run->schedule, &run->header, script);
    ENSURE(scenario_parse(script->text, strlen(script->text), "sweep", out, &error, 1) == 0);
}

bool schedule_run_is_possible(const struct schedule_run *self, struct scenario *scratch) {
    const struct scenario_line *line;
    struct statement_error error;
    struct err_info why;
    struct schedule_script script;
    load_scenario(self, &script, scratch);

    return scenario_suits(scratch, &self->header, &error, 1) == 0 &&
           machine_probe_scenario(scratch, &line, &why) == ERR_NONE;
}

/* Is split brain told by the clients' writes, since S2 (single leader) is not checked? */
static bool measures_split(const struct trace_header *header) {
    return system_setup(header)->has_clients && header->programs.overlap_us == 0;
}

void schedule_run_add_scenario(const struct schedule_run *self, const struct schedule *schedule,
                               struct text *out) {
    struct schedule_script script;
    schedule_script_write(schedule, &self->header, &script);
    text_add(out, script.text);

    /* Other runs lack this line, which also fails if the split brain could not be measured. */
    if (self->harm == HARM_SPLIT_BRAIN && measures_split(&self->header))
        text_add(out, "+0s    expect no split brain\n");
}

/* ---- watching ---- */

static void note_harm(struct run_watch *self, enum harm harm, const char *detail) {
    struct sighting *seen = &self->seen[harm];
    if (seen->t_us > 0)
        return;

    *seen = (struct sighting){ .t_us = self->session.now_us, .struck = self->struck };
    text_copy(seen->detail, sizeof seen->detail, detail);
    teller_failure(&self->teller);
}

static void note_doubt(struct run_watch *self, const char *why) {
    if (self->doubt[0] == '\0')
        text_copy(self->doubt, sizeof self->doubt, why);
}

/* Has the last fault been one over which the node that has exited may rightly do so? */
static bool excuses_exit(const struct run_watch *self) {
    return self->struck > 0 && set_has(self->damaged, self->session.monitor.error_node) &&
           (self->run->schedule.fault[self->struck - 1].form->traits & TRAIT_DAMAGES) != 0;
}

static void on_violation(struct run_watch *self, const struct event *event) {
    const struct {
        enum property property;
        enum harm harm;
    } harms[] = { { PROPERTY_W1, HARM_LOST_WRITES },
                  { PROPERTY_S2, HARM_SPLIT_BRAIN },
                  { PROPERTY_L1, HARM_NO_RECOVERY },
                  { PROPERTY_O1, HARM_LONG_OUTAGE },
                  { PROPERTY_R1, HARM_STALE_READS } };

    for (size_t i = 0; i < sizeof harms / sizeof *harms; i++) {
        if (harms[i].property == event->property) {
            note_harm(self, harms[i].harm, event->detail);
            return;
        }
    }

    if (event->property != PROPERTY_N1 || !self->session.monitor.error_ended ||
        !self->run->has_started)
        note_doubt(self, event->detail);
    else if (excuses_exit(self))
        self->has_excused_an_exit = true;
    else
        note_harm(self, HARM_EXIT, event->detail);
}

static void on_failed_line(struct run_watch *self, const struct event *event) {
    const int index = (int)event->scenario_line - 1; /* the script has nothing but statements */
    const struct statement *statement = &self->scenario.line[index].statement;
    for (int i = 0; i < self->run->schedule.count; i++)
        self->missed |= (unsigned)(self->script.strikes[i] == index) << i;
    if (statement->kind != STATEMENT_EXPECT || signals_pending() != 0)
        return;

    const char *detail = text_temp("not met: %s", event->statement);
    if (!system_condition_is(&statement->condition, SYSTEM_CONDITION_KEPT))
        note_harm(self, index > self->script.last_step ? HARM_NO_TAKEOVER : HARM_NO_RECOVERY,
                  detail);
    else if (system_state(&self->session.monitor.state)->writes.lost == 0)
        note_doubt(self, "the clients could not read their writes back");
}

static void on_command(struct run_watch *self, const struct command *command) {
    const int index = self->session.player.index;
    while (command_disturbs(command) && self->struck < self->run->schedule.count &&
           self->script.strikes[self->struck] <= index)
        self->struck++;

    if (command->kind == COMMAND_WIPE ||
        (command->kind == COMMAND_DISK && (command->is_full || command->fails)))
        self->damaged = command->who;

    /* The player notes a wait that was in vain. */
    if (command->kind == COMMAND_NOTE && self->session.player.stage == STAGE_EFFECT &&
        self->scenario.line[index].statement.condition.kind == CONDITION_READY)
        self->run->is_deserted = true;
}

static void on_event(struct run_watch *self, const struct event *event) {
    const struct monitor *monitor = &self->session.monitor;
    cluster_job_event(event);
    self->run->has_started = state_is_ready(&monitor->state);

    if (event->kind == EVENT_COMMAND)
        on_command(self, &event->command);
    else if (event->kind == EVENT_VIOLATION && monitor_fails(monitor, event))
        on_violation(self, event);
    else if (event->kind == EVENT_EXPECT && !event->met)
        on_failed_line(self, event);
    else if (system_event_kind(event) == SYSTEM_EVENT_ACKNOWLEDGED &&
             measures_split(&monitor->header) &&
             summary_of(&monitor->state, self->session.now_us).split_brain_us > SPLIT_ALLOWED_US)
        note_harm(self, HARM_SPLIT_BRAIN, "two leaders acknowledged writes");
}

/* The story needs the state before each event, which only the session's sink sees. */
static void tell_event(struct event_sink *sink, const struct event *event) {
    struct run_watch *self = (struct run_watch *)sink;
    teller_event(&self->teller, &self->session.monitor.state, event);
}

static enum harm harm_so_far(const struct run_watch *self) {
    const enum harm sought = self->run->sought;
    for (enum harm harm = 0; harm < HARM_COUNT; harm++) {
        if (self->seen[harm].t_us > 0 && (sought == HARM_NONE || sought == harm))
            return harm;
    }

    return HARM_NONE;
}

/* Are the checks of an episode over, and has what comes next yet to begin? */
static bool is_between_episodes(const struct run_watch *self) {
    const struct schedule *schedule = &self->run->schedule;
    const struct player *player = &self->session.player;
    if (player->stage != STAGE_NEXT || player->index == player->count)
        return false;
    if (self->struck == schedule->count)
        return player->index == self->script.last_step;

    return schedule->fault[self->struck].moment == MOMENT_SETTLED &&
           player->index == self->script.strikes[self->struck];
}

static bool has_seen_enough(const struct run_watch *self) {
    const enum harm harm = harm_so_far(self);
    const bool is_spoilt = harm != HARM_NONE || self->run->is_deserted || self->doubt[0] != '\0';
    if (is_spoilt && is_between_episodes(self))
        return true;

    /* The repair may lose more writes, and a split brain may yet turn out to have lost some. */
    if (harm == HARM_NONE || harm == HARM_LOST_WRITES ||
        (harm == HARM_SPLIT_BRAIN && self->run->sought == HARM_NONE &&
         system_setup(&self->run->header)->has_clients))
        return false;

    /* Whether a busy machine explains a harm depends on how long that goes on. */
    return !self->session.monitor.is_in_doubt &&
           self->session.now_us >=
               self->seen[harm].t_us + self->run->header.elect.timers.vote_timeout_us;
}

/* ---- the result ---- */

static void take_story(struct run_watch *self) {
    struct text story = text_in(self->run->story, sizeof self->run->story);
    teller_end(&self->teller, &self->session.monitor.state);

    for (int i = 0;; i++) {
        struct text line = text_local(STORY_SENTENCE_BYTES);
        if (!told_story_line(&self->story, i, &line))
            break;
        if (story.length + 2 * line.bytes > story.bytes) {
            text_add(&story, "            (the trace has the rest)\n");
            return;
        }

        text_addf(&story, "%s\n", line.data);
    }

    if (self->run->has_later_faults)
        text_add(&story, "            (the faults that came after the failure are not counted)\n");
}

/* Lost writes and exits are certain.  The monitor has no doubt about a run in which a fault has
 * missed or a node has exited, and knows nothing of our own limit on split brain. */
static bool is_in_doubt(const struct run_watch *self, enum harm harm,
                        const struct summary *summary) {
    const struct monitor *monitor = &self->session.monitor;
    if (harm == HARM_LOST_WRITES || harm == HARM_EXIT)
        return false;
    if (harm == HARM_SPLIT_BRAIN && measures_split(&monitor->header))
        return summary->is_busy[SUMMARY_SPLIT_BRAIN] &&
               summary->split_brain_us <= SPLIT_ALLOWED_US + summary->core_wait_us;

    const bool is_misled = monitor->verdict.commands_failed > 0 || self->has_excused_an_exit;
    return monitor->is_in_doubt || (is_misled && summary->machine_busy);
}

/* A certain harm counts before a worse one that another try might take back. */
static enum harm final_harm(const struct run_watch *self, const struct summary *summary) {
    const enum harm worst = harm_so_far(self);
    const bool has_exit = self->run->sought == HARM_NONE && self->seen[HARM_EXIT].t_us > 0;
    return has_exit && is_in_doubt(self, worst, summary) ? HARM_EXIT : worst;
}

static enum job_answer conclude(struct run_watch *self) {
    struct schedule_run *run = self->run;
    const struct monitor *monitor = &self->session.monitor;
    const struct verdict verdict = verdict_of(monitor, self->session.now_us, NULL, 0);
    const enum harm harm = final_harm(self, &verdict.summary);
    struct text detail = text_in(run->detail, sizeof run->detail);

    run->end_us = self->session.now_us;
    run->verdict = monitor->verdict;
    run->struck = harm != HARM_NONE ? self->seen[harm].struck : self->struck;
    run->missed = __builtin_popcount(self->missed & schedule_first(run->struck));
    run->has_later_faults = self->struck > run->struck;
    run->lost_writes = verdict.summary.lost_writes;
    run->split_brain_us = verdict.summary.split_brain_us;

    note_doubt(self, monitor->gave_up);
    if (!run->has_started)
        note_doubt(self, "the cluster did not start");
    if (system_setup(&run->header)->has_clients &&
        !writes_are_checked(&system_state(&monitor->state)->writes))
        note_doubt(self, "the latest writes were not read back");
    if (signals_pending() != 0)
        note_doubt(self, "it was interrupted");

    text_add(&detail, harm != HARM_NONE ? self->seen[harm].detail : self->doubt);

    /* A split brain that is sought has been certain once, so load is not what brings it back. */
    const bool is_known = harm == HARM_SPLIT_BRAIN && run->sought == harm;
    if (detail.length > 0 && !is_known && is_in_doubt(self, harm, &verdict.summary)) {
        text_add(&detail, ", but the busy machine may be to blame");
        run->is_suspect = harm != HARM_NONE;
        return JOB_WAS_BUSY;
    }

    run->harm = harm;
    run->is_open = harm == HARM_NONE && self->doubt[0] != '\0';
    if (harm == HARM_NONE)
        return JOB_IS_DONE;

    text_add(&detail, "; ");
    summary_describe(&verdict.summary, SUMMARY_ASCII, &detail);
    take_story(self);
    return JOB_IS_DONE;
}

/* ---- playing ---- */

/* Opens the session, with the logs and the trace that are wanted. */
static enum err open_session(struct session *session, struct schedule_run *run,
                             const struct scenario *scenario) {
    enum err err = job_files_open_logs(run->files, &run->header, &session->info);
    if (err == ERR_NONE)
        err =
            session_open(session, &(struct session_options){ &run->header, .scenario = scenario });
    return err == ERR_NONE ? job_files_open_trace(run->files, &run->header, session) : err;
}

static enum job_answer play(struct run_watch *watch, struct schedule_run *run) {
    struct session *session = &watch->session;
    watch->sink.put = tell_event;
    watch->run = run;
    load_scenario(run, &watch->script, &watch->scenario);
    teller_init(&watch->teller, &watch->story);

    run->err = open_session(session, run, &watch->scenario);
    session->to = &watch->sink;
    while (run->err == ERR_NONE && !session->ended) {
        struct event event;
        if (!session->engine.stopped && run->has_started && has_seen_enough(watch))
            session_end(session);

        session->until_us = session->engine.stopped ? TIME_NEVER : session->now_us + LOOK_US;
        if (session_next(session, ENGINE_BLOCK, &event) == ENGINE_EVENT)
            on_event(watch, &event);
    }

    if (session_close(session) != ERR_NONE)
        run->err = session->err;
    if (run->err == ERR_NONE)
        return conclude(watch);

    text_copy(run->error, sizeof run->error,
              session->info.text[0] != '\0' ? session->info.text : err_text(run->err));
    if (harm_so_far(watch) != HARM_NONE)
        return conclude(watch);
    return run->err == ERR_BUSY ? JOB_WAS_BUSY : JOB_IS_DONE;
}

enum job_answer schedule_run_play(void *data) {
    struct schedule_run *run = data;
    struct run_watch *watch = calloc(1, sizeof *watch);
    if (watch == NULL) {
        run->err = ERR_NO_MEMORY;
        text_copy(run->error, sizeof run->error, err_text(run->err));
        return JOB_IS_DONE;
    }

    const enum job_answer answer = play(watch, run);
    free(watch);
    return answer;
}

bool schedule_run_has_failed(const void *data) {
    return ((const struct schedule_run *)data)->harm != HARM_NONE;
}
