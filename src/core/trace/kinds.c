/* Parses, validates and prints node kinds. */
#include "core/trace/kinds.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"

const char *const kind_names[KIND_COUNT] = { "member", "witness", "monitor", "arbiter", "proxy" };

enum kind kind_by_name(const char *name, size_t length) {
    enum kind kind = KIND_MEMBER;
    while (kind < KIND_COUNT &&
           (strlen(kind_names[kind]) != length || memcmp(kind_names[kind], name, length) != 0))
        kind++;
    return kind;
}

enum kind kinds_of_node(const struct declared_kinds *self, uint8_t node) {
    for (enum kind kind = KIND_MEMBER; kind < KIND_COUNT; kind++) {
        if (set_has(self->declared[kind], node))
            return kind;
    }
    return KIND_MEMBER;
}

struct node_set kinds_declared(const struct declared_kinds *self) {
    struct node_set found = SET_EMPTY;
    for (enum kind kind = KIND_MEMBER; kind < KIND_COUNT; kind++)
        found = set_union(found, self->declared[kind]);
    return found;
}

struct node_set kinds_non_members(const struct declared_kinds *self) {
    return set_minus(kinds_declared(self), self->declared[KIND_MEMBER]);
}

uint8_t kinds_nodes_needed(const struct declared_kinds *self) {
    uint8_t count = NODES_MAX;
    while (count > 0 && !set_has(kinds_declared(self), (uint8_t)(count - 1)))
        count--;
    return count;
}

bool kinds_are_valid(const struct declared_kinds *self, uint8_t nodes) {
    int declarations = 0;
    for (enum kind kind = KIND_MEMBER; kind < KIND_COUNT; kind++)
        declarations += set_count(self->declared[kind]);

    return declarations == set_count(kinds_declared(self)) && kinds_nodes_needed(self) <= nodes;
}

void kinds_print(const struct declared_kinds *self, struct text *out) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(kinds_declared(self), node))
            text_appendf(out, "%s%s=%s", node == set_first(kinds_declared(self)) ? "" : " ",
                         node_name(node), kind_names[kinds_of_node(self, node)]);
    }
}

void kinds_describe(const struct declared_kinds *self, struct text *out) {
    static const struct {
        const char *one, *several;
    } phrases[KIND_COUNT] = {
        [KIND_WITNESS] = { "is a witness", "are witnesses" },
        [KIND_MONITOR] = { "is a monitor", "are monitors" },
        [KIND_ARBITER] = { "is an arbiter", "are arbiters" },
        [KIND_PROXY] = { "is a proxy", "are proxies" },
    };
    const char *separator = "";

    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        const struct node_set nodes = self->declared[kind];
        if (set_is_empty(nodes))
            continue;

        text_appendf(out, "%s%s %s", separator, short_names(nodes).data,
                     set_count(nodes) == 1 ? phrases[kind].one : phrases[kind].several);
        separator = ", ";
    }
}
