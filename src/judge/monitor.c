/* The monitor of a run.  It numbers and counts each event, passes it on, folds it into the state
 * (updates the state by it) and calls the judges, which check the properties.  The judges
 * collect what is broken in self->found, and the monitor passes each of those on as an
 * EVENT_VIOLATION.
 *
 * Which judges apply depends on the subject, that is, on what is under test: the built-in election,
 * a program, a real system, or a service.
 */
#include "judge/monitor.h"

#include <string.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"
#include "judge/idle_faults.h"
#include "judge/judge_busy.h"
#include "judge/judge_common.h"
#include "judge/judge_liveness.h"
#include "judge/judge_programs.h"
#include "judge/judge_safety.h"
#include "judge/judge_stability.h"
#include "judge/judge_work.h"
#include "judge/unjudged.h"
#include "judge/violations.h"
#include "trace/action.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/writes.h"

/* ---- the judges of the built-in election ---- */

/* These events only comment on the run: they break nothing, but they show that time has passed. */
static bool is_comment(const struct event *event) {
    return event->kind == EVENT_EXPECT || event->kind == EVENT_VIOLATION;
}

/* Checks the deadlines of the built-in election up to now_us.  Up to idle_until_us, none of the
 * liveness judge's deadlines can have passed. */
static void election_time(struct monitor *self, int64_t now_us) {
    if (self->liveness.judged && violations_is_overdue(&self->found, self->liveness.idle_until_us))
        judge_liveness_time(self);
    judge_common_time(self, now_us);
}

/* Judges an event of the built-in election and folds it into the state. */
static void election_event(struct monitor *self, const struct event *event) {
    if (is_comment(event)) {
        state_event(&self->state, event);
        return;
    }

    judge_safety_event(&self->safety, event, &self->found);
    judge_common_before(self, event);

    state_event(&self->state, event);

    /* Most events are messages.  While the liveness judge is idle, they cannot concern it. */
    const bool message =
        event->kind == EVENT_SEND || event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    const bool idle = message && event->t_us < self->liveness.idle_until_us;
    if (self->liveness.judged && !idle)
        judge_liveness_event(self, event);

    judge_common_event(self, event);
}

/* Returns the deadline of L1 (recovery) if its time had begun by asked_us, so that a run that
 * was to end then can wait for it.  Otherwise returns TIME_PAST. */
static int64_t election_open_us(const struct monitor *self, int64_t asked_us) {
    const struct judge_liveness *liveness = &self->liveness;
    const bool was_running = liveness->deadline_us != TIME_NEVER &&
                             liveness->deadline_us - liveness->bound_us <= asked_us;
    return was_running ? liveness->deadline_us : TIME_PAST;
}

/* Lists the properties of the built-in election that could not be judged by now_us.  Those of
 * liveness need a quorum and sound timers.  L1 (recovery) is also unjudged if nobody leads and
 * the faults that last have set it no deadline. */
static struct unjudged election_unjudged(const struct monitor *self, int64_t now_us) {
    const struct state *state = &self->state;
    const struct judge_liveness *liveness = &self->liveness;

    /* An agreed leader has met its deadline, and a violation has missed one. */
    const bool had_deadline = liveness->deadline_us != TIME_NEVER ||
                              liveness->agreed != NODE_NONE || state->broken[PROPERTY_L1] > 0;

    struct unjudged out = { { UNJUDGED_NOT } };
    if (!liveness->judged) {
        out.why[PROPERTY_L1] =
            state->elect.policy == QUORUM_NONE ? UNJUDGED_QUORUM : UNJUDGED_TIMERS;
        out.why[PROPERTY_L3] = out.why[PROPERTY_L1];
        out.why[PROPERTY_L2] = out.why[PROPERTY_L3];
    } else if (!had_deadline && set_is_empty(state_availability(state, now_us).leaders)) {
        out.why[PROPERTY_L1] = UNJUDGED_FAULTS;
    }

    return out;
}

/* ---- the judges of programs and real systems ---- */

