/* The kinds of a cluster's nodes.  Most are members, which hold data and can lead.  A cluster
 * may also have nodes that are there for something else.  A node's kind is declared before the run
 * and never changes, unlike the role that it reports. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

enum kind {
    KIND_MEMBER,
    KIND_WITNESS, /* it votes, and holds no data */
    KIND_MONITOR, /* it watches the members */
    KIND_ARBITER, /* another word for a witness */
    KIND_PROXY,   /* it passes requests on to the members */
    KIND_COUNT
};
extern const char *const kind_names[KIND_COUNT];
#define KINDS_LISTED "witness, monitor, arbiter or proxy"

/* The nodes that were declared to be of each kind; none is in two sets.  A node that is in no set
 * is a member, too, so all zero means that there are only members. */
struct kinds {
    struct node_set declared[KIND_COUNT];
};

/* Returns the kind that has this word, or KIND_COUNT.  `name` need not end with a NUL. */
enum kind kind_by_name(const char *name, size_t length);

enum kind kinds_of_node(const struct kinds *self, uint8_t node);
/* Returns the nodes whose kind is declared, also as `member`. */
struct node_set kinds_declared(const struct kinds *self);
/* Returns the nodes that are no members. */
struct node_set kinds_non_members(const struct kinds *self);
/* Returns how many nodes a cluster needs to have all that are declared. */
uint8_t kinds_nodes_needed(const struct kinds *self);
/* Is each declared node one of the first `nodes`, and of one kind only? */
bool kinds_are_valid(const struct kinds *self, uint8_t nodes);

/* Adds " D=witness E=proxy", as the setting has it. */
void kinds_print(const struct kinds *self, struct text *out);
/* Adds "D is a witness, E and F are proxies", or nothing if all nodes are members. */
void kinds_describe(const struct kinds *self, struct text *out);
