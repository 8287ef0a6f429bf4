/* The value of --names, which says what programs call the nodes.
 *
 * It is "" for the letters, a first name whose number counts up ("n0", "zk-1"), or a list with
 * commas ("alpha,beta").  Nodes beyond a list keep their letters. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

#define NODE_NAME_LENGTH_MAX 22
enum { NODE_NAMES_BYTES = NODES_MAX * (NODE_NAME_LENGTH_MAX + 2) };

/* Returns what is wrong with a value that is not "", in static storage; or NULL. */
const char *node_names_validate(const char *names);
/* Returns the length of a list, or 0 if it is none. */
int node_names_list_length(const char *names);
/* Returns the name of a node.  Any text is safe to pass. */
struct short_text node_names_at(const char *names, uint8_t node);
/* Adds the names of these nodes, with a separator between them. */
void node_names_add(const char *names, struct node_set nodes, const char *separator,
                    struct text *out);
