/* The socket on which a node's processes request fencing (powering another node off or on).
 *
 * The node's init process owns the socket and only relays lines.  It sends a request to ringleader
 * as "fence CALLER REQUEST", and ringleader replies with "fence CALLER REPLY" (fencing.h).  CALLER
 * is an index into `callers`.
 */
#pragma once

#include <stddef.h>

#define FENCE_PREFIX "fence "
/* Environment variable with the socket's name in the node's abstract namespace. */
#define FENCE_SOCKET_VARIABLE "FENCE_SOCKET"
#define FENCE_SOCKET_NAME "ringleader-fence"

enum { FENCE_CALLERS_MAX = 16 }; /* per node; further callers wait in the listen queue */

struct fence_caller {
    bool is_connected, has_request;
    int fd;
    char request[64];
    size_t length;
};

/* A zeroed struct is inactive. */
struct fence_socket {
    bool is_listening;
    int listen_fd;
    struct fence_caller callers[FENCE_CALLERS_MAX];
};

/* Opens the socket.  Returns false and sets errno on failure.  This module is Linux only. */
bool fence_socket_open(struct fence_socket *self);
/* Reports new requests to ringleader, without blocking. */
void fence_socket_serve(struct fence_socket *self);
/* `arguments` has the form "CALLER REPLY".  Sends REPLY to CALLER and closes its connection. */
void fence_socket_reply(struct fence_socket *self, const char *arguments);
