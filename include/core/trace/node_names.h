/* The value of --names: the names by which programs know the nodes.
 *
 * The value is "" for letters, a first name with a number to increment ("n0", "zk-1"), or a
 * comma-separated list ("alpha,beta").  Nodes beyond the list keep their letters.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

#define NODE_NAME_LENGTH_MAX 22
enum { NODE_NAMES_BYTES = NODES_MAX * (NODE_NAME_LENGTH_MAX + 2) };

/* Validates a non-empty value.  Returns a static error message, or NULL. */
const char *node_names_validate(const char *names);
/* Returns the number of names in a list, or 0 if the value is not a list. */
int node_names_list_length(const char *names);
/* Returns the name of a node.  `names` need not be valid. */
struct short_text node_names_at(const char *names, uint8_t node);
/* Returns the IP address of a node that sends packets: 10.77.0.1 for A, 10.77.1.1 after its first
 * `readdress`, and so on.  After the last generation comes the first. */
#define NODE_ADDRESS_PREFIX "10.77."
enum { ADDRESS_GENERATIONS = 16 };
struct short_text node_address(uint8_t node, uint8_t generation);
/* Appends the names of `nodes`, joined by `separator`. */
void node_names_append(const char *names, struct node_set nodes, const char *separator,
                       struct text *out);
