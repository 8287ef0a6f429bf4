/* What only the answers about a real system say. */
#include "systems/subject/tell/why_system.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/tell/node_faults.h"
#include "core/tell/situation.h"
#include "core/tell/view.h"
#include "core/tell/why.h"
#include "core/tell/why_event.h"
#include "core/tell/why_lines.h"
#include "core/tell/why_node.h"
#include "core/tell/words.h"
#include "core/trace/event.h"
#include "core/trace/leaders.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/judge/properties.h"
#include "systems/subject/tell/timeout_wait.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/packet_filter.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"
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

/* Adds what it means that this node is a primary beside these others, which are at least one. */
static void add_other_primaries(const struct state *state, uint8_t node, struct node_set others,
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

/* ---- the status line ---- */

struct phrase why_system_situation(const struct state *state, int64_t now_us,
                                   struct synopsis *out) {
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

void why_system_faults(const struct state *state, uint8_t node, bool is_brief, struct text *out) {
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

/* Tells how work is measured, and of the latest overlap if one of these nodes was in it. */
static void add_work(const struct work *work, struct node_set nodes, int64_t now_us,
                     struct why *out) {
    const struct work_overlap latest = work_cost(work, now_us).latest;
    if (!set_is_empty(set_and(latest.nodes, nodes))) {
        struct text overlap = text_local(WHY_TEXT_BYTES);
        work_describe_overlap(work, &latest, &overlap);
        why_fact(out, "overlap", "%s", overlap.data);
    }

    struct text measure = text_local(WHY_TEXT_BYTES);
    work_describe_measure(work, &measure);
    why_fact(out, "measure", "%s", measure.data);
}

void why_system_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out) {
    const struct state *state = view->state;
    const struct system_state *system = system_state(state);
    why_node_by_reports(view, node, now_us, out);
    if (!state->node[node].started)
        return;

    if (system->has_work)
        add_work(&system->work, set_of(node), time_max(now_us, state->now_us), out);
    if (system->has_clients && !system->writes.stores_nothing)
        why_fact(out, "writes", "%s acknowledged, %s lost",
                 short_count(system->writes.node[node].acknowledged).data,
                 short_count(system->writes.node[node].lost).data);

    const struct node_set rivals = set_without(situation_leaders(state, now_us), node);
    const bool has_company = state_leads(state, node, now_us) && !set_is_empty(rivals);
    if (has_company && state->has_many_leaders)
        add_other_primaries(state, node, rivals, out);
    else if (has_company && !state_goes_by_work(state))
        why_so(out,
               "it leads at the same time as %s. An old leader continues until it learns of a new "
               "one or steps down, and the writes that it acknowledges until then may be lost",
               words_names(rivals).data);
}

/* ---- an event ---- */

static const char *const own_meanings[SYSTEM_EVENT_NONE + 1] = {
    [SYSTEM_EVENT_ACKNOWLEDGED] =
        ("these writes were acknowledged to a client. Only a later read shows whether they "
         "are durable"),
    [SYSTEM_EVENT_LOST] =
        "these writes were acknowledged to a client, but a later read did not find them",
    [SYSTEM_EVENT_SERVED] =
        ("these writes are also counted for the node that took them. This is what the "
         "downtime of each client is made of"),
    [SYSTEM_EVENT_STALE] =
        ("each of these reads lacked a write that had been acknowledged before it began. A "
         "later read has found that write, so it was not lost"),
    [SYSTEM_EVENT_LACKS] =
        ("several nodes went on leading, so each was read with no link to the others. If "
         "this one is kept, what it lacks is lost"),
    [SYSTEM_EVENT_REPEATED] =
        "a read has found them twice, as when a client sends again what has had no answer",
    [SYSTEM_EVENT_COMPARED] = "a member is healthy only if its own copy has the leader's data",
    [SYSTEM_EVENT_SERVER_EXIT] = "the node is up, but its server is not. Its log may say more",
    [SYSTEM_EVENT_CLIENT_EXIT] =
        "the new client makes new connections, which can shorten its downtime",
    [SYSTEM_EVENT_CLIENT_SILENT] = "it is not restarted, and gets no other write until it answers",
    [SYSTEM_EVENT_EXEC] =
        ("somebody ran this command inside the node; what it did is known only by its "
         "effects"),
    [SYSTEM_EVENT_FENCE] =
        "the system itself has asked for this. The log of the node that asked may say why",
    [SYSTEM_EVENT_SEARCHED] = "an expectation has asked for a text in the logs of the nodes",
    [SYSTEM_EVENT_IMPACT] = "this shows that a fault has touched something",
    [SYSTEM_EVENT_ACTION] =
        "an action is a verb of the system's file. All that it prints is in the node's log",
    [SYSTEM_EVENT_MANAGER] =
        "the manager decides on failovers. The node's other processes go on without it",
    [SYSTEM_EVENT_SERVER] =
        "the server is the database. It is up to its manager to notice what happens to it",
    [SYSTEM_EVENT_WORK] = "this line matches --works, --begins or --ends",
    [SYSTEM_EVENT_APP_SERVED] =
        "it has printed a line of --works or --ends, or a --request has succeeded",
    [SYSTEM_EVENT_APP_ERROR] = "a --request has failed, or a line that the baseline lacks recurs",
    [SYSTEM_EVENT_APP_JOB] = "this line has matched a pattern with a group `job`",
    [SYSTEM_EVENT_APP_EXIT] = "it has ended by itself; ringleader never ends it for its silence",
    [SYSTEM_EVENT_READ] = "an acknowledged write that such a read does not find counts as lost",
};

/* Returns what the event means, or how it is known; NULL if there is nothing special to say. */
static const char *meaning_of(const struct state *state, const struct event *event) {
    switch (event->kind) {
    case EVENT_ROLE:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
        if (system_state(state)->has_roles_by_work)
            return "a node counts as the leader while its lines show that it works";
        return "the node's log may give the reason";
    case EVENT_PAUSE:
        return "all processes of the node are paused, while its clock keeps running";
    case EVENT_READY:
        return "every node answers, and the lead is settled. Scenarios and measurements begin here";
    case EVENT_OWN:
        return own_meanings[system_event_kind(event)];
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        return event->routine ? "routine packets are sampled, about one a second on each link"
                              : NULL;
    case EVENT_VIOLATION:
        if (event->property == PROPERTY_A1)
            return "the application stayed below its baseline for too long. Its driver has to "
                   "notice a "
                   "failover, and to find the new leader";
        if (event->property == PROPERTY_R1)
            return "reads lacked writes that had been acknowledged before. This is common when a "
                   "deposed leader goes on answering";

        /* W1 (durability): a write that was acknowledged is not lost. */
        if (event->property != PROPERTY_W1)
            return NULL;
        return "writes were acknowledged to clients, but a later read did not find them. This is "
               "common when a leader acknowledges a write before a majority has it, and is then "
               "replaced";
    default:
        return NULL;
    }
}

void why_system_event(const struct state *before, const struct why_case *about, struct why *out) {
    const struct system_state *system = system_state(before);
    if (system->has_work && about->event->kind == EVENT_VIOLATION &&
        about->event->property == PROPERTY_S2)
        add_work(&system->work, system->nodes, before->now_us, out);

    const char *meaning = meaning_of(before, about->event);
    if (meaning != NULL)
        why_so(out, "%s", meaning);

    why_event_by_reports(before, about, out);
}
