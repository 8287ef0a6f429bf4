/* Replays a counterexample as events through the monitor that checks all other traces.  The monitor
 * confirms the violation and describes it. */
#include "harness/program_model/counterexample.h"

#include <stdio.h>
#include <stdlib.h>

#include "harness/program_model/model_check.h"
#include "harness/program_model/program_check.h"
#include "harness/program_model/program_replay.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search_election.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/checker/monitor.h"
#include "core/network/make_event.h"
#include "core/describe/event_text.h"
#include "core/describe/explanation.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/io/version.h"
#include "runtime/session/history.h"
#include "runtime/session/trace_file.h"
#include "runtime/session/explanation_search.h"
#include "runtime/threads/memory.h"

/* Time unit for displaying the built-in election: a tick is 10 ms, or 12 ms with clock drift, so
 * that local times are round numbers too. */
enum { DISPLAY_UNIT_US = 10000, DISPLAY_UNIT_DRIFT_US = 2400, LINE_BYTES = 1024 };

/* Events pass through the monitor, which checks only the violated property, into `checked_sink`. */
struct path_writer {
    struct event_sink checked_sink; /* must be first: on_checked_event() casts it */
    struct model_check *check;
    struct text steps;
    struct monitor monitor;
    struct trace_file trace;
    bool has_violation;

    struct explore_path path;     /* built-in election: rescaled to readable times */
    struct history history;       /* built-in election: for explanations */
    struct history_cursor cursor; /* position in `history` */
    int step, lines;              /* programs: the current step and its line count */
    int64_t step_us;
    uint32_t move; /* index in the path of the current step */
};

/* Describes an event of the built-in election, or appends nothing if the event needs no line of its
 * own.  is_last marks the last event of a step. */
static void describe_event(const struct event *event, const struct cluster_config *cluster,
                           bool is_last, struct text *out) {
    const bool is_heartbeat = event->message == MESSAGE_HEARTBEAT;
    switch (event->kind) {
    /* Faults are in the step's heading, and the violation is the reason of the verdict. */
    case EVENT_COMMAND:
    case EVENT_VIOLATION:
    case EVENT_LEADER_WRITE:
        return;
    case EVENT_DELIVER: /* later events describe the effect, if there is one */
        if (!is_last || !event->direct || !is_heartbeat || event->origin == event->to)
            return;
        text_appendf(out, "%s does not reply", node_name(event->node));
        return;
    /* A vote has its own event, so report only a rejection or a better candidate. */
    case EVENT_SEND:
        if (event->duplicate_of == 0 &&
            (event->reason == REASON_HIGHER_PRIORITY || event->reason == REASON_VOTE_EXPIRING ||
             reason_rejects_vote(event->reason)))
            event_describe_reply(event, out);
        return;
    case EVENT_WRITE:
        if (event->accepted)
            return;
        break;
    case EVENT_DROP:
        /* A lost message is already in the heading of its step. */
        if (event->message == MESSAGE_ACKNOWLEDGEMENT || event->drop_reason == DROP_LOSS)
            return;
        break;
    default:
        break;
    }

    event_describe(event, cluster, out);
}

/* Returns true if a "because ..." line is printed below an event.  Other events are
 * self-explanatory, unless a rule disabled with --break affected them. */
static bool needs_reason(const struct event *event, const struct explanation *explanation) {
    for (int i = 0; i < explanation->count; i++) {
        if (explanation->line[i].kind == EXPLANATION_BROKEN)
            return true;
    }

    const enum event_kind kind = event->kind;
    return kind == EVENT_PRE_VOTE || kind == EVENT_VOTE || kind == EVENT_LEASE ||
           kind == EVENT_SEND || kind == EVENT_DELIVER || kind == EVENT_SKIP ||
           (kind == EVENT_ROLE && event->role == ROLE_CANDIDATE);
}

/* Prints a step of the built-in election and its events, which begin at index `first` of the
 * history.  For example:
 *
 *     13     30 ms  A > C heartbeat of B, term 1 arrives
 *           C votes for B in term 1 (valid for 50 ms)
 *             because C is bound by no earlier vote
 */
