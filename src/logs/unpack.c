#include "logs/unpack.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <zstd.h>
#include <zstd_errors.h>

enum { CHUNK_BYTES = 65536, MAGIC_BYTES = 6 };

struct source {
    struct unpacking *job;
    struct piece unused; /* of `in` */
    bool ended;
    char in[CHUNK_BYTES], out[CHUNK_BYTES];
};

/* As read(); it also waits for a descriptor that would not. */
static ssize_t read_some(int fd, char *buffer, size_t bytes) {
    for (;;) {
        const ssize_t got = read(fd, buffer, bytes);
        if (got >= 0 || (errno != EINTR && errno != EAGAIN)) return got;
        (void)poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, -1);
    }
}

/* Sees to it that `least` bytes are unused, unless the end comes first. */
static enum err fill(struct source *self, size_t least, struct err_info *info) {
    struct piece *head = &self->job->head;
    if (self->unused.length == 0) self->unused.at = self->in;
    while (self->unused.length < least && !self->ended) {
        char *to = self->in + self->unused.length;
        const size_t room = sizeof self->in - self->unused.length;
        ssize_t got = (ssize_t)(head->length < room ? head->length : room);
        if (got > 0) {
            memcpy(to, head->at, (size_t)got);
            *head = (struct piece){ head->at + got, head->length - (size_t)got };
        } else if ((got = read_some(self->job->fd, to, room)) < 0) {
            return err_say(info, ERR_READ, "cannot read %s: %s", self->job->path, strerror(errno));
        }
        self->unused.length += (size_t)got;
        self->ended = got == 0;
    }
    return ERR_NONE;
}

static void use(struct source *self, size_t bytes) {
    self->unused = (struct piece){ self->unused.at + bytes, self->unused.length - bytes };
}

static enum err hand(struct source *self, struct piece bytes, struct err_info *info) {
    return bytes.length > 0 ? self->job->takes(self->job->context, bytes, info) : ERR_NONE;
}

static enum err pass_on(struct source *self, struct err_info *info) {
    enum err err = ERR_NONE;
    while (err == ERR_NONE && self->unused.length > 0) {
        err = hand(self, self->unused, info);
        use(self, self->unused.length);
        if (err == ERR_NONE) err = fill(self, 1, info);
    }
    return err;
}

static enum err unpack_zstd(struct source *self, struct err_info *info) {
    ZSTD_DCtx *context = ZSTD_createDCtx();
    enum err err = context != NULL ? ERR_NONE : ERR_NO_MEMORY;
    size_t wanted = 1; /* 0 at the end of a frame */
    for (bool full = false; err == ERR_NONE && (self->unused.length > 0 || (full && wanted > 0));) {
        ZSTD_inBuffer in = { self->unused.at, self->unused.length, 0 };
        ZSTD_outBuffer out = { self->out, sizeof self->out, 0 };
        wanted = ZSTD_decompressStream(context, &out, &in);
        if (ZSTD_isError(wanted)) {
            if (ZSTD_getErrorCode(wanted) == ZSTD_error_memory_allocation) err = ERR_NO_MEMORY;
            break;
        }
        use(self, in.pos);
        full = out.pos == out.size;
        err = hand(self, (struct piece){ self->out, out.pos }, info);
        if (err == ERR_NONE) err = fill(self, 1, info);
    }
    ZSTD_freeDCtx(context);
    self->job->broken = wanted != 0;
    return err == ERR_NO_MEMORY ? err_say(info, err, "%s", err_text(err)) : err;
}

/* ---- by another program --------------------------------------------------------------------- */

/* `PROGRAM -dc` with the socket for its input and output; returns an errno. */
static int spawn(const char *program, int socket, pid_t *out) {
    char name[8], option[] = "-dc";
    char *const arguments[] = { name, option, NULL };
    text_copy(name, sizeof name, program);
    posix_spawn_file_actions_t actions;
    int error = posix_spawn_file_actions_init(&actions);
    if (error != 0) return error;
    error = posix_spawn_file_actions_adddup2(&actions, socket, STDIN_FILENO);
    if (error == 0) error = posix_spawn_file_actions_adddup2(&actions, socket, STDOUT_FILENO);
    if (error == 0)
        error = posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    if (error == 0) error = posix_spawnp(out, name, &actions, NULL, arguments, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    return error;
}

/* Sends what there is room for.  *sending is false once all is sent, or no more is taken. */
static enum err send_some(struct source *self, int socket, bool *sending, struct err_info *info) {
    const ssize_t sent =
        send(socket, self->unused.at, self->unused.length, MSG_DONTWAIT | MSG_NOSIGNAL);
    const bool refused = sent < 0 && errno != EAGAIN && errno != EINTR;
    if (sent > 0) use(self, (size_t)sent);
    const enum err err = fill(self, 1, info);
    *sending = !refused && self->unused.length > 0;
    if (!*sending) (void)shutdown(socket, SHUT_WR);
    return err;
}

static enum err converse(struct source *self, int socket, struct err_info *info) {
    enum err err = ERR_NONE;
    for (bool sending = true; err == ERR_NONE;) {
        struct pollfd wait = { .fd = socket, .events = sending ? POLLIN | POLLOUT : POLLIN };
        if (poll(&wait, 1, -1) < 0 && errno != EINTR)
            return err_say(info, ERR_READ, "cannot read %s: %s", self->job->path, strerror(errno));
        if ((wait.revents & ~POLLOUT) != 0) {
            const ssize_t got = read_some(socket, self->out, sizeof self->out);
            if (got <= 0) break;
            err = hand(self, (struct piece){ self->out, (size_t)got }, info);
        }
        if (err == ERR_NONE && (wait.revents & POLLOUT) != 0)
            err = send_some(self, socket, &sending, info);
    }
    return err;
}

static enum err unpack_by(struct source *self, const char *program, struct err_info *info) {
    const char *path = self->job->path;
    int ends[2], status = 0;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        return err_say(info, ERR_NO_FD, "cannot unpack %s: %s", path, strerror(errno));
    pid_t child;
    const int error = spawn(program, ends[1], &child);
    (void)close(ends[1]);
    const enum err err = error == 0 ? converse(self, ends[0], info) : ERR_READ;
    (void)close(ends[0]);
    if (error == ENOENT)
        return err_say(info, err, "%s is packed by %s, which is not installed", path, program);
    if (error != 0)
        return err_say(info, err, "cannot start %s for %s: %s", program, path, strerror(error));
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
    self->job->broken = status != 0;
    return err;
}

static bool begins_with(const struct source *self, const char *magic) {
    return self->unused.length >= strlen(magic) &&
           memcmp(self->unused.at, magic, strlen(magic)) == 0;
}

static enum err unpack_source(struct source *self, struct err_info *info) {
    const enum err err = fill(self, MAGIC_BYTES, info);
    if (err != ERR_NONE) return err;
    if (begins_with(self, "\x28\xB5\x2F\xFD")) return unpack_zstd(self, info);
    if (begins_with(self, "\x1F\x8B")) return unpack_by(self, "gzip", info);
    if (begins_with(self, "\3757zXZ")) return unpack_by(self, "xz", info);
    if (begins_with(self, "BZh") && self->unused.length > 3 && is_digit(self->unused.at[3]))
        return unpack_by(self, "bzip2", info);
    return pass_on(self, info);
}

enum err unpack(struct unpacking *job, struct err_info *info) {
    struct source *self = malloc(sizeof *self);
    if (self == NULL) return err_say(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
    self->job = job;
    self->unused = (struct piece){ 0 };
    self->ended = false;
    const enum err err = unpack_source(self, info);
    free(self);
    return err;
}
