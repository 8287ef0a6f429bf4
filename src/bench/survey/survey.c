/* Measures one row of `survey` from the events of its run.
 *
 * The four numbers are the run's summary, as everywhere else.  For the details, the run is divided
 * into phases: before, during and after the fault. */
#include "bench/survey/survey.h"

#include <string.h>

#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_trial.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/scenario/recovery.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

struct survey_row *survey_add_row(struct survey *self, const struct survey_fault *fault) {
    REQUIRE(self->row_count < SURVEY_ROWS_MAX);

    struct survey_row *row = &self->row[self->row_count++];
    *row = (struct survey_row){ .fault = fault, .next = NODE_NONE, .next_us = TIME_NEVER };
    row->proof.old = NODE_NONE;
    row->link.end[1].node = 1; /* so that it is a link even before one is chosen */
    text_copy(row->name, sizeof row->name, fault->name);
    trial_begin(&row->trial, fault, &self->times);
    return row;
}

struct survey_row *survey_find_row(struct survey *self, const struct survey_fault *fault,
                                   int link_index) {
    for (struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        if (row->fault == fault && row->link_index == link_index)
            return row;
    }

    return NULL;
}

int survey_shard_of(const struct survey *self, const struct survey_fault *fault) {
    int earlier = 0;
    for (int i = 0; i < fault - survey_faults; i++)
        earlier += self->is_chosen[i];
    return self->shards > 0 && self->is_chosen[fault - survey_faults] ? earlier % self->shards + 1
                                                                      : 0;
}

void survey_add_links(struct survey *self, struct survey_row *first, int link_count) {
    for (int index = 1; index < link_count; index++) {
        struct survey_row *last = survey_add_row(self, first->fault), *place = first + index;
        const struct survey_row added = *last;
        memmove(place + 1, place, (size_t)(last - place) * sizeof *place);

        *place = added;
        place->link_index = index;
        place->is_asked_for = first->is_asked_for;
        text_format(place->name, sizeof place->name, "%s-%d", first->name, index + 1);
    }
}

void survey_leave_out(struct survey *self, const char *why) {
    struct survey_left_out *left_out = &self->left_out[self->left_out_count++];
    left_out->fault = self->row[--self->row_count].fault;
    text_format(left_out->why, sizeof left_out->why, "%.*s", (int)strcspn(why, ":;"), why);
}

/* Enters a phase, and notes the time and the running totals, so that the phase can be measured
 * as a difference. */
static void begin_phase(struct survey_row *self, enum survey_phase phase, const struct state *state,
                        int64_t now_us) {
    self->phase = phase;
    self->mark[phase] =
        (struct survey_mark){ now_us, state_availability(state, now_us),
                              writes_cost(&system_state(state)->writes, 0, now_us) };
}

/* Is this the first word of the statements that end the row's fault?  A `disk` begins one, too. */
static bool is_repair(const struct survey_row *self, const struct command *command) {
    const char *end = self->fault->end;
    return command_info_of(command) ==
           command_by_word(text_temp("%.*s", (int)strcspn(end, " "), end));
}

/* Passes an event on to the trial of a service, and to the proof until the last step begins. */
static void follow_trial(struct survey_row *self, const struct monitor *monitor,
                         const struct event *event) {
    const enum trial_stage stage = self->trial.stage;
    trial_event(&self->trial, monitor, event);
    if (stage == TRIAL_START && self->trial.stage != stage)
        survey_proof_begin(&self->proof, &monitor->state, self->trial.failover.old_holder);
    else if (stage != TRIAL_START && self->trial.stage < TRIAL_LAST_STEP)
        survey_proof_event(&self->proof, &monitor->state, event);
}