/* Checks the deadlines of programs or of a real system up to now_us. */
static void programs_time(struct monitor *self, int64_t now_us) {
    judge_programs_time(self, now_us);
    if (subject_info[self->state.subject].reports_work)
        judge_work_check(self, now_us);
    judge_common_time(self, now_us);
}

/* Judges an event of programs or of a real system and folds it into the state. */
static void programs_event(struct monitor *self, const struct event *event) {
    if (!is_comment(event))
        judge_common_before(self, event);

    state_event(&self->state, event);
    if (event->kind == EVENT_EXPECT && !event->met)
        judge_programs_note_failure(self, event->t_us);
    if (is_comment(event))
        return;

    judge_programs_event(self, event);
    if (subject_info[self->state.subject].reports_work)
        judge_work_check(self, event->t_us);
    judge_stability_event(self, event);
    judge_common_event(self, event);
}

/* Returns the index of a program's message type in the verdict, or type_count if it is not
 * there. */
static int find_type(const struct trace_verdict *verdict, const char *word) {
    int i = 0;
    while (i < verdict->type_count && !text_equal(verdict->type[i].word, word))
        i++;
    return i;
}

/* If nobody was ever elected but a node has reported a role like "master", explains that only
 * "leader" counts.  Returns whether it wrote a hint. */
static bool hint_at_misnamed_role(const struct monitor *self, struct text *out) {
    if (self->state.elections > 0 || self->programs.misnamed[0] == '\0')
        return false;
    text_addf(out, "a node's role is \"%s\": only the role \"leader\" counts as leading",
              self->programs.misnamed);
    return true;
}

/* If a leader was missed among nodes that may have no vote, tells how to say who votes.  Returns
 * whether it wrote a hint. */
static bool hint_at_voters(const struct monitor *self, struct text *out) {
    const struct node_set idle = set_minus(self->programs.bystanders, self->programs.contenders);
    if (set_is_empty(idle))
        return false;

    text_addf(out,
              "%s never ran for leader; if not every node votes, say which do: --voters NODES, or "
              "the role \"learner\"",
              short_names(idle).data);
    return true;
}

/* If two leaders were cut off from each other in an election without a quorum, says that this is
 * to be expected.  Returns whether it wrote a hint. */
static bool hint_at_overlap(const struct monitor *self, struct text *out) {
    if (!self->programs.overlapped_apart || !self->programs.elects_without_majority)
        return false;

    text_add(out, "an election without a quorum has two leaders while they cannot reach each "
                  "other; --overlap DUR allows that for so long");
    return true;
}

/* Names a failure to recover while some links were cut, and what is usually done against it
 * (Ongaro's thesis, sections 6.2 and 9.6).  Returns whether it wrote a hint. */
static bool hint_at_partition(const struct monitor *self, struct text *out) {
    if (self->programs.stuck == STUCK_ONE_WAY)
        text_add(out, "no progress under a one-way partition: see check-quorum");
    if (self->programs.stuck == STUCK_PARTIAL)
        text_add(out, "no progress under a partial partition: see check-quorum and pre-vote");
    return self->programs.stuck != STUCK_NOT;
}

/* Explains why no program seems to lead, and returns whether it wrote a hint.  A program shows
 * that it leads by reporting its role, or by sending the type of message that --leader-sends
 * names.  If that never happened, the hint lists the types that were sent. */
static bool program_hint(const struct monitor *self, struct text *out) {
    enum { TYPES_SHOWN = 4 };
    if (hint_at_misnamed_role(self, out) ||
        (self->state.elections > 0 && hint_at_partition(self, out)) || hint_at_voters(self, out) ||
        hint_at_overlap(self, out))
        return true;

    const struct trace_verdict *verdict = &self->verdict;
    const char *type = self->header.programs.leader_sends;
    const bool given = type[0] != '\0';

    /* The way of showing a leader works if that type was sent, or, without the option, if some
     * node has told of its state.  Without any message there are no types to suggest. */
    const bool works =
        given ? find_type(verdict, type) < verdict->type_count : self->programs.reports;
    if (works || verdict->type_count == 0)
        return false;

    if (given)
        text_addf(out, "nobody sends `%s`, but ", type);
    else
        text_add(out, "no node reports its role; a Maelstrom node needs --leader-sends ");

    for (int i = 0; i < verdict->type_count && i <= TYPES_SHOWN; i++) {
        text_addf(out, "%s%s", i > 0 ? ", " : "", i < TYPES_SHOWN ? verdict->type[i].word : "...");
    }

    if (given)
        text_add(out, ": is --leader-sends right?");
    return true;
}

