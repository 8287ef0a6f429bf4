/* The setting `kinds`, which declares the function of each node in a cluster.  Most nodes are
 * members, which hold data and can lead.  Unlike a role, a kind is declared before the run and
 * never changes.  It is unrelated to struct node_kind. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

enum kind {
    KIND_MEMBER,
    KIND_WITNESS, /* votes, but holds no data */
    KIND_MONITOR, /* monitors the members */
    KIND_ARBITER, /* a synonym of witness */
    KIND_PROXY,   /* forwards requests to the members */
    KIND_COUNT
};
extern const char *const kind_names[KIND_COUNT];
#define KIND_NAMES_TEXT "witness, monitor, arbiter or proxy"

/* Disjoint sets of the nodes declared to be of each kind.  Undeclared nodes are members. */
struct declared_kinds {
    struct node_set declared[KIND_COUNT];
};

/* Returns the kind with this name, or KIND_COUNT.  `name` need not be NUL-terminated. */
enum kind kind_by_name(const char *name, size_t length);

enum kind kinds_of_node(const struct declared_kinds *self, uint8_t node);
/* Returns the nodes whose kind is declared, including as `member`. */
struct node_set kinds_declared(const struct declared_kinds *self);
struct node_set kinds_non_members(const struct declared_kinds *self);
/* Returns the smallest cluster size that includes all declared nodes. */
uint8_t kinds_nodes_needed(const struct declared_kinds *self);
/* Returns true if each declared node exists in a cluster of `nodes` and has only one kind. */
bool kinds_are_valid(const struct declared_kinds *self, uint8_t nodes);

/* Appends the value of the setting: "D=witness E=proxy". */
void kinds_print(const struct declared_kinds *self, struct text *out);
/* Appends "D is a witness, E and F are proxies", or nothing if all nodes are members. */
void kinds_describe(const struct declared_kinds *self, struct text *out);