void survey_row_event(struct survey_row *self, const struct monitor *monitor,
                      const struct event *event) {
    const struct command *command = &event->command;
    const bool failed = event->kind == EVENT_ERROR || (event->kind == EVENT_EXPECT && !event->met);
    if (failed && self->remark[0] == '\0') {
        text_copy(self->remark, sizeof self->remark,
                  event->kind == EVENT_ERROR ? event->detail : event->statement);
    }

    if (survey_row_is_of_service(self)) {
        follow_trial(self, monitor, event);
        return;
    }

    if (self->phase != SURVEY_BEFORE)
        survey_proof_event(&self->proof, &monitor->state, event);

    /* In a real system, EVENT_LEASE says that a node has become the leader. */
    self->elections += event->kind == EVENT_LEASE && self->phase != SURVEY_BEFORE;
    if (event->kind == EVENT_LEASE && self->phase == SURVEY_DURING &&
        event->node != self->proof.old) {
        if (self->next == NODE_NONE)
            self->next_us = event->t_us - self->mark[SURVEY_DURING].t_us;
        self->next = event->node;
    }

    /* Of many primaries, another one stands for the leader as soon as the command is applied. */
    const bool disturbs = event->kind == EVENT_COMMAND && command_disturbs(command);
    if (!disturbs && self->phase == SURVEY_BEFORE)
        self->proof.old = state_leader(&monitor->state, event->t_us);
    if (!disturbs)
        return;

    /* The first command that acts on nodes or links begins the fault. */
    if (self->phase == SURVEY_BEFORE) {
        begin_phase(self, SURVEY_DURING, &monitor->state, event->t_us);
        survey_proof_begin(&self->proof, &monitor->state, self->proof.old);
    } else if (self->phase == SURVEY_DURING && is_repair(self, command)) {
        begin_phase(self, SURVEY_AFTER, &monitor->state, event->t_us);
    }
}

/* Measures one phase of a run that is over, from the marks at its ends. */
static struct survey_detail measure_phase(const struct survey_row *self, enum survey_phase phase,
                                          const struct state *state) {
    const struct writes *writes = &system_state(state)->writes;
    const struct survey_mark *from = &self->mark[phase], *to = from + 1;
    struct write_cost cost = writes_cost(writes, from->t_us, to->t_us);

    /* Only the latest spans of writes are kept.  If the phase began before those, take the
     * difference of the totals that were noted at its ends. */
    if (writes->past.until_us >= from->t_us) {
        cost.paused_us = to->cost.paused_us - from->cost.paused_us;
        cost.two_us = to->cost.two_us - from->cost.two_us;
    }

    /* Two writers can be told apart only if it is known which leader acknowledged a write: from
     * the clients' answers, or because a partition separated the two (a rivalry). */
    bool knows_writers = system_state(state)->has_clients && writes->rivalry_count > 0;
    for (int i = 0; i < writes->span_count; i++)
        knows_writers |= writes->span[i].by_leader;

    return (struct survey_detail){
        .no_writes_us = system_state(state)->has_clients ? cost.paused_us : TIME_NEVER,
        .no_leader_us = to->spent.leaderless_us - from->spent.leaderless_us,
        .two_leaders_us = to->spent.split_us - from->spent.split_us,
        .two_writers_us = knows_writers ? cost.two_us : TIME_NEVER,
    };
}

/* Returns how much of the downtime lies before the fault only because the writes of that time were
 * lost later.  It is 0 if the spans of those writes are no longer kept. */
static int64_t lost_before_us(const struct survey_row *self, const struct writes *writes) {
    const struct survey_mark *fault = &self->mark[SURVEY_DURING];
    if (writes->past.until_us >= fault->t_us)
        return 0;

    return writes_cost(writes, 0, fault->t_us).paused_us - fault->cost.paused_us;
}

/* Adds why a run gave up, and what each of several leaders lacked then. */
static void add_giving_up(const struct monitor *monitor, struct text *out) {
    text_addf(out, "%s", monitor->gave_up);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(system_state(&monitor->state)->writes.read_apart, node))
            continue;

        text_add(out, "; ");
        writes_describe_lack(node, &system_state(&monitor->state)->writes.node[node].lack, out);
    }
}

/* Adds the most important thing that the numbers of a measured row do not show, if there is one.
 * The thresholds are rules of thumb: two claims for longer than polling explains, an outage for
 * half of the time before the fault, more elections than one for the fault and one for its end, and
 * over 5 s of outages beside the longest. */
