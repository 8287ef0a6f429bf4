/* The built-in election as a kind of node. */
#pragma once

#include "ring/node_kind.h"

extern const struct node_kind elect_nodes; /* the built-in election */
