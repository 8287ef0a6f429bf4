/* Intercepts the disk operations of processes with seccomp (seccomp_unotify(2), Linux 5.7).  Linux
 * only.
 *
 * A process installs the filter for itself and its children, and passes the listener, through which
 * their calls are received and answered, to the sandbox's init process.  The server has one
 * listener.  Each guest, which is a client, a query or a command of `exec`, has its own.
 */
#pragma once

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

/* Installs the filter, and returns the listener or -1. */
int listener_install(void);
/* The alternative for a process that is not intercepted: its sync() does nothing, instead of
 * writing back the files of the whole machine. */
void listener_skip_sync(void);

/* Returns false if the caller has died meanwhile.  Requires POLLIN on the listener. */
bool listener_receive(int listener_fd, struct seccomp_notif *out);
/* Returns true if the caller of the received call `id` is still alive. */
bool listener_is_waiting(int listener_fd, uint64_t id);

enum { LISTENER_CONTINUE = -1 };
/* Continues the system call `id` if `error` is LISTENER_CONTINUE, and otherwise completes it with
 * that errno (0: success).  Returns false if the caller has died. */
bool listener_reply(int listener_fd, uint64_t id, int error);

/* Makes this process a guest of the sandbox that it is in, if that takes guests. */
void listener_join_as_guest(void);

struct guests {
    int epoll_fd;  /* readable when guests_next() has work; -1: no guests are taken */
    int socket_fd; /* on which listeners arrive */
};

/* Begins to take guests in this sandbox.  Returns false and sets errno on failure. */
bool guests_open(struct guests *self);

enum { GUESTS_NO_CALL = -1, GUESTS_UNOBSERVED = -2 };
/* Returns the listener of a guest with a waiting call, GUESTS_UNOBSERVED if a guest could not
 * install the filter, or GUESTS_NO_CALL. */
int guests_next(struct guests *self);
#endif
