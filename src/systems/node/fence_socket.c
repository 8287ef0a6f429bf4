/* Relays fencing requests from a node's processes to ringleader, and the replies back. */
#include "systems/node/fence_socket.h"

#ifdef __linux__
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "core/base/text.h"
#include "systems/node/sandbox_io.h"

bool fence_socket_open(struct fence_socket *self) {
    const struct sockaddr_un address = { AF_UNIX, "\0" FENCE_SOCKET_NAME };
    const socklen_t bytes = offsetof(struct sockaddr_un, sun_path) + sizeof FENCE_SOCKET_NAME;

    self->listen_fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    self->is_listening = self->listen_fd >= 0 &&
                         bind(self->listen_fd, (const struct sockaddr *)&address, bytes) == 0 &&
                         listen(self->listen_fd, SOMAXCONN) == 0;
    return self->is_listening;
}

/* Returns true once the request is complete: at a newline, at EOF, or when the buffer is full. */
static bool read_request(struct fence_caller *caller) {
    const ssize_t count = read(caller->fd, caller->request + caller->length,
                               sizeof caller->request - 1 - caller->length);
    if (count <= 0)
        return count == 0 || errno != EAGAIN;

    caller->length += (size_t)count;
    char *end = strchr(caller->request, '\n');
    if (end != NULL)
        *end = '\0';
    return end != NULL;
}

void fence_socket_serve(struct fence_socket *self) {
    bool may_have_more = true;
    for (int i = 0; self->is_listening && i < FENCE_CALLERS_MAX; i++) {
        struct fence_caller *caller = &self->callers[i];
        if (!caller->is_connected && may_have_more) {
            caller->fd = accept4(self->listen_fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
            caller->is_connected = caller->fd >= 0;
            may_have_more = caller->is_connected;
        }

        if (caller->is_connected && !caller->has_request && read_request(caller)) {
            caller->has_request = true;
            sandbox_io_report(FENCE_PREFIX, text_temp("%d %s", i, caller->request));
        }
    }
}

void fence_socket_reply(struct fence_socket *self, const char *arguments) {
    char *rest;
    const unsigned long number = strtoul(arguments, &rest, 10);
    if (number >= FENCE_CALLERS_MAX || !self->callers[number].has_request)
        return;

    struct fence_caller *caller = &self->callers[number];
    const char *line = text_temp("%s\n", rest + strspn(rest, " "));
    (void)send(caller->fd, line, strlen(line), MSG_NOSIGNAL);
    close(caller->fd);
    *caller = (struct fence_caller){ .is_connected = false };
}
#endif
