/* Makes the chronicle of a trace.
 *
 * The events of a run are folded into a state, as during the run.  A lead lasts while its node is
 * among the state's availability.leaders.  The four numbers, and the periods of downtime, split
 * brain and failover that they are made of, come from trace/summary.h, so they are those that `run`
 * has printed. */
#include "logs/report/from_trace.h"

#include <stdlib.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/reasons.h"
#include "logs/analyse/ending.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/chronicle.h"
#include "logs/report/periods.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/failovers.h"
#include "trace/header.h"
#include "trace/leaders.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/work.h"
#include "trace/work_stretches.h"

/* A real system is polled for its roles, so a leader may take writes this long before it is seen.
 */
#define POLLED_LAG_US (500 * US_PER_MS)

struct from_trace {
    struct summary_intervals intervals; /* first, so that on_interval() finds the rest */
    struct chronicle *chronicle;
    struct state state;
    struct node_set leaders;   /* those whose lead has not ended */
    size_t lead[NODES_MAX];    /* the index of each one's lead */
    struct node_set shut_down; /* asked to shut down since their last start */
    struct node_set exited;    /* their program has ended by itself since then */
};

/* ---- leads ----------------------------------------------------------------------------------- */

/* Writes how a lead has ended.  `event` has ended it; NULL: time alone has. */
static void describe_end(const struct from_trace *self, uint8_t node, const struct event *event,
                         struct text *out) {
    const bool lease_expired = event == NULL || event->kind == EVENT_LEASE;
    const bool is_own = event != NULL && event->node == node;
    if (self->state.node[node].stop_cause == STOP_FENCE) {
        text_add(out, "was fenced");
    } else if (set_has(self->shut_down, node)) {
        text_add(out, "was shut down");
    } else if (is_own && event->kind == EVENT_EXIT) {
        text_add(out, "exited by itself");
    } else if (self->chronicle->of_service && (event == NULL || event->kind == EVENT_WORK)) {
        text_add(out, "stopped working");
    } else if (lease_expired) {
        text_add(out, "could not renew its lease");
    } else if (event->kind == EVENT_STOP || event->kind == EVENT_START) {
        text_add(out, set_has(self->exited, node) ? "exited by itself" : "was killed");
    } else if (event->kind == EVENT_PAUSE) {
        text_add(out, "was paused");
    } else if (event->kind == EVENT_HANG) {
        text_add(out, "had to wait for its disk");
    } else if (event->why == WHY_RESIGNED) {
        text_add(out, "resigned");
    } else if (subject_info[self->state.subject].is_polled &&
               text_equal(event->role_name, "unknown")) {
        text_add(out, "stopped answering");
    } else {
        /* The built-in election names its reason, and a program may give its own. */
        const char *reason =
            event->why != WHY_NONE ? reason_table[event->why].words : event->explanation;
        text_add(out, "stepped down");
        if (event->kind == EVENT_ROLE && reason[0] != '\0')
            text_addf(out, ": %.100s", reason);
    }
}

/* Adds a lead that begins at t_us. */
static void begin_lead(struct from_trace *self, uint8_t node, int64_t t_us,
                       const struct event *event) {
    struct chronicle *chronicle = self->chronicle;
    const struct lead lead = {
        .node = node,
        .term = self->state.node[node].term,
        .from = span_at(t_us),
        .ready = span_at(t_us),
        .successor = NODE_NONE,
        .resumed = event != NULL && (event->kind == EVENT_RESUME || event->kind == EVENT_STORE),
    };

    if (!list_add(&chronicle->leads, lead)) {
        chronicle->no_memory = true;
        return;
    }

    self->leaders = set_with(self->leaders, node);
    self->lead[node] = chronicle->leads.count - 1;
}

/* Begins and ends leads, so that these are the leaders from t_us on.  `event` has brought the
 * change about; NULL: time alone has. */
static void set_leaders(struct from_trace *self, struct node_set leaders, int64_t t_us,
                        const struct event *event) {
    for (uint8_t node = 0; node < self->chronicle->nodes; node++) {
        if (set_has(leaders, node) == set_has(self->leaders, node))
            continue;

        /* The work of a service is known in hindsight. */
        const bool of_service = self->chronicle->of_service;
        if (set_has(leaders, node)) {
            begin_lead(self, node,
                       of_service ? work_stretches_from_us(&self->state.work, node, t_us) : t_us,
                       event);
            continue;
        }

        struct lead *lead = &self->chronicle->leads.data[self->lead[node]];
        struct text how = text_in(lead->how, sizeof lead->how);
        describe_end(self, node, event, &how);
        lead->ending = ENDING_STOPPED;
        lead->until = span_at(of_service ? work_stretches_until_us(&self->state.work, node) : t_us);
        self->leaders = set_without(self->leaders, node);
    }
}

