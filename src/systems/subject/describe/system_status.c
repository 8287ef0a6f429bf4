/* The status line of a real system, and the faults that its panels name. */
#include "systems/subject/describe/system_status.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/node_faults.h"
#include "core/describe/situation.h"
#include "core/describe/compact.h"
#include "core/describe/phrase.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/describe/timeout_wait.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

/* ---- multi-primary systems ---- */

/* "A is the only primary", "A and B are primaries" */
static struct phrase name_primaries(struct node_set primaries) {
    return phrase_format("%s %s", compact_node_names(primaries).data,
                         set_count(primaries) == 1 ? "is the only primary" : "are primaries");
}

/* Returns why the primaries cannot serve.  If they can, returns which nodes are partitioned.
 * Returns an empty phrase if there is no problem. */
static struct phrase find_problem(const struct state *state, struct node_set primaries,
                                  int64_t now_us, struct situation *out) {
    const struct node_set running = state_running(state);
    const struct node_set unreachable =
        set_minus(running, state_component(state, set_first(primaries)));

    if (set_is_empty(set_intersect(primaries, running))) {
        out->severity = SITUATION_WARN;
        out->advice = ADVICE_RESUME;
        return phrase_format(", but paused");
    }

    if (writes_current_outage_us(&system_state(state)->writes, now_us) > 0) {
        out->severity = SITUATION_WARN;
        out->advice = set_is_empty(state->hung_disks) ? ADVICE_NONE : ADVICE_FIX_DISK;
        return phrase_format(", but no write is acknowledged");
    }

    if (set_is_empty(unreachable))
        return NO_PHRASE;

    out->advice = ADVICE_HEAL;
    return phrase_format("; %s %s partitioned", compact_node_names(unreachable).data,
                         set_count(unreachable) == 1 ? "is" : "are");
}

/* Returns the sentence for the status line, and sets the severity and advice in *out if there is a
 * problem.  `primaries` must not be empty. */
static struct phrase summarize_primaries(const struct state *state, struct node_set primaries,
                                         int64_t now_us, struct situation *out) {
    if (!state_leaders_conflict(state, primaries))
        return phrase_format("%s%s", name_primaries(primaries).data,
                             find_problem(state, primaries, now_us, out).data);

    const bool is_split = !set_is_empty(summary_split_brain_at(state, now_us));
    out->severity = is_split ? SITUATION_BAD : SITUATION_WARN;
    out->advice = ADVICE_HEAL;
    if (is_split)
        return phrase_format("split brain: partitioned primaries acknowledged writes");

    return phrase_format("%s, but are not all connected", name_primaries(primaries).data);
}

/* ---- the status line ---- */

struct phrase system_status_line(const struct state *state, int64_t now_us, struct situation *out) {
    struct text wait = text_local(SITUATION_TEXT_BYTES);
    if (timeout_wait_describe(state, now_us, &wait)) {
        out->severity = SITUATION_WARN;
        out->advice = state_needs_heal(state) ? ADVICE_HEAL : ADVICE_NONE;
        return phrase_format("%s", wait.data);
    }

    const struct node_set leaders = situation_leaders(state, now_us);
    if (!state_is_ready(state) || set_is_empty(leaders))
        return situation_describe_by_roles(state, now_us, out);
    if (state->is_multi_primary)
        return summarize_primaries(state, leaders, now_us, out);

    /* The clients' writes may reveal a problem that the roles do not show. */
    const struct phrase by_roles = situation_describe_by_roles(state, now_us, out);
    if (leaders_are_several(leaders)) {
        if (set_is_empty(summary_split_brain_at(state, state->now_us)))
            return by_roles;

        out->severity = SITUATION_BAD;
        return phrase_format(
            "split brain: %s",
            situation_describe_competing_leaders(
                state, leaders, state_is_measured_by_work(state) ? "work" : "acknowledge writes")
                .data);
    }

    const uint8_t leader = set_first(leaders);
    const struct node_set unreachable =
        set_minus(state_running(state), state_component(state, leader));
    const bool seems_healthy = out->severity == SITUATION_OK && set_is_empty(unreachable);
    if (!seems_healthy || writes_current_outage_us(&system_state(state)->writes, now_us) <= 0)
        return by_roles;

    out->severity = SITUATION_WARN;
    out->advice = set_is_empty(state_stuck_disks(state)) ? ADVICE_NONE : ADVICE_FIX_DISK;
    return phrase_format("%s claims to lead, but acknowledges no writes", node_name(leader));
}

/* ---- node faults ---- */

static void append_rules(const struct packet_rules *rules, uint8_t node, struct text *out) {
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
        node_faults_append(out, blocked.data);
}

void system_describe_node_faults(const struct state *state, uint8_t node, bool is_brief,
                                 struct text *out) {
    const struct system_state *system = system_state(state);
    append_rules(&system->packet_rules, node, out);

    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (system->node[node].component[i] == COMPONENT_IS_DOWN)
            node_faults_append(out,
                               text_temp(is_brief ? "no %s" : "its %s is down", component_name(i)));
        if (system->node[node].component[i] == COMPONENT_IS_PAUSED)
            node_faults_append(
                out, text_temp(is_brief ? "%s hangs" : "its %s hangs", component_name(i)));
    }
}