static void print_step(struct path_writer *self, const struct explore_step *step, size_t first) {
    struct explanation explanation;
    const struct history *history = &self->history;
    text_appendf(&self->steps, "%4d  %8s  %s\n", step->number, short_time(step->now_us).data,
                 step->heading);

    for (size_t i = first; i < history->count; i++) {
        struct event event;
        struct text line = text_local(LINE_BYTES), reason = text_local(LINE_BYTES);
        describe_event(history_get(history, i, &event), &self->check->header.cluster,
                       i + 1 == history->count, &line);
        if (line.length == 0)
            continue;

        text_appendf(&self->steps, "          %s\n", line.data);
        if (step->number == 0)
            continue;

        explanation_from_history(history, &self->cursor, i, &explanation);
        if (!needs_reason(&event, &explanation))
            continue;

        explanation_append_short(&explanation, &reason);
        if (reason.length > 0)
            text_appendf(&self->steps, "            because %s\n", reason.data);
    }

    if (step->number == self->path.loop_start)
        text_append(&self->steps, "----- what follows can repeat forever -----\n");
}

/* Callback for each replayed step of the built-in election: passes its events to the monitor and
 * prints it.  In a liveness counterexample, adds a note where the faults end. */
static void on_election_step(void *context, const struct explore_step *step) {
    struct path_writer *self = context;
    struct explore_path *path = &self->path;
    const size_t first = self->history.count;
    for (int i = 0; i < step->event_count; i++)
        monitor_handle_event(&self->monitor, &step->event[i]);
    /* Steps beyond the path's length only repeat its loop. */
    if (step->number <= path->length)
        print_step(self, step, first);

    path->violation.t_us = step->now_us;
    if (!step->ends_faults || !property_is_liveness(path->violation.property))
        return;

    /* A livelock has no single point of violation, so playback opens at this note. */
    struct command note = { .kind = COMMAND_NOTE, .from = NODE_NONE, .to = NODE_NONE };
    struct event event;
    if (path->loop_start >= 0) {
        text_format(note.note, sizeof note.note,
                    "from here on the next %d steps can repeat forever",
                    path->length - path->loop_start);
    } else {
        text_format(note.note, sizeof note.note, "from here on no further fault%s",
                    path->has_unbounded_terms ? ", but terms keep increasing" : "");
    }

    make_event_command(&event, step->now_us, &note);
    monitor_handle_event(&self->monitor, &event);
}

static enum err replay_election(struct path_writer *self, FILE *trace, struct err_info *info) {
    struct explore_path *path = &self->path;
    struct trace_header *header = &self->check->header;
    *path = self->check->election.path;
    (void)explore_configure(&path->config,
                            path->config.has_drift ? DISPLAY_UNIT_DRIFT_US : DISPLAY_UNIT_US);

    *header = (struct trace_header){ .subject = header->subject,
                                     .engine = ENGINE_CHECK,
                                     .cluster = path->config.cluster };
    text_copy(header->tool_version, sizeof header->tool_version, program_version);
    for (uint8_t i = 0; i < header->cluster.node_count; i++)
        header->ring[i] = i;

    /* A hop within one tick takes zero time in the model, but not in a trace. */
    if (header->cluster.timers.hop_us == 0)
        header->cluster.timers.hop_us = 1;
    history_open(&self->history, header);

    /* A liveness violation shows only in the state graph.  The trace checkers must confirm all
     * others. */
    const bool liveness = property_is_liveness(path->violation.property);
    monitor_init(&self->monitor, header, &self->checked_sink);
    self->monitor.checked_properties = liveness ? 0 : UINT32_C(1) << path->violation.property;
    trace_file_begin(&self->trace, header, trace);
    explore_replay(path, on_election_step, self);

    const bool verified = self->has_violation || liveness;
    /* Add the violation that the events alone do not show. */
    if (!self->has_violation)
        monitor_add_violation(&self->monitor, &path->violation);
    trace_file_end(&self->trace, &self->monitor.verdict);
    history_close(&self->history);
    if (path->has_unbounded_terms)
        text_append(&self->steps,
                    "----- and so on, until the terms exceed the bound of the search -----\n");
    if (verified)
        return ERR_NONE;

