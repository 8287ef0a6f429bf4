/* Guests send their listeners to a socket in the sandbox's abstract namespace. */
#include "systems/disk/listeners.h"

#ifdef __linux__
#include <errno.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "systems/disk/operations.h"
#include "systems/node/sandbox.h"
#include "systems/node/syscall_filter.h"

/* Linux 5.19: once we have received a call, only a fatal signal ends it, as with a real disk. */
enum { WAIT_KILLABLE = 1 << 5 };
/* Linux 6.6: switch directly between the caller and the listener on one CPU. */
#define SET_FLAGS SECCOMP_IOW(4, uint64_t)
enum { SYNC_WAKE_UP = 1 };

int listener_install(void) {
    struct syscall_filter filter = { .includes_32_bit = true };
    disk_operation_add_rules(&filter);

    /* TSYNC_ESRCH has no effect here, but is rejected by kernels that cannot continue a call. */
    const int fd = syscall_filter_install(
        &filter, SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_TSYNC_ESRCH, WAIT_KILLABLE);
    if (fd >= 0)
        (void)ioctl(fd, SET_FLAGS, SYNC_WAKE_UP);

    return fd;
}

void listener_skip_sync(void) {
    struct syscall_filter filter = {};
    syscall_filter_add(&filter, SCMP_ACT_ERRNO(0), SYS_sync, NULL, 0);
    (void)syscall_filter_install(&filter, 0, 0);
}

bool listener_receive(int listener_fd, struct seccomp_notif *out) {
    *out = (struct seccomp_notif){};
    return ioctl(listener_fd, SECCOMP_IOCTL_NOTIF_RECV, out) == 0;
}

bool listener_is_waiting(int listener_fd, uint64_t id) {
    return ioctl(listener_fd, SECCOMP_IOCTL_NOTIF_ID_VALID, &id) == 0 || errno != ENOENT;
}

bool listener_reply(int listener_fd, uint64_t id, int error) {
    const bool continues = error == LISTENER_CONTINUE;
    struct seccomp_notif_resp response = { .id = id,
                                           .error = continues ? 0 : -error,
                                           .flags =
                                               continues ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0 };
    /* While we are traced, even a signal that we ignore can interrupt this. */
    int result;
    do
        result = ioctl(listener_fd, SECCOMP_IOCTL_NOTIF_SEND, &response);
    while (result < 0 && errno == EINTR);

    return result == 0;
}

/* ---- guests ---- */

#define SOCKET_NAME "ringleader-disk"
static const struct sockaddr_un address = { AF_UNIX, "\0" SOCKET_NAME };
constexpr socklen_t ADDRESS_BYTES = offsetof(struct sockaddr_un, sun_path) + sizeof SOCKET_NAME;

void listener_join_as_guest(void) {
    const int socket_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (socket_fd < 0)
        return;

    /* Without a receiver for the listener, each intercepted call would fail. */
    if (connect(socket_fd, (const struct sockaddr *)&address, ADDRESS_BYTES) == 0) {
        const int listener_fd = listener_install();
        (void)sandbox_send_fd(socket_fd, listener_fd);
        if (listener_fd >= 0)
            close(listener_fd);
    }

    close(socket_fd);
}

static bool watch(const struct guests *self, int fd) {
    struct epoll_event event = { .events = EPOLLIN, .data.fd = fd };
    return epoll_ctl(self->epoll_fd, EPOLL_CTL_ADD, fd, &event) == 0;
}

bool guests_open(struct guests *self) {
    self->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    self->socket_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    return self->epoll_fd >= 0 && self->socket_fd >= 0 &&
           bind(self->socket_fd, (const struct sockaddr *)&address, ADDRESS_BYTES) == 0 &&
           watch(self, self->socket_fd);
}

int guests_next(struct guests *self) {
    struct epoll_event event;
    if (epoll_wait(self->epoll_fd, &event, 1, 0) != 1)
        return GUESTS_NO_CALL;

    if (event.data.fd == self->socket_fd) {
        const int listener_fd = sandbox_receive_fd(self->socket_fd);
        return listener_fd >= 0 && watch(self, listener_fd) ? GUESTS_NO_CALL : GUESTS_UNOBSERVED;
    }
    if ((event.events & EPOLLIN) != 0)
        return event.data.fd;

    /* The guest is gone.  A child of ours may still have a copy of the descriptor. */
    (void)epoll_ctl(self->epoll_fd, EPOLL_CTL_DEL, event.data.fd, NULL);
    close(event.data.fd);
    return GUESTS_NO_CALL;
}
#endif