/* Explains why no member of a real system seems to lead: a role is misnamed, or else see the
 * run's last warning.  Returns whether it wrote a hint. */
static bool system_hint(const struct monitor *self, struct text *out) {
    if (hint_at_misnamed_role(self, out) || (self->warning[0] == '\0' && hint_at_voters(self, out)))
        return true;
    text_addf(out, "%s", self->warning);
    return self->warning[0] != '\0';
}

/* ---- who judges which subject ---- */

static const struct judges {
    /* Folds the event into the state, and adds what it breaks to self->found. */
    void (*event)(struct monitor *self, const struct event *event);
    /* Adds the deadlines that have been missed by now_us to self->found. */
    void (*time)(struct monitor *self, int64_t now_us);
    /* Their part of monitor_open_us(), monitor_unjudged() and monitor_hint().  A subject without
     * hints has NULL. */
    int64_t (*open_us)(const struct monitor *self, int64_t asked_us);
    struct unjudged (*unjudged)(const struct monitor *self, int64_t now_us);
    bool (*hint)(const struct monitor *self, struct text *out);
} judges_of[] = {
    [SUBJECT_BUILTIN] = { election_event, election_time, election_open_us, election_unjudged,
                          NULL },
    [SUBJECT_PROGRAM] = { programs_event, programs_time, judge_programs_open_us,
                          judge_programs_unjudged, program_hint },
    [SUBJECT_SYSTEM] = { programs_event, programs_time, judge_programs_open_us,
                         judge_programs_unjudged, system_hint },
    [SUBJECT_SERVICE] = { programs_event, programs_time, judge_programs_open_us,
                          judge_programs_unjudged, system_hint },
};
SUBJECT_TABLE_CHECK(judges_of);

/* ---- events ---- */

/* Receives an event from an engine through the monitor's sink. */
static void put(struct event_sink *sink, const struct event *event) {
    monitor_event((struct monitor *)sink, event);
}
_Static_assert(offsetof(struct monitor, sink) == 0, "put() finds the monitor from its sink");

void monitor_init(struct monitor *self, const struct trace_header *header, struct event_sink *to) {
    /* The large arrays are not cleared: sweep does this for every seed.  Only the fields before
     * `state` are, and the channel's counters before its array `flying`.  The other parts are
     * set below or before they are used. */
    memset(self, 0, offsetof(struct monitor, state));
    memset(&self->channel, 0, offsetof(struct judge_channel, flying));
    self->sink.put = put;
    self->to = to;

    self->judged = UINT32_MAX;
    self->header = *header;
    self->reported_outage_us = TIME_PAST;
    /* The number of acknowledged writes that a real system may lose without a violation. */
    self->may_lose = (uint64_t)header->programs.max_lost;
    state_init(&self->state, header);
    judge_safety_init(&self->safety, header);
    judge_liveness_init(self);
    judge_programs_init(self);
    judge_stability_init(self);
}

bool monitor_fails(const struct monitor *self, const struct event *violation) {
    const bool depends_on_load = property_is_liveness((enum property)violation->property) &&
                                 self->header.engine == ENGINE_THREADS &&
                                 subject_info[self->state.subject].has_known_rules;
    return !violation->expected && (!depends_on_load || self->strict_liveness);
}

/* Returns how much a failed expectation or a violation says about a run.  A program that has failed
 * explains whatever follows.  Lost writes are the worst that can happen, and a violation of safety
 * weighs more than something that came late. */
static int main_failure_rank(const struct event *event) {
    if (event->kind != EVENT_VIOLATION)
        return 1;
    if (event->property == PROPERTY_N1)
        return 4;
    if (event->property == PROPERTY_W1)
        return 3;

    const bool is_late =
        event->property == PROPERTY_O1 || property_is_liveness((enum property)event->property);
    return is_late ? 1 : 2;
}

