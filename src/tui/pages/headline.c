/* Formats the headline in the middle of the ring. */
#include "tui/pages/headline.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/compact.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/term.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/scene.h"

/* Appends the lines that list the candidates among node programs.  Returns their style, or
 * STYLE_WARN if there are none. */
static enum style describe_candidates(const struct scene *self, struct text *out) {
    struct node_set all = SET_EMPTY;
    for (uint8_t node = 0; node < self->view->node_count; node++) {
        if (self->status[node] == STATUS_CANDIDATE)
            all = set_with(all, node);
    }

    if (set_is_empty(all))
        return STYLE_WARN;

    const bool is_single = set_count(all) == 1;
    const uint32_t term = self->state->node[set_first(all)].term;
    text_appendf(out, "◆ %s %s\n", short_letters(all).data,
                 is_single ? "is a candidate" : "are candidates");
    if (is_single && term != TERM_NONE)
        text_appendf(out, "in term %s\n", compact_term(term).data);

    return STYLE_CANDIDATE;
}

/* Appends two lines about the built-in election's leading candidate or pre-candidate, among those
 * that can reach a quorum.  Returns their style, or STYLE_WARN if there is none. */
static enum style describe_best_candidate(const struct scene *self, struct text *out) {
    const struct state *state = self->state;
    uint8_t best = NODE_NONE;
    /* Negative, so that a pre-candidate with no votes can be chosen. */
    int best_votes = -1;

    for (uint8_t node = 0; node < self->view->node_count; node++) {
        const bool is_candidate = self->status[node] == STATUS_CANDIDATE;
        const int votes = is_candidate ? state_count_votes(state, state_votes_for(state, node)) : 0;
        if (!is_candidate && self->status[node] != STATUS_PRE_CANDIDATE)
            continue;
        if (votes <= best_votes || !state_reaches_quorum(state, node))
            continue;

        best = node;
        best_votes = votes;
    }

    if (best == NODE_NONE || !state_is_quorum(state, state_main_component(state)))
        return STYLE_WARN;
    if (self->status[best] == STATUS_PRE_CANDIDATE)
        text_appendf(out, "◇ %s starts a pre-vote\nno votes yet\n", node_name(best));
    else if (self->votes_needed == 0)
        text_appendf(out, "◆ %s announces itself\n\n", node_name(best));
    else
        text_appendf(out, "◆ %s requests votes\n%s, %u needed\n", node_name(best),
                     panel_format_votes(state, state_votes_for(state, best)).data,
                     self->votes_needed);

    return appearance_of_status[self->status[best]].style;
}

/* Appends why the built-in election has no candidate: no connected quorum, unexpired votes, or a
 * pending timeout. */
static void describe_no_candidate(const struct scene *self, struct text *out) {
    const struct node_set side = state_main_component(self->state);
    const struct state_node *first = NULL; /* the node whose vote expires first */
    for (uint8_t i = 0; i < self->view->node_count; i++) {
        const struct state_node *node = &self->state->node[i];
        if (set_has(side, i) && (first == NULL || node->vote_until_us < first->vote_until_us))
            first = node;
    }

    if (state_quorum_is_pending(self->state)) {
        text_append(out, "membership is changing\n");
    } else if (!state_is_quorum(self->state, side)) {
        text_appendf(out, "no quorum: %s\n", panel_format_votes(self->state, side).data);
    } else if (first == NULL || first->vote_until_us <= self->now_us) {
        text_append(out, "an election begins soon\n");
    } else {
        if (first->voted_for == NODE_NONE)
            text_append(out, "no node may vote\n");
        else
            text_appendf(out, "the votes for %s expire\n", node_name(first->voted_for));
        text_appendf(out, "%s %s\n", first->voted_for == NODE_NONE ? "for another" : "in",
                     panel_format_time(first->vote_until_us - self->now_us).data);
    }
}

/* Returns the time since which all of `leaders` have been leaders. */
static int64_t leading_since_us(const struct state *state, struct node_set leaders) {
    int64_t since_us = 0;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (set_has(leaders, node))
            since_us = time_max(since_us, state->node[node].leading_since_us);
    }

    return since_us;
}

enum style headline_describe(const struct scene *self, struct text *out) {
    const struct state *state = self->state;
    const struct node_set leaders = situation_leaders(state, self->now_us);
    if (set_is_empty(leaders)) {
        const enum style style =
            (self->runs_programs ? describe_candidates : describe_best_candidate)(self, out);
        text_appendf(out, "no leader for %s\n",
                     panel_format_outage(self->now_us - self->availability.since_us).data);
        if (!situation_any_node_started(state))
            text_append(out, "the nodes are starting\n");
        else if (set_is_empty(state_live(state)))
            text_append(out, "all nodes are down\n");
        /* STYLE_WARN means that no candidate was found. */
        else if (style == STYLE_WARN && !self->runs_programs)
            describe_no_candidate(self, out);

        return style;
    }

    const uint8_t leader = set_first(leaders);
    const struct state_node *node = &state->node[leader];
    const struct node_set split = summary_split_brain_at(state, self->now_us);
    if (!set_is_empty(split)) {
        /* The metrics row shows the duration. */
        text_appendf(out, "SPLIT BRAIN\n%s %s lead\n", compact_node_names(split).data,
                     set_count(split) == 2 ? "both" : "all");
        return STYLE_BAD;
    }

    const struct short_text since =
        panel_format_time(self->now_us - leading_since_us(state, leaders));

    if (state->is_multi_primary) {
        const bool are_apart = state_leaders_conflict(state, leaders);
        text_appendf(out, "★ %s\n%s\n", compact_node_names(leaders).data,
                     are_apart                ? "are not all connected"
                     : set_count(leaders) > 1 ? "are primaries"
                                              : "is the only primary");
        return are_apart ? STYLE_WARN : STYLE_LEADER;
    }

    /* An old leader that has not yet seen the newer term is not a violation. */
    if (leaders_are_several(leaders) && state->subject->reports_roles &&
        situation_has_only_stale_leaders(state, leaders)) {
        text_appendf(out, "★ %s lead\nin different terms\nfor %s\n",
                     compact_node_names(leaders).data, since.data);
        return STYLE_WARN;
    }

    if (leaders_are_several(leaders)) {
        text_appendf(out, "★ %s\nclaim to lead\nfor %s\n", compact_node_names(leaders).data,
                     since.data);
        return STYLE_WARN;
    }

    if (!self->runs_programs && self->votes_needed > 0 && !state_reaches_quorum(state, leader)) {
        text_appendf(out, "★ %s leads for %s more\nit reaches %s\nand needs %u\n",
                     node_name(leader), panel_format_time(node->lease_until_us - self->now_us).data,
                     panel_format_votes(state, state_component(state, leader)).data,
                     self->votes_needed);
        return STYLE_WARN;
    }

    /* A single healthy leader.  For the built-in election, show the term of its lease. */
    const uint32_t term = self->runs_programs ? node->term : node->lease_term;
    text_appendf(out, "★ %s leads\n", node_name(leader));
    if (!self->runs_programs || term != TERM_NONE)
        text_appendf(out, "term %s\n", compact_term(term).data);

    text_appendf(out, "for %s\n", since.data);
    return STYLE_LEADER;
}
