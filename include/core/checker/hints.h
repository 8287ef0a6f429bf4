/* Hints about the likely cause of a failure, for nodes that report their own roles.  Each function
 * returns true if it wrote a hint. */
#pragma once

#include "core/base/text.h"

struct monitor;

/* Explains that only the role "leader" counts, if no leader was elected but a node reported a role
 * such as "master". */
bool hint_misnamed_role(const struct monitor *monitor, struct text *out);
/* Writes the first hint that applies to a node program.  If none applies and no node reported a
 * role or sent the message type of --set leader-sends, lists the message types that were sent. */
bool hint_for_program(const struct monitor *monitor, struct text *out);