/* Sets the exit code of a run in which something has failed, and its main failure.  If a busy
 * machine can explain all failures the run is inconclusive, unless a signal has ended it. */
static void weigh_failures(struct monitor *self) {
    struct trace_verdict *verdict = &self->verdict;
    self->is_in_doubt = !judge_busy_main_failure(self, &self->main_failure);
    if (!self->is_in_doubt)
        verdict->exit = EXIT_VIOLATED;
    else if (verdict->exit == EXIT_HOLDS || verdict->exit == EXIT_VIOLATED)
        verdict->exit = EXIT_INCONCLUSIVE;
}

/* Fails the run for this event. */
static void fail(struct monitor *self, const struct event *event) {
    const bool is_violation = event->kind == EVENT_VIOLATION;
    const struct main_failure failure = {
        .rank = main_failure_rank(event),
        .is_violation = is_violation,
        .property = event->property,
        .line = is_violation ? 0 : event->scenario_line,
        .node = self->has_error ? self->error_node : NODE_NONE,
        .has_ended = self->error_ended,
    };

    judge_busy_fail(self, event, &failure);
    weigh_failures(self);
}

/* Adds an event to the verdict: messages by type, expectations and violations.  A failed
 * expectation or a violation sets the exit status.  It also keeps the last warning. */
static void count(struct monitor *self, const struct event *event) {
    struct trace_verdict *verdict = &self->verdict;
    verdict->events++;
    if (self->header.counts_impacts)
        idle_faults_event(&self->idle_faults, &self->state, event);

    /* A message of the built-in election has a kind; a program's has a word of its own instead. */
    if (event->kind == EVENT_SEND && event->message_type[0] == '\0') {
        verdict->messages[event->message]++;
    } else if (event->kind == EVENT_SEND) {
        int i = find_type(verdict, event->message_type);
        if (i == TYPES_MAX)
            i--; /* the last entry counts all further types */
        if (i == verdict->type_count) {
            text_copy(verdict->type[i].word, EVENT_WORD_BYTES,
                      i + 1 < TYPES_MAX ? event->message_type : "...");
            verdict->type_count++;
        }

        verdict->type[i].count++;
    } else if (event->kind == EVENT_EXPECT && event->met) {
        verdict->expectations_met++;
    } else if (event->kind == EVENT_EXPECT) {
        verdict->expectations_failed++;
        verdict->commands_failed += !text_starts(event->statement, "expect");
        fail(self, event);
    } else if (event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_WARNING)) {
        struct text warning = text_in(self->warning, sizeof self->warning);
        command_describe(&event->command, &warning);
    } else if (action_went_wrong(event) && writes_ready(&self->state.writes)) {
        struct text warning = text_in(self->warning, sizeof self->warning);
        text_add(&warning, note_info[NOTE_WARNING].label);
        action_describe_event(event, &warning);
    } else if (event->kind == EVENT_COMMAND && command_is_note(&event->command, NOTE_GAVE_UP)) {
        text_copy(self->gave_up, sizeof self->gave_up, event->command.note);
        self->gave_up_us = event->t_us;
    } else if (event->kind == EVENT_VIOLATION && monitor_fails(self, event)) {
        verdict->violations++;
        fail(self, event);
    } else if (event->kind == EVENT_VIOLATION) {
        self->has_expected_violation |= event->expected;
    } else if (event->kind == EVENT_ERROR) {
        self->has_error = true;
        self->error_node = event->node;
        self->error_us = event->t_us;
        self->error_ended = event->ended;
    }
}

/* Gives the event the next sequence number, counts it and hands it to the receiver.  The number
 * goes into a copy, which is saved if the receiver does not need it (`unnumbered`). */
static void pass_on(struct monitor *self, const struct event *event) {
    struct event numbered;
    self->seq++;
    count(self, event);
    if (!self->unnumbered) {
        numbered = *event;
        numbered.seq = self->seq;
        event = &numbered;
    }

    if (self->to != NULL)
        self->to->put(self->to, event);
}

