/* The socket on which a member's commands ask for fencing.
 *
 * It belongs to the member's first process, which only passes lines on.  It reports a request as
 * "fence CALLER REQUEST", and ringleader answers with "fence CALLER ANSWER" (fencing.h). */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#define FENCE_PREFIX "fence "
/* An environment variable: the name of the socket, in the abstract namespace of the node. */
#define FENCE_SOCKET_VARIABLE "FENCE_SOCKET"
#define FENCE_SOCKET_NAME "ringleader-fence"

enum { FENCE_CALLERS_MAX = 16 }; /* in one node; more wait in the kernel */

struct fence_caller {
    bool is_connected, has_request;
    int fd;
    char request[64];
    size_t length;
};

/* It begins as zeroes, and then does nothing. */
struct fence_socket {
    bool is_listening;
    int listener;
    struct fence_caller caller[FENCE_CALLERS_MAX];
};

/* Opens the socket.  False: see errno.  All of this is only for Linux. */
bool fence_socket_open(struct fence_socket *self);
/* Reports the requests that have come.  It never waits. */
void fence_socket_serve(struct fence_socket *self);
/* Takes "CALLER ANSWER". */
void fence_socket_reply(struct fence_socket *self, const char *arguments);