static void add_remark(const struct survey_row *self, const struct monitor *monitor,
                       struct text *out) {
    const struct survey_mark *end = &self->mark[SURVEY_OVER];
    const int64_t claimed_us = self->summary.claimed_us;
    const int64_t before_us = lost_before_us(self, &system_state(&monitor->state)->writes);
    if (self->gave_up)
        add_giving_up(monitor, out);
    else if (system_state(&monitor->state)->has_clients && !self->read_back)
        text_addf(out, "no client could read the writes back in the %s after the fault",
                  short_seconds(end->t_us - survey_row_origin_us(self)).data);
    else if (monitor->warning[0] != '\0')
        text_add(out, monitor->warning);
    else if (summary_hides_claims(&self->summary) &&
             self->summary.split_brain_us <= 0) /* or not measured */
        text_addf(out, "%s for %s%s", survey_row_rivals(self), short_seconds(claimed_us).data,
                  system_state(&monitor->state)->has_clients
                      ? ", but were not both seen to acknowledge writes"
                      : "");
    else if (self->mark[SURVEY_DURING].cost.paused_us > SURVEY_BEFORE_US / 2)
        text_add(out, "writes took more than half a second even before the fault");
    else if (before_us >= US_PER_S)
        text_addf(out, "the downtime includes %s before the fault, whose writes were lost",
                  short_seconds(before_us).data);
    else if (self->elections > 2 && self->fault->course != COURSE_ROLLING)
        text_addf(out, "a leader was elected %d times", (int)self->elections);
    else if (end->cost.paused_us > end->cost.pause_us + 5 * US_PER_S)
        text_addf(out, "there were several outages, the longest of %s",
                  short_seconds(end->cost.pause_us).data);
}

int64_t survey_calm_us(const struct trace_header *header) {
    return time_max(system_setup(header)->failover_us, SURVEY_CALM_US);
}

bool survey_row_has_settled(struct survey_row *self, const struct monitor *monitor,
                            int64_t now_us) {
    const struct state *state = &monitor->state;
    int64_t again_us = TIME_NEVER;
    if (!system_state(state)->has_clients || !survey_fault_ends(self->fault))
        return false;

    if (self->restless_us == 0 ||
        !recovery_is_ready(state, set_all(state->elect.nodes), now_us, &again_us))
        self->restless_us = now_us;

    /* A client that has never been served says nothing about the fault. */
    int64_t from_us = time_max(self->restless_us, state_availability(state, now_us).since_us);
    for (int i = 0; i < CLIENTS_MAX; i++) {
        const struct client_writes *client = &system_state(state)->writes.client[i];
        if (client->last_us > 0)
            from_us = time_max(from_us, now_us > client->last_us + WRITES_GAP_US + WRITES_LAG_US
                                            ? now_us
                                            : client->unbroken_us);
    }

    return now_us >= from_us + survey_calm_us(&monitor->header);
}

bool survey_row_is_over(const struct survey_row *self) {
    return self->trial.stage == TRIAL_OVER || self->remark[0] != '\0';
}

/* Takes the results of a service's trial. */
static void end_trial(struct survey_row *self, const struct monitor *monitor) {
    const struct service_trial *trial = &self->trial;
    if (trial->stage != TRIAL_OVER) {
        self->status = SURVEY_FAILED;
        if (self->remark[0] == '\0')
            survey_row_fail(self, monitor->gave_up[0] != '\0' ? monitor->gave_up
                                                              : "the run ended too early");
    } else if (trial->is_store_lost && trial->failure != TRIAL_SPLIT_BRAIN) {
        survey_row_fail(self, text_temp("the store did not serve again within %s (--patience)",
                                        short_seconds(trial_stage_us(trial, TRIAL_RECOVERY)).data));
    } else {
        self->status = SURVEY_MEASURED;
        self->remark[0] = '\0'; /* an error while the nodes were stopped changes nothing */
        self->summary = trial->summary;
        self->is_in_doubt = trial->is_in_doubt;
        self->violated = trial->failure != TRIAL_PASSES && !trial->is_in_doubt;
    }
}

