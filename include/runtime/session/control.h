/* Serves the control socket of a run, through which `ringleader do` executes statements.
 *
 * A caller sends the text of a batch (core/scenario/batch.h), followed by a NUL.  Once the batch
 * has ended, it receives one line with the JSON object that assets/manual/tests.md describes.  A
 * batch without statements ends at once, even while the cluster is starting.  A caller that closes
 * its connection cancels its batch.  Otherwise the connection stays open until the run ends.
 *
 * Nothing here blocks, and all calls come from the session's thread.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/checker/monitor.h"
#include "core/scenario/runner.h"
#include "core/trace/event.h"
#include "runtime/session/engine.h"
#include "runtime/threads/sys.h"

struct control;

struct control_options {
    bool is_enabled;
    bool is_read_only; /* refuse statements that affect nodes or links */
    /* If not 0, the run fails unless it has a socket, whose ID is this number or a higher one.
     * Otherwise the IDs start at the process ID, and the run can do without a socket. */
    long required_id;
};

/* Creates the socket.  Sets *out to NULL if the run has none.  Errors: those of
 * control_socket_listen(), if the socket is required. */
enum err control_open(const struct control_options *options, struct control **out,
                      struct err_info *info);
/* Sets the monitor, which is borrowed.  Call once, before the run's first event. */
void control_attach(struct control *self, struct monitor *monitor);
/* Disconnects all callers, removes the socket, and sets *self to NULL, which it may already be. */
void control_close(struct control **self);

/* Accepts callers, reads their requests, and starts or cancels their batches. */
void control_receive(struct control *self, const struct engine *engine);
/* Returns the descriptors on which a request may arrive.  `self` may be NULL. */
struct wake_fds control_wake_fds(const struct control *self);
/* Returns true if a batch is running.  `self` may be NULL. */
bool control_is_busy(const struct control *self);

/* These apply the batch functions of the same names to all batches.  control_next() also replies to
 * the callers whose batches have ended, and returns RUNNER_WAIT instead of RUNNER_DONE. */
void control_handle_time(struct control *self, int64_t now_us);
void control_handle_event(struct control *self, const struct event *event);
void control_next(struct control *self, int64_t now_us, int64_t effect_timeout_us,
                  struct runner_action *out);
