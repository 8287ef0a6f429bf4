/* Explains the cause of the latest failover, and why the new leader won. */
#include "core/describe/explanation_failover.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "core/describe/incident_text.h"
#include "core/describe/view.h"
#include "core/describe/compact.h"
#include "core/trace/failovers.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* Returns the index of the last election before step `end`, or -1. */
static int find_election(const struct incident *incident, int end) {
    int at = end - 1;
    while (at >= 0 && incident->steps[at].kind != INCIDENT_LEAD)
        at--;
    return at;
}

/* Returns the main fault between the preceding election and step `end`, or NULL. */
static const struct incident_step *find_fault(const struct incident *incident, int end) {
    const int from = find_election(incident, end) + 1;
    const struct incident_step *steps = incident->steps + from;
    const int at = incident_main_fault(steps, end - from);
    return at >= 0 && steps[at].kind != INCIDENT_START ? &steps[at] : NULL;
}

void last_election_update(struct last_election *self, const struct incident *incident,
                          const struct state *before) {
    const int at = find_election(incident, incident->count);
    if (at < 0 || incident->steps[at].last_event != before->event_count)
        return;

    const struct incident_step *lead = &incident->steps[at], *fault = find_fault(incident, at);
    if (fault == NULL && lead->competing_leader != NODE_NONE)
        return; /* such as an old leader that restarts in its former role */

    *self = (struct last_election){
        .has_happened = true,
        .has_fault = fault != NULL,
        .won_us = lead->t_us,
        .winner = lead->node,
        .predecessor = self->has_happened ? self->winner : NODE_NONE,
        .eligible = set_intersect(state_component(before, lead->node), state_running(before)),
    };
    if (fault == NULL)
        return;

    self->fault = *fault;
    if (fault->kind == INCIDENT_RESIGN)
        self->eligible = set_with(set_minus(self->eligible, fault->nodes), lead->node);
    for (const struct incident_step *step = fault; step < lead; step++)
        self->votes_expired |=
            step->kind == INCIDENT_VOTE_EXPIRED && step->node == self->predecessor;
}

static void describe_fault(const struct incident_step *fault, struct text *out) {
    static const char *const past_tense[INCIDENT_CUSTOM] = {
        [INCIDENT_KILL] = "@ {was|were} killed",
        [INCIDENT_CRASH] = "@ crashed",
        [INCIDENT_ASKED_TO_SHUT_DOWN] = "@ {was|were} asked to shut down",
        [INCIDENT_PAUSE] = "@ {was|were} paused",
        [INCIDENT_RESIGN] = "@ resigned",
        [INCIDENT_ASKED_TO_RESIGN] = "@ {was|were} asked to resign",
        [INCIDENT_UNPLUG] = "@ {was|were} unplugged",
    };

    text_appendf(out, "At %s, ", compact_timestamp(fault->t_us).data);
    if (fault->kind == INCIDENT_PARTITION) {
        text_append(out, "the network was partitioned into ");
        for (int i = 0; i < NODES_MAX && !set_is_empty(fault->side[i]); i++)
            text_appendf(out, "%s%s", i > 0 ? " | " : "", short_letters(fault->side[i]).data);
    } else if (fault->kind < INCIDENT_CUSTOM && past_tense[fault->kind] != NULL) {
        sentence_expand(&(struct sentence){ fault, { DETAIL_BASIC, BY_NAME }, out },
                        past_tense[fault->kind]);
    } else {
        text_append(out, "there was a fault: ");
        incident_step_describe(fault, INCIDENT_FULL, out);
    }
    text_append_char(out, '.');
}

/* Appends why the winner won, by the rules of the built-in election. */
static void describe_win(const struct last_election *election, struct text *out) {
    const uint8_t first = set_first(election->eligible);
    if (election->votes_expired)
        text_appendf(out, "The votes for %s expired. ", node_name(election->predecessor));

    text_appendf(out, "%s won because ", node_name(election->winner));
    if (set_count(election->eligible) <= 1)
        text_append(out, "it had no competitor.");
    else if (first == election->winner)
        text_appendf(out, "its name comes first among %s.", short_names(election->eligible).data);
    else
        text_appendf(out, "it completed an election before %s could.", node_name(first));
}

void explanation_describe_failover(const struct view *view, uint8_t node, struct text *out) {
    const struct last_election *election = &view->last_election;
    if (!election->has_happened ||
        failovers_pending_since_us(&view->state->availability.failovers) != TIME_DISTANT_PAST) {
        const struct incident_step *fault = find_fault(&view->incident, view->incident.count);
        if (fault != NULL)
            describe_fault(fault, out);
        return;
    }

    if (!set_has(view->state->availability.leaders, election->winner))
        return;

    const bool is_latest_incident = election->won_us >= view->incident.began_us;
    if (!is_latest_incident && node != election->winner && node != election->predecessor)
        return;

    if (election->has_fault)
        describe_fault(&election->fault, out);
    if (view->header.subject->has_known_rules) {
        text_append(out, election->has_fault ? " " : "");
        describe_win(election, out);
    } else if (election->has_fault) {
        text_appendf(out, " Then %s became the leader.", node_name(election->winner));
    }
}
