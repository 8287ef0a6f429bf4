/* systems/outside.h - what connects the members of a run with the machine around it: their
 * environment variables, the logs that outlast it, and the time of day. */
#ifndef SYSTEMS_OUTSIDE_H
#define SYSTEMS_OUTSIDE_H

#include "systems.h"

/* A member's variables, as `struct process` takes them.
 *   shared  $SHARED_DIR */
void outside_variables(const struct host *host, const struct system_config *config,
                       const char *shared, uint8_t id, struct text *out);

/* Both do nothing where the header has no log_folder. */

/* Before members start: each is to write its log to A.log, B.log, ... there.  ERR_WRITE. */
enum err outside_keep_logs(struct host *host, struct err_info *info);
/* In a step, now and then.  Logs have the machine's time, the trace has the cluster's, which
 * pauses: a note tells the former at first, and whenever the two have moved against each other.
 *   zero_us  the machine's time at cluster time 0, since 1970, by the last note; 0 before it */
void outside_note_time(struct host *host, int64_t *zero_us);

#endif
