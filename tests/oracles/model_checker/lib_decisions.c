/* Decisions and decision sets, shared by both searches.  See lib_reference.h. */
#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"

#include "lib_reference.h"

static int compare_decisions(const void *a, const void *b) {
    return memcmp(a, b, sizeof(struct decision));
}

bool decisions_have(const struct decisions *self, struct decision decision) {
    return self->count > 0 &&
           bsearch(&decision, self->v, self->count, sizeof decision, compare_decisions) != NULL;
}

void decisions_add(struct decisions *self, struct decision decision) {
    if (decisions_have(self, decision))
        return;
    self->v = realloc(self->v, (self->count + 1) * sizeof decision);
    if (self->v == NULL)
        abort();
    size_t at = self->count++;
    for (; at > 0 && compare_decisions(&self->v[at - 1], &decision) > 0; at--)
        self->v[at] = self->v[at - 1];
    self->v[at] = decision;
}

void decision_describe(struct decision *self, uint8_t i, const struct elect *const all[],
                       const struct cluster_config *config, int64_t now, int64_t unit) {
    const struct elect *e = all[i];
    const uint8_t voted = e->hard_state.voted_for;
    self->node[i].vote_state = e->role == ROLE_CANDIDATE ? '?' : '-';
    if (self->node[i].status == 'x')
        return;
    if (elect_is_leader(e, now)) {
        self->node[i].vote_state = '*';
        self->node[i].remaining = (uint8_t)((e->lease_until_us - now) / unit);
    } else if (voted != i && elect_accepts_leader(e, voted, now)) {
        self->node[i].vote_state = (char)('A' + voted);
        self->node[i].remaining = (uint8_t)((e->vote_until_us - now) / unit);
    }
    if (self->node[i].status == '~')
        return;

    struct plan *plan = &self->node[i].plan;
    plan->acts_in = (uint8_t)((elect_role_deadline_us(e, config) - now) / unit);
    plan->is_direct = e->role == ROLE_FOLLOWER ? e->last_pre_vote_us != TIME_DISTANT_PAST
                                               : !set_is_empty(e->collected_votes);
    for (int k = 0; k < e->pending_hop_count && config->timers.hop_us == 0; k++) {
        const uint8_t in = (uint8_t)((e->pending_hops[k].deadline_us - now) / unit);
        if (plan->skips_in == 0 || in < plan->skips_in)
            plan->skips_in = in;
    }
    for (int other = 0; other < config->node_count; other++)
        plan->behind |= (all[other]->hard_state.term < e->hard_state.term) << other;
}

static void print_nodes(const char *label, unsigned bits, FILE *out) {
    if (bits != 0)
        fprintf(out, " %s %s", label, short_set((struct node_set){ bits }).data);
}

void decision_print(struct decision decision, FILE *out) {
    for (int i = 0; i < REFERENCE_NODES_MAX && decision.node[i].status != 0; i++) {
        const struct plan plan = decision.node[i].plan;
        fprintf(out, "%c%c %c%d", decision.node[i].status, 'A' + i, decision.node[i].vote_state,
                decision.node[i].remaining);
        if (plan.acts_in > 0)
            fprintf(out, " %s in %d", plan.is_direct ? "direct" : "ring", plan.acts_in);
        if (plan.skips_in > 0)
            fprintf(out, " skips in %d", plan.skips_in);
        print_nodes("above", plan.behind, out);
        print_nodes("cut to", decision.node[i].blocked, out);
        fprintf(out, "%s;", decision.node[i].is_member ? "" : " no member");
    }
    fprintf(out, " faults left ");
    for (int k = 0; k < REFERENCE_FAULT_COUNT; k++)
        fprintf(out, "%x", decision.left[k]);
    fprintf(out, "\n");
}