/* Ends the leads whose leases expire by t_us, which no event tells of. */
static void expire_leases(struct from_trace *self, int64_t t_us) {
    for (int64_t expiry_us = self->state.availability.until_us; expiry_us <= t_us;) {
        const struct availability then = state_availability(&self->state, expiry_us);
        set_leaders(self, then.leaders, expiry_us, NULL);
        expiry_us = then.until_us;
    }
}

/* Records a command that the state has applied, and whether it has partitioned the leader. */
static void note_command(struct from_trace *self, const struct event *event) {
    struct chronicle *chronicle = self->chronicle;
    const struct command *command = &event->command;
    if (!command_disturbs(command->kind))
        return;

    struct injected_fault fault = { .t_us = event->t_us };
    struct text statement = text_local(sizeof fault.statement);
    command_print(command, &statement);
    text_format(fault.statement, sizeof fault.statement, "%s", statement.data);
    chronicle->no_memory |= !list_add(&chronicle->faults, fault);

    if (command->kind == COMMAND_SHUTDOWN)
        self->shut_down = set_or(self->shut_down, command->who);

    const struct failovers *failovers = &self->state.availability.failovers;
    if (!command_info[command->kind].cuts || failovers->struck_us != event->t_us ||
        !set_has(self->leaders, failovers->leader))
        return;

    struct lead *lead = &chronicle->leads.data[self->lead[failovers->leader]];
    lead->partitioned = true;
    lead->since = span_at(event->t_us);
}

/* ---- downtime, split brain and failovers ----------------------------------------------------- */

/* Takes one of the periods behind the four numbers.  name_leaders() finds their nodes in the end,
 * when all leads are known. */
static void on_interval(struct summary_intervals *intervals,
                        const struct summary_interval *interval) {
    struct chronicle *chronicle = ((struct from_trace *)intervals)->chronicle;
    const int64_t length_us = interval->until_us - interval->from_us;
    const struct duration_range length = { length_us, length_us, false };
    const struct vacancy vacancy = { span_at(interval->from_us), length,
                                     .before = interval->old_leader,
                                     .after = interval->new_leader };
    const struct rivalry rivalry = { .from = vacancy.from, .length = length, .both_acted = true };

    if (interval->number == SUMMARY_FAILOVER)
        chronicle->no_memory |= !list_add(&chronicle->failovers, vacancy);
    else if (interval->number == SUMMARY_DOWNTIME)
        chronicle->no_memory |= !list_add(&chronicle->vacancies, vacancy);
    else
        chronicle_add_rivalry(chronicle, &rivalry);
}

/* Returns how many leads have begun by t_us. */
static size_t count_begun(const struct chronicle *chronicle, int64_t t_us) {
    return list_count_before(chronicle->leads.data, chronicle->leads.count, sizeof(struct lead),
                             offsetof(struct lead, from.from_us), t_us + 1);
}

/* Returns the index of the latest lead that lasts at t_us, or that ends just then; if there is
 * none, of the latest that began earlier.  Requires that one has begun by then. */
static size_t lead_at(const struct chronicle *chronicle, int64_t t_us) {
    const size_t begun = count_begun(chronicle, t_us);
    for (size_t i = begun; i-- > 0;) {
        const struct lead *lead = &chronicle->leads.data[i];
        if (lead->ending == ENDING_NONE || lead->until.to_us >= t_us)
            return i;
    }

    return begun - 1;
}

/* Finds the leaders before and after each outage, and those of each split brain. */
static void name_leaders(struct chronicle *chronicle, int64_t lag_us) {
    const struct lead *leads = chronicle->leads.data;
    for (size_t i = 0; i < chronicle->vacancies.count; i++) {
        struct vacancy *vacancy = &chronicle->vacancies.data[i];
        const int64_t until_us = vacancy->from.from_us + vacancy->length.most_us;
        if (count_begun(chronicle, vacancy->from.from_us) > 0) {
            vacancy->lead = lead_at(chronicle, vacancy->from.from_us);
            vacancy->before = leads[vacancy->lead].node;
        }

        /* An outage that lasts until the run ends has no next leader. */
        const bool is_over = until_us < chronicle->covered.to_us;
        if (is_over && count_begun(chronicle, until_us + lag_us) > 0)
            vacancy->after = leads[lead_at(chronicle, until_us + lag_us)].node;
    }

    for (size_t i = 0; i < chronicle->rivalries.count; i++) {
        struct rivalry *rivalry = &chronicle->rivalries.data[i];
        const int64_t from_us = rivalry->from.from_us;
        for (size_t k = count_begun(chronicle, from_us + rivalry->length.most_us - 1); k-- > 0;) {
            if (leads[k].ending == ENDING_NONE || leads[k].until.to_us > from_us)
                rivalry->nodes = set_with(rivalry->nodes, leads[k].node);
        }

        /* Clients can see a leader that the polls miss. */
        if (!leaders_conflict(rivalry->nodes))
            rivalry->nodes = chronicle->summary.split_nodes;
    }
}

/* Finds when a leader was first partitioned or lost its lead, from ready_us on.  The loss of one of
 * many primaries is no such incident. */
