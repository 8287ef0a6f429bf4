/* The cause of the latest failover, and why its winner won. */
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
static int find_election(const struct story *story, int end) {
    int at = end - 1;
    while (at >= 0 && story->step[at].kind != STORY_LEAD)
        at--;
    return at;
}

/* Returns the main fault between that election and step `end`, or NULL. */
static const struct story_step *find_fault(const struct story *story, int end) {
    const int from = find_election(story, end) + 1;
    const struct story_step *steps = story->step + from;
    const int at = steps_main_fault(steps, end - from);
    return at >= 0 && steps[at].kind != STORY_START ? &steps[at] : NULL;
}

void last_election_update(struct last_election *self, const struct story *story,
                          const struct state *before) {
    const int at = find_election(story, story->count);
    if (at < 0 || story->step[at].last != before->events)
        return;

    const struct story_step *lead = &story->step[at], *fault = find_fault(story, at);
    if (fault == NULL && lead->rival != NODE_NONE)
        return; /* such as an old leader that restarts in its former role */

    *self = (struct last_election){
        .has_happened = true,
        .has_fault = fault != NULL,
        .won_us = lead->t_us,
        .winner = lead->node,
        .predecessor = self->has_happened ? self->winner : NODE_NONE,
        .contenders = set_and(state_component(before, lead->node), state_awake(before)),
    };
    if (fault == NULL)
        return;

    self->fault = *fault;
    if (fault->kind == STORY_RESIGN)
        self->contenders = set_with(set_minus(self->contenders, fault->who), lead->node);
    for (const struct story_step *step = fault; step < lead; step++)
        self->votes_expired |= step->kind == STORY_FREE && step->node == self->predecessor;
}

static void describe_fault(const struct story_step *fault, struct text *out) {
    static const char *const past_tense[STORY_OWN] = {
        [STORY_KILL] = "@ {was|were} killed",
        [STORY_CRASH] = "@ crashed",
        [STORY_SHUTDOWN] = "@ {was|were} asked to shut down",
        [STORY_PAUSE] = "@ {was|were} paused",
        [STORY_RESIGN] = "@ resigned",
        [STORY_ASKED_TO_RESIGN] = "@ {was|were} asked to resign",
        [STORY_UNPLUG] = "@ {was|were} unplugged",
    };

    text_addf(out, "At %s, ", words_moment(fault->t_us).data);
    if (fault->kind == STORY_PARTITION) {
        text_add(out, "the network was partitioned into ");
        for (int i = 0; i < NODES_MAX && !set_is_empty(fault->side[i]); i++)
            text_addf(out, "%s%s", i > 0 ? " | " : "", short_letters(fault->side[i]).data);
    } else if (fault->kind < STORY_OWN && past_tense[fault->kind] != NULL) {
        sentence_expand(&(struct sentence){ fault, { EXTENT_CLAIM, BY_NAME }, out },
                        past_tense[fault->kind]);
    } else {
        text_add(out, "there was a fault: ");
        story_step_describe(fault, STORY_WHOLE, out);
    }
    text_add_char(out, '.');
}

/* Appends why the winner won, by the rules of the built-in election. */
static void describe_win(const struct last_election *election, struct text *out) {
    const uint8_t first = set_first(election->contenders);
    if (election->votes_expired)
        text_addf(out, "The votes for %s expired. ", node_name(election->predecessor));

    text_addf(out, "%s won because ", node_name(election->winner));
    if (set_count(election->contenders) <= 1)
        text_add(out, "it had no competitor.");
    else if (first == election->winner)
        text_addf(out, "its name comes first among %s.", short_names(election->contenders).data);
    else
        text_addf(out, "it completed an election before %s could.", node_name(first));
}

void why_cause(const struct view *view, uint8_t node, struct text *out) {
    const struct last_election *election = &view->last_election;
    if (!election->has_happened ||
        failovers_due_us(&view->state->availability.failovers) != TIME_PAST) {
        const struct story_step *fault = find_fault(&view->story, view->story.count);
        if (fault != NULL)
            describe_fault(fault, out);
        return;
    }

    if (!set_has(view->state->availability.leaders, election->winner))
        return;

    const bool is_latest_incident = election->won_us >= view->story.began_us;
    if (!is_latest_incident && node != election->winner && node != election->predecessor)
        return;

    if (election->has_fault)
        describe_fault(&election->fault, out);
    if (view->header.subject->has_known_rules) {
        text_add(out, election->has_fault ? " " : "");
        describe_win(election, out);
    } else if (election->has_fault) {
        text_addf(out, " Then %s became the leader.", node_name(election->winner));
    }
}
