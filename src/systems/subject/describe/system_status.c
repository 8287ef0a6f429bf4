/* The status line of a real system, and the faults that its panels name. */
#include "systems/subject/describe/system_status.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/node_faults.h"
#include "core/describe/situation.h"
#include "core/describe/explanation_lines.h"
#include "core/describe/compact.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/describe/timeout_wait.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

/* ---- many primaries, which are worth a warning only while some are apart ---- */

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

/* Returns the sentence of the status line, and sets tone and remedy in *out unless all is calm.
 * `primaries` must not be empty. */
static struct phrase summarize_primaries(const struct state *state, struct node_set primaries,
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

/* ---- the status line ---- */

struct phrase system_situation(const struct state *state, int64_t now_us, struct synopsis *out) {
    struct text wait = text_local(SYNOPSIS_BYTES);
    if (timeout_wait_describe(state, now_us, &wait)) {
        out->tone = SITUATION_WARN;
        out->remedy = state_needs_heal(state) ? REMEDY_HEAL : REMEDY_NONE;
        return why_phrase("%s", wait.data);
    }

    const struct node_set leaders = situation_leaders(state, now_us);
    if (!state_is_ready(state) || set_is_empty(leaders))
        return situation_by_roles(state, now_us, out);
    if (state->has_many_leaders)
        return summarize_primaries(state, leaders, now_us, out);

    /* The writes of the clients may show that things are worse than the roles say. */
    const struct phrase by_roles = situation_by_roles(state, now_us, out);
    if (leaders_are_several(leaders)) {
        if (set_is_empty(summary_split_brain_at(state, state->now_us)))
            return by_roles;

        out->tone = SITUATION_BAD;
        return why_phrase(
            "split brain: %s",
            situation_of_rivals(state, leaders,
                                state_goes_by_work(state) ? "work" : "acknowledge writes")
                .data);
    }

    const uint8_t leader = set_first(leaders);
    const struct node_set cut_off = set_minus(state_awake(state), state_component(state, leader));
    const bool seems_well = out->tone == SITUATION_CALM && set_is_empty(cut_off);
    if (!seems_well || writes_stopped_us(&system_state(state)->writes, now_us) <= 0)
        return by_roles;

    out->tone = SITUATION_WARN;
    out->remedy = set_is_empty(state_stuck_disks(state)) ? REMEDY_NONE : REMEDY_FREE;
    return why_phrase("%s says that it leads, but acknowledges no writes", node_name(leader));
}

/* ---- a node ---- */

static void add_rules(const struct packet_rules *rules, uint8_t node, struct text *out) {
    struct short_text blocked = { "" };
    for (int i = 0; i < rules->count; i++) {
        const struct packet_filter *filter = &rules->rule[i].filter;
        if (!set_has(rules->rule[i].nodes, node))
            continue;

        if (filter->match == MATCH_PORT && blocked.data[0] == '\0')
            blocked = short_format("port %u blocked", filter->port);
        else
            blocked = (struct short_text){ "packets blocked" };
    }

    if (blocked.data[0] != '\0')
        node_faults_add(out, blocked.data);
}

void system_node_faults(const struct state *state, uint8_t node, bool is_brief, struct text *out) {
    const struct system_state *system = system_state(state);
    add_rules(&system->packet_rules, node, out);

    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (system->node[node].component[i] == COMPONENT_IS_DOWN)
            node_faults_add(out,
                            text_temp(is_brief ? "no %s" : "its %s is down", component_word(i)));
        if (system->node[node].component[i] == COMPONENT_IS_PAUSED)
            node_faults_add(out,
                            text_temp(is_brief ? "%s hangs" : "its %s hangs", component_word(i)));
    }
}