static void find_incident(struct chronicle *chronicle, int64_t ready_us) {
    if (chronicle->summary.has_many_leaders)
        return;

    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        if (lead->partitioned)
            chronicle->incident_us = time_min(chronicle->incident_us, lead->since.from_us);
        if (lead->ending != ENDING_NONE && lead->until.from_us >= ready_us)
            chronicle->incident_us = time_min(chronicle->incident_us, lead->until.from_us);
    }
}

/* ---- the trace ------------------------------------------------------------------------------- */

/* Fills in what the header of a run says. */
static void begin_run(struct from_trace *self, const struct trace_header *header) {
    struct chronicle *chronicle = self->chronicle;
    struct text title = text_in(chronicle->title, sizeof chronicle->title);
    if (header->scenario[0] != '\0')
        text_addf(&title, "%s on ", header->scenario);

    chronicle->of_service = subject_info[header->subject].reports_work;
    if (chronicle->of_service && header->programs.system[0] != '\0')
        text_addf(&title, "`%.200s` with %s", header->programs.command, header->programs.system);
    else if (header->programs.system[0] != '\0')
        header_add_system(header, &title);
    else if (subject_info[header->subject].runs_command)
        text_addf(&title, "`%.200s`", header->programs.command);
    else
        text_add(&title, "the built-in election");

    /* Only a simulated run is repeated by its seed. */
    if (header->engine == ENGINE_SIM)
        text_addf(&title, ", seed %llu", (unsigned long long)header->seed);

    text_copy(chronicle->term, sizeof chronicle->term, "term");
    chronicle->nodes = header->elect.nodes;
    for (uint8_t i = 0; i < chronicle->nodes; i++)
        text_copy(chronicle->name[i], sizeof chronicle->name[i], node_name(i));

    self->intervals.put = on_interval;
    state_init(&self->state, header);
}

struct from_trace *from_trace_begin(const struct trace_header *header) {
    struct from_trace *self = calloc(1, sizeof *self);
    struct chronicle *chronicle = chronicle_new();
    if (self == NULL || chronicle == NULL) {
        free(self);
        chronicle_free(chronicle);
        return NULL;
    }

    self->chronicle = chronicle;
    begin_run(self, header);

    return self;
}

/* Returns the nodes whose lead goes on at t_us, which must not be before the last event. */
static struct node_set leaders_at(const struct from_trace *self, int64_t t_us) {
    return self->chronicle->of_service ? work_stretches_open(&self->state.work, t_us)
                                       : self->state.availability.leaders;
}

/* Adds what only the work of a service tells. */
static void describe_work(struct chronicle *chronicle, const struct work *work) {
    struct text measure = text_in(chronicle->measure, sizeof chronicle->measure);
    struct text late_batch = text_in(chronicle->late_batch, sizeof chronicle->late_batch);
    chronicle->has_several_locks = work->lock_count > 1;
    for (size_t i = 0; i < chronicle->vacancies.count && chronicle->has_several_locks; i++)
        chronicle->vacancies.data[i].before = NODE_NONE;

    if (work->lock_count > 0)
        work_describe_measure(work, &measure);
    if (work->worst.number != 0 && chronicle->rivalries.count == 0)
        work_describe_overlap(work, &work->worst, &late_batch);
}

void from_trace_event(struct from_trace *self, const struct event *event) {
    self->chronicle->events++;
    summary_intervals_advance(&self->intervals, &self->state, event->t_us);
    if (self->chronicle->of_service)
        set_leaders(self, leaders_at(self, event->t_us), event->t_us, NULL);
    else
        expire_leases(self, event->t_us);
    state_event(&self->state, event);
    set_leaders(self, leaders_at(self, event->t_us), event->t_us, event);

    if (event->kind == EVENT_COMMAND)
        note_command(self, event);
    if (event->node >= self->chronicle->nodes)
        return;

    if (event->kind == EVENT_ERROR && event->ended)
        self->exited = set_with(self->exited, event->node);
    if (event->kind == EVENT_START) {
        self->exited = set_without(self->exited, event->node);
        self->shut_down = set_without(self->shut_down, event->node);
    }
}

struct chronicle *from_trace_end(struct from_trace *self, bool cut_short) {
    struct chronicle *chronicle = self->chronicle;
    const struct state *state = &self->state;
    chronicle->cut_short = cut_short;

    summary_intervals_end(&self->intervals, state, state->now_us);
    chronicle->summary = summary_of(state, state->now_us);
    chronicle->covered.to_us = state->now_us;
    const bool is_late = subject_info[state->subject].is_polled && !chronicle->of_service;
    name_leaders(chronicle, is_late ? POLLED_LAG_US : 0);
    if (chronicle->of_service)
        describe_work(chronicle, &state->work);
    find_incident(chronicle, state->writes.ready_us);

    free(self);
    if (!chronicle->no_memory)
        return chronicle;

    chronicle_free(chronicle);
    return NULL;
}
