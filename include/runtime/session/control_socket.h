/* Creates and finds the control sockets (control.h) of a user's running clusters.
 *
 * A cluster's socket is DIR/ID.sock.  DIR is $RINGLEADER_SOCKET_DIR, or else /tmp/ringleader-UID,
 * so that every terminal finds it.  It must belong to the user, and be closed to all others.  Both
 * ends of a connection also check that the other has their user ID.
 */
#pragma once

#include <sys/types.h>

#include "core/base/error.h"

/* Selects a cluster for the commands that run on its application's host. */
#define CONTROL_RUN_VARIABLE "RINGLEADER_RUN"

enum {
    CONTROL_PATH_BYTES = 104, /* the smallest sun_path among the platforms */
    CONTROL_REQUEST_BYTES_MAX = 65536,
    CONTROL_REPLY_BYTES = 16384,
};

/* Stores the path of DIR, which need not exist.  Returns false if it is too long for a socket. */
bool control_socket_dir(char out[CONTROL_PATH_BYTES]);

/* ---- for a cluster ---- */

struct control_listener {
    int fd;
    long id;
    char path[CONTROL_PATH_BYTES];
};

/* Listens with the first free ID from `first_id` on.  A process ID may be taken, since processes in
 * different containers can have the same.  Errors: ERR_WRITE and ERR_NO_FD. */
enum err control_socket_listen(struct control_listener *self, long first_id, struct err_info *info);
/* Returns the ID with which this process has most recently listened, or 0. */
long control_socket_own_id(void);
/* Returns a non-blocking connection, or -1 if none is pending or it is another user's. */
int control_socket_accept(const struct control_listener *self);
/* Stops listening, and removes the socket. */
void control_socket_close(struct control_listener *self);

/* ---- for a caller ---- */

struct control_call {
    int fd; /* the caller closes it; becomes readable when the cluster ends */
    long id;
    pid_t pid;                       /* of the cluster's process; 0 if the caller cannot see it */
    char reply[CONTROL_REPLY_BYTES]; /* a valid JSON object */
};

/* Sends statements to the cluster with this `id`, and waits for the reply.  If `id` is 0, the
 * cluster is that of CONTROL_RUN_VARIABLE, or else the only one.  Returns ERR_USAGE if there is no
 * such cluster, or several.  Returns ERR_READ if DIR is not private, or the cluster ends before it
 * replies. */
enum err control_socket_call(long id, const char *statements, struct control_call *out,
                             struct err_info *info);