/* Makes an EVENT_VIOLATION, passes it on and folds it into the state.  `cause` is the sequence
 * number of the event that broke the property.  The violation is marked as expected if it is
 * `excused` or the scenario asks for it.  Time never falls in a trace, so one that is known only in
 * hindsight has the time of the last event, and says when it began. */
static void pass_violation(struct monitor *self, const struct violation *violation, uint64_t cause,
                           bool excused) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_VIOLATION;
    event.node = NODE_NONE;
    event.t_us = time_max(violation->t_us, self->state.now_us);
    event.began_us = violation->t_us < event.t_us ? violation->t_us : 0;
    event.property = (uint8_t)violation->property;
    event.expected = excused || (self->expected >> violation->property & 1u) != 0;
    event.cause_seq = violation->is_by_time ? 0 : (uint32_t)cause;
    memcpy(event.detail, violation->detail, sizeof event.detail);
    pass_on(self, &event);
    state_event(&self->state, &event);
}

/* Passes on the violations in self->found, except those of properties that are not judged in
 * this run.  What is only ever found on request, as O1 (outage limit) is, always applies.  may_end
 * says that the cause is the exit of a program that is allowed to exit, which excuses N1
 * (program). */
static void pass_found(struct monitor *self, bool may_end) {
    const uint64_t cause = self->seq;
    for (int i = 0; i < self->found.count; i++) {
        const struct violation *found = &self->found.v[i];
        const bool applies =
            property_is_on_request(found->property) ||
            property_applies(found->property, self->state.subject, self->state.elect.policy);
        if (!applies || (self->judged >> found->property & 1u) == 0)
            continue;

        pass_violation(self, found, cause, may_end && found->property == PROPERTY_N1);
    }
}

/* Folds the event into the state, and leaves what it breaks in self->found. */
static void judge(struct monitor *self, const struct event *event) {
    self->found.count = 0;
    self->found.t_us = event->t_us;
    judges_of[self->state.subject].event(self, event);
    self->verdict.elections = self->state.elections;
    if (self->header.engine == ENGINE_THREADS && judge_busy_event(self, event))
        weigh_failures(self);
}

/* Leaves the deadlines that were missed by now_us in self->found. */
static void judge_time(struct monitor *self, int64_t now_us) {
    const struct judges *judges = &judges_of[self->state.subject];
    self->found.count = 0;
    self->found.t_us = now_us;
    self->found.due_us = TIME_NEVER;
    judges->time(self, now_us);
}

void monitor_event(struct monitor *self, const struct event *event) {
    judge_time(self, event->t_us);
    if (self->found.count > 0)
        pass_found(self, false);

    pass_on(self, event);
    judge(self, event);
    if (self->found.count == 0)
        return;

    pass_found(self,
               event->kind == EVENT_ERROR && event->ended && set_has(self->may_end, event->node));
}

int64_t monitor_time(struct monitor *self, int64_t now_us) {
    judge_time(self, now_us);
    pass_found(self, false);
    return self->found.due_us;
}

void monitor_violation(struct monitor *self, const struct violation *violation) {
    pass_violation(self, violation, self->seq, false);
}

void monitor_replay(struct monitor *self, const struct event *event) {
    self->seq = event->seq;
    count(self, event);
    judge_time(self, event->t_us);
    judge(self, event);
}

/* ---- at the end of a run ---- */

int64_t monitor_open_us(const struct monitor *self, int64_t asked_us) {
    int64_t open_us = judges_of[self->state.subject].open_us(self, asked_us);
    if (subject_info[self->state.subject].reports_work)
        open_us = time_max(open_us, judge_work_open_us(self, asked_us));
    /* The common judge may wait for an outage to be decided, or for writes to be read back. */
    return time_max(open_us, judge_common_open_us(self, asked_us));
}

bool monitor_hint(const struct monitor *self, struct text *out) {
    const struct judges *judges = &judges_of[self->state.subject];
    return judges->hint != NULL && judges->hint(self, out);
}

struct unjudged monitor_unjudged(const struct monitor *self, int64_t now_us) {
    return judges_of[self->state.subject].unjudged(self, now_us);
}
