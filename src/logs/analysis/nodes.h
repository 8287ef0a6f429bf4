/* Resolves the ids, addresses and names in log lines to nodes. */
#pragma once

#include "logs/analysis/findings.h"

/* Sets `peer` in the entries and `shares_name_with` in the nodes. */
void nodes_resolve_peers(struct analysis *analysis);
