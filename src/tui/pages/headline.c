/* Formats the headline in the middle of the ring. */
#include "tui/pages/headline.h"

#include <string.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/situation.h"
#include "core/describe/compact.h"
#include "core/trace/state.h"
#include "core/trace/term.h"
#include "tui/draw/appearance.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/model/lesson.h"
#include "tui/pages/panel_format.h"
#include "tui/pages/scene.h"
#include "tui/pages/status.h"
#include "tui/subject_tui.h"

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

/* Appends the lines about the built-in election's leading candidate or pre-candidate, among those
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
        text_appendf(out, "◆ %s announces itself\n", node_name(best));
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

    if (state_quorum_is_pending(self->state))
        return; /* the status line says that the membership is changing */

    if (!state_is_quorum(self->state, side)) {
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

/* Appends how an election stands, or that the leader is about to lose its lease.  Returns the style
 * of the first line. */
static enum style describe_election(const struct scene *self, struct text *out) {
    const struct state *state = self->state;
    const struct node_set leaders = situation_leaders(state, self->now_us);
    if (set_is_empty(leaders)) {
        const enum style style =
            (self->runs_programs ? describe_candidates : describe_best_candidate)(self, out);
        if (!situation_any_node_started(state))
            text_append(out, "the nodes are starting\n");
        /* STYLE_WARN means that no candidate was found. */
        else if (style == STYLE_WARN && !self->runs_programs && !set_is_empty(state_live(state)))
            describe_no_candidate(self, out);

        return style;
    }

    const uint8_t leader = set_first(leaders);
    if (set_count(leaders) == 1 && !self->runs_programs && self->votes_needed > 0 &&
        !state_reaches_quorum(state, leader))
        text_appendf(out, "%s's lease ends in %s\n", node_name(leader),
                     panel_format_time(state->node[leader].lease_until_us - self->now_us).data);
    return STYLE_WARN;
}

/* Adds an item for each line of `text`, which is split in place.  `style` is that of the first. */
static void add_lines(char *text, enum style style, struct strip *out) {
    for (const char *line; (line = strsep(&text, "\n")) != NULL && line[0] != '\0';) {
        strip_add(out, 0, style, "%s", line);
        style = STYLE_PLAIN;
    }
}

void headline_describe(const struct scene *self, struct strip *out) {
    enum { ALARM_PRIORITY = 17 }; /* of the leader, an outage and the like */
    /* Compare mode has no status line, so the headline begins with its most important items. */
    struct strip status = {};
    if (self->d->comparison != NULL)
        status_add_cluster(self->d, self->view, self->now_us, &status);
    for (const struct strip_item *item = status.item; item < status.item + status.count; item++) {
        if (item->priority >= ALARM_PRIORITY)
            strip_add(out, 0, item->style, "%s", item->text);
    }

    if (!state_is_ready(self->state))
        return;

    struct text subject = text_local(STRIP_TEXT_BYTES), election = text_local(STRIP_TEXT_BYTES);
    if (self->tui->append_headline != NULL)
        add_lines(subject.data, self->tui->append_headline(self->view, self->now_us, &subject),
                  out);
    if (self->tui->hides_election)
        return;

    const enum style style = describe_election(self, &election);
    if (!lesson_hides(self->d, election.data))
        add_lines(election.data, style, out);
}
