/* Names the lasting faults of a node: those of its cable, its ports, its components and its disk.
 */
#include "why/node_faults.h"

#include "base/node.h"
#include "base/text.h"
#include "trace/component.h"
#include "trace/packet_filter.h"
#include "trace/packet_rules.h"
#include "trace/state.h"
#include "trace/subject.h"

static void add(struct text *out, const char *fault) {
    text_addf(out, "%s%s", out->length > 0 ? ", " : "", fault);
}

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
        add(out, blocked.data);
}

static void add_all(const struct state *state, uint8_t node, bool is_brief, struct text *out) {
    if (set_has(state->cuts.unplugged, node))
        add(out, "unplugged");
    add_rules(&state->packet_rules, node, out);
    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (state->node[node].component[i] == COMPONENT_IS_DOWN)
            add(out, text_temp(is_brief ? "no %s" : "its %s is down", component_word(i)));
        if (state->node[node].component[i] == COMPONENT_IS_PAUSED)
            add(out, text_temp(is_brief ? "%s hangs" : "its %s hangs", component_word(i)));
    }
    if (set_has(state->hung_disks, node))
        add(out, is_brief ? "disk hangs" : "its disk hangs");
    if (set_has(state->full_disks, node))
        add(out, is_brief ? "disk full" : "its disk is full");
}

const char *node_faults_describe(const struct state *state, uint8_t node, int cols) {
    static char words[100];
    struct text text = text_in(words, sizeof words);
    add_all(state, node, false, &text);
    if (text_columns(words) > cols) {
        text = text_in(words, sizeof words);
        add_all(state, node, true, &text);
    }

    return words;
}