void survey_row_end(struct survey_row *self, const struct monitor *monitor, int64_t now_us) {
    const struct state *state = &monitor->state;
    /* The first error of the run is the best remark, and stays. */
    const bool has_error = self->remark[0] != '\0';
    self->took_us = now_us;
    self->is_in_doubt = monitor->is_in_doubt;
    if (survey_row_is_of_service(self)) {
        end_trial(self, monitor);
        return;
    }

    if (self->phase == SURVEY_DURING && !survey_fault_is_repaired(self->fault))
        begin_phase(self, SURVEY_AFTER, state, now_us);
    if (self->phase != SURVEY_AFTER) {
        self->status = SURVEY_FAILED;
        if (!has_error)
            survey_row_fail(self, "the run ended before the fault was over");
        return;
    }

    begin_phase(self, SURVEY_OVER, state, now_us);
    self->status = SURVEY_MEASURED;
    self->has_many_leaders = state->has_many_leaders;
    self->summary = summary_of(state, now_us);
    self->gave_up = monitor->gave_up[0] != '\0';

    /* Our patience is a time limit, too. */
    if (self->gave_up && monitor->verdict.exit == EXIT_HOLDS)
        self->is_in_doubt = self->summary.is_busy[SUMMARY_DOWNTIME];
    self->violated = (monitor->verdict.exit != EXIT_HOLDS || self->gave_up) && !self->is_in_doubt;
    self->read_back = writes_read_back(&system_state(state)->writes);
    self->writes = system_state(state)->writes;
    self->during = measure_phase(self, SURVEY_DURING, state);
    self->after = measure_phase(self, SURVEY_AFTER, state);
    self->leaders = self->mark[SURVEY_OVER].spent.leaders;
    self->ends_with_rivals = self->mark[SURVEY_OVER].spent.are_rivals;

    /* Waiting outside of the measured times can have changed who won, or what was lost. */
    const int64_t fault_us = self->mark[SURVEY_DURING].t_us;
    self->summary.machine_busy |=
        self->is_in_doubt ||
        busy_explains_miss(busy_waited_us(&state->busy, fault_us, now_us), now_us - fault_us);

    if (!has_error) {
        struct text remark = text_in(self->remark, sizeof self->remark);
        add_remark(self, monitor, &remark);
    }
}

void survey_row_fail(struct survey_row *self, const char *why) {
    self->status = SURVEY_FAILED;
    text_copy(self->remark, sizeof self->remark, why);
}

int64_t survey_row_origin_us(const struct survey_row *self) {
    const bool is_repaired = survey_fault_is_repaired(self->fault);
    if (survey_row_is_of_service(self))
        return self->trial.mark[is_repaired ? TRIAL_RECOVERY : TRIAL_FAULT].t_us;
    return self->mark[is_repaired ? SURVEY_AFTER : SURVEY_DURING].t_us;
}

bool survey_row_is_void(const struct survey_row *self) {
    return self->status == SURVEY_MEASURED && !self->violated && !self->is_in_doubt &&
           self->proof.impacts.count[self->fault->proof] == 0;
}

int survey_row_exit(const struct survey *self, const struct survey_row *row) {
    if (survey_is_of_service(self) || row->status != SURVEY_MEASURED)
        return survey_row_verdict(row);
    if (self->strict && row->violated)
        return EXIT_VIOLATED;
    if (self->strict && (row->is_in_doubt || (row->is_asked_for && survey_row_is_void(row))))
        return EXIT_INCONCLUSIVE;

    const bool is_unread = system_setup(&self->header)->has_clients && !row->read_back;
    return is_unread || row->gave_up ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

int survey_row_verdict(const struct survey_row *self) {
    if (self->error_exit != EXIT_HOLDS)
        return self->error_exit;
    if (self->status != SURVEY_MEASURED || self->is_in_doubt)
        return EXIT_INCONCLUSIVE;
    if (self->is_asked_for && survey_row_is_void(self))
        return EXIT_INCONCLUSIVE;
    return self->violated ? EXIT_VIOLATED : EXIT_HOLDS;
}

int survey_verdict(const struct survey *self) {
    int code = EXIT_HOLDS;
    for (int i = 0; i < self->row_count; i++)
        code = exit_code_worse(code, self->row[i].line.exit);
    return code;
}

const struct survey_row *survey_first_failure(const struct survey *self) {
    const struct survey_row *in_doubt = NULL;
    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        if (row->line.failed_runs > 0)
            return row;
        if (in_doubt == NULL && row->line.is_in_doubt)
            in_doubt = row;
    }

    return in_doubt;
}

const char *survey_again(const struct survey *self) {
    const struct survey_row *row = survey_first_failure(self);
    return row != NULL && row->line.again[0] != '\0' ? row->line.again : NULL;
}
