/* The names of trace's tables, both ways. */
#include "trace.h"

const struct event_info event_info[] = {
#define X(symbol, name, help) [EVENT_##symbol] = { name, help },
    EVENTS(X)
#undef X
};

const char *event_name(enum event_kind kind) {
    REQUIRE(kind < EVENT_COUNT);
    return event_info[kind].name;
}

enum role role_by_name(const char *word) {
    if (text_equal(word, "leader")) return ROLE_LEADER;
    return text_equal(word, "candidate") ? ROLE_ELECTED : ROLE_FOLLOWER;
}

static const char *const engines[] = {
#define X(symbol, name, help) [ENGINE_##symbol] = name,
    ENGINES(X)
#undef X
};

const char *engine_name(enum engine_kind kind) {
    REQUIRE(kind < ENGINE_COUNT);
    return engines[kind];
}

void header_add_name(const struct trace_header *self, uint8_t node, struct text *out) {
    const char *first = self->programs.names;
    if (first[0] == '\0') {
        text_add_char(out, node_letter(node));
        return;
    }
    text_add_n(out, first, strlen(first) - 1);
    text_add_uint(out, node);
}

void header_of_logs(struct trace_header *self, uint8_t members) {
    REQUIRE(members >= 1 && members <= NODES_MAX);
    self->elect = (struct elect_config){
        .nodes = members,
        .policy = QUORUM_NONE,
        .timers = timers_derive(NODES_MAX, QUORUM_NONE, &(struct timers){ 0 }),
        .programs = true,
        .logs = true,
    };
    for (uint8_t i = 0; i < members; i++) {
        self->ring[i] = i;
        self->elect.next[i] = (uint8_t)((i + 1) % members);
    }
}

void header_add_system(const struct trace_header *self, struct text *out) {
    if (self->programs.system[0] == '\0') return;
    text_addf(out, "%s, %s time-outs", self->programs.system, self->programs.timeouts);
}

const struct property_info property_info[] = {
#define X(symbol, name, title, breach, help) [PROPERTY_##symbol] = { name, title, breach, help },
    PROPERTIES(X)
#undef X
};

const char *property_name(enum property property) {
    REQUIRE(property < PROPERTY_COUNT);
    return property_info[property].name;
}

bool property_is_liveness(enum property property) {
    return property == PROPERTY_L1 || property == PROPERTY_L2 || property == PROPERTY_L3;
}

enum property property_by_name(const char *name) {
    for (unsigned property = 0; property < PROPERTY_COUNT; property++) {
        if (text_equal(property_info[property].name, name)) return (enum property)property;
    }
    return PROPERTY_COUNT;
}

bool property_applies(enum property property, const struct elect_config *elect) {
    if (property == PROPERTY_O1) return false;
    if (elect->logs) return property == PROPERTY_S1 || property == PROPERTY_S2;
    if (property == PROPERTY_N1) return elect->programs;
    if (property == PROPERTY_W1) return elect->system;
    if (elect->system)
        return property == PROPERTY_S2 || property == PROPERTY_S7 || property == PROPERTY_L1;
    if (elect->programs) {
        return property <= PROPERTY_S3 || property == PROPERTY_S6 || property == PROPERTY_S7 ||
               property == PROPERTY_L1;
    }
    if (elect->policy != QUORUM_NONE) return true;
    return property != PROPERTY_S4 && property != PROPERTY_S5 && !property_is_liveness(property);
}