    return err_describe(
        info, ERR_TRACE,
        "the trace does not show this violation, which is a bug in the model checker");
}

/* Prints an event of a counterexample for programs.  The first line of a step has its number and
 * the action; further lines show the effects. */
static void print_program_event(struct path_writer *self, const struct event *event) {
    const enum event_kind kind = event->kind;
    if (kind == EVENT_VIOLATION)
        return;

    /* In timed mode, several steps may have the same time. */
    const uint32_t move = self->check->program.replay_step;
    if (event->t_us > self->step_us || move != self->move) {
        self->move = move;
        self->step_us = event->t_us;
        self->step++;
        self->lines = 0;
    }

    /* A start is covered by its command or by the heading of step 0.  Leases are irrelevant in
     * untimed mode, and an unlimited lease adds nothing to the role. */
    if (kind == EVENT_START)
        return;
    if (kind == EVENT_LEASE &&
        (!self->check->program.method.is_timed || event->lease_until_us == TIME_NEVER))
        return;
    if (kind == EVENT_STOP && self->lines <= 1)
        return; /* covered by the previous line */
    /* All nodes start as followers. */
    if (kind == EVENT_ROLE && self->step == 0 && event->role == ROLE_FOLLOWER)
        return;

    struct text line = text_local(LINE_BYTES);
    if (kind == EVENT_COMMAND)
        text_append(&line, "--- ");
    event_describe(event, &self->monitor.header.cluster, &line);
    if (kind == EVENT_SEND)
        event_append_body(event, &line);
    if (kind == EVENT_DROP && self->check->program.is_dropping_repeat)
        text_append(&line, ", because a link never holds the same message twice in a row");
    if (self->lines++ > 0)
        text_appendf(&self->steps, "          %s\n", line.data);
    else
        text_appendf(&self->steps, "%4d  %8s  %s\n", self->step, short_time(event->t_us).data,
                     line.data);
}

static void replay_programs(struct path_writer *self, FILE *trace) {
    struct program_check *check = &self->check->program;
    text_appendf(&self->steps, "   0  %8s  all nodes start\n", short_time(0).data);
    self->lines = 1;

    monitor_init(&self->monitor, &check->header, &self->checked_sink);
    self->monitor.checked_properties = UINT32_C(1) << check->violated_property;
    trace_file_begin(&self->trace, &check->header, trace);
    program_replay(check, &self->monitor.sink);

    /* Advance time past any pending checker deadline, for example when two nodes have just begun to
     * lead.  TIME_DISTANT_PAST means that there is none. */
    const int64_t pending_us = monitor_pending_until_us(&self->monitor, self->monitor.state.now_us);
    if (pending_us != TIME_DISTANT_PAST)
        monitor_check_deadlines(&self->monitor, pending_us + 1);
    trace_file_end(&self->trace, &self->monitor.verdict);
}

static void on_checked_event(struct event_sink *sink, const struct event *event) {
    struct path_writer *self = (struct path_writer *)sink;
    trace_file_write_event(&self->trace, event);
    if (model_check_has_programs(self->check))
        print_program_event(self, event);
    else
        history_add(&self->history, event);
    if (event->kind != EVENT_VIOLATION)
        return;

    self->check->violation = *event;
    self->has_violation = true;
    self->monitor.checked_properties = 0; /* report only the first violation */
}

enum err counterexample_replay(struct model_check *check, struct err_info *info) {
    static const char truncation_note[] = "\nthe remaining steps are in the trace\n";
    struct path_writer *self = xcalloc(1, sizeof *self);

    self->checked_sink.put = on_checked_event;
    self->check = check;
    self->steps = text_init(check->steps_text, sizeof check->steps_text - sizeof truncation_note);

    FILE *trace = check->trace_path != NULL ? fopen(check->trace_path, "we") : NULL;
    enum err err = ERR_NONE;
    if (model_check_has_programs(check))
        replay_programs(self, trace);
    else
        err = replay_election(self, trace, info);
    check->has_trace = trace != NULL && fclose(trace) == 0 && self->trace.write_errno == 0;
    if (self->steps.truncated)
        text_copy(check->steps_text + self->steps.length, sizeof truncation_note, truncation_note);

    free(self);
    return err;
}
