/* Hints at why nodes that report their roles have failed.  Each returns whether it wrote one. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

struct monitor;

/* If nobody was ever elected but a node has reported a role like "master", explains that only
 * "leader" counts. */
bool hint_misnamed_role(const struct monitor *monitor, struct text *out);
/* If a leader was missed among nodes that may have no vote, tells how to say who votes. */
bool hint_non_voters(const struct monitor *monitor, struct text *out);
/* Gives the first of all hints that applies.  A program shows that it leads by reporting its role,
 * or by sending the type of message that --set leader-sends names.  If that never happened, the
 * last hint lists the types that were sent. */
bool hint_for_program(const struct monitor *monitor, struct text *out);
