/* Tells of a system in which many nodes lead.  That is its normal state, and worth a warning only
 * while some of them are apart. */
#include "systems/subject/tell/why_primaries.h"

#include "core/base/node.h"
#include "core/tell/situation.h"
#include "core/tell/why_lines.h"
#include "core/tell/words.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

/* "A is the only primary", "A and B are primaries" */
static struct phrase name_primaries(struct node_set primaries) {
    return why_phrase("%s %s", words_names(primaries).data,
                      set_count(primaries) == 1 ? "is the only primary" : "are primaries");
}

/* Returns what keeps the primaries from their work, or else what has happened to other nodes.
 * Empty if there is nothing to tell. */
static struct phrase find_trouble(const struct state *state, struct node_set primaries,
                                  int64_t now_us, struct synopsis *out) {
    const struct node_set awake = state_awake(state);
    const struct node_set far = set_minus(awake, state_component(state, set_first(primaries)));

    if (set_is_empty(set_and(primaries, awake))) {
        out->tone = SITUATION_WARN;
        out->remedy = REMEDY_RESUME;
        return why_phrase(", but paused");
    }

    if (writes_stopped_us(&system_state(state)->writes, now_us) > 0) {
        out->tone = SITUATION_WARN;
        out->remedy = set_is_empty(state->hung_disks) ? REMEDY_NONE : REMEDY_FREE;
        return why_phrase(", but no write is acknowledged");
    }

    if (set_is_empty(far))
        return NO_PHRASE;

    out->remedy = REMEDY_HEAL;
    return why_phrase("; %s %s partitioned", words_names(far).data,
                      set_count(far) == 1 ? "is" : "are");
}

struct phrase why_primaries_summarize(const struct state *state, struct node_set primaries,
                                      int64_t now_us, struct synopsis *out) {
    if (!state_leaders_conflict(state, primaries))
        return why_phrase("%s%s", name_primaries(primaries).data,
                          find_trouble(state, primaries, now_us, out).data);

    const bool is_split = !set_is_empty(summary_split_brain_at(state, now_us));
    out->tone = is_split ? SITUATION_BAD : SITUATION_WARN;
    out->remedy = REMEDY_HEAL;
    if (is_split)
        return why_phrase("split brain: primaries that are apart have acknowledged writes");

    return why_phrase("%s, but are not all connected", name_primaries(primaries).data);
}

void why_primaries_beside(const struct state *state, uint8_t node, struct node_set others,
                          struct why *out) {
    struct node_set apart = others;
    for (uint8_t other = 0; other < state->elect.nodes; other++) {
        if (state_leads_with(state, other, node))
            apart = set_without(apart, other);
    }

    if (set_is_empty(apart) || state->node[node].paused)
        why_so(out, "it is a primary beside %s, as is normal in this system",
               words_names(others).data);
    else
        why_so(out,
               "it is a primary that is partitioned from %s. If both sides acknowledge writes, "
               "that is a split brain",
               words_names(apart).data);
}
