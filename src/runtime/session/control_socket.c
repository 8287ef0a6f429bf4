/* Manages the socket directory, and implements both ends of a connection. */
#include "runtime/session/control_socket.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "core/base/json.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"

#define DIR_VARIABLE "RINGLEADER_SOCKET_DIR"
#define LONGEST_NAME "/2147483647.sock"
/* A cluster listens right after it has created its socket.  One that still refuses connections
 * after this time belongs to a process that was killed. */
#define STALE_AGE_S 10
#define DESCRIBE_TIMEOUT_NS (500 * NS_PER_MS) /* for a cluster's entry in the list of several */
enum { ID_ATTEMPTS_MAX = 100, LISTED_MAX = 8 };

static long own_id;

/* ---- the directory ---- */

bool control_socket_dir(char out[CONTROL_PATH_BYTES]) {
    const size_t bytes = CONTROL_PATH_BYTES - strlen(LONGEST_NAME);
    const char *chosen = getenv(DIR_VARIABLE);
    if (chosen != NULL && chosen[0] != '\0')
        return chosen[0] == '/' && text_copy_exact(out, bytes, chosen);
    return text_format_exact(out, bytes, "/tmp/ringleader-%lu", (unsigned long)geteuid());
}

/* Stores the path of the directory, creates it if necessary, and verifies that it is private. */
static bool open_dir(char path[CONTROL_PATH_BYTES], struct err_info *info) {
    struct stat status;
    if (!control_socket_dir(path))
        return err_describe(info, false,
                            DIR_VARIABLE " must be an absolute path of less than %zu bytes",
                            CONTROL_PATH_BYTES - strlen(LONGEST_NAME));
    if ((mkdir(path, 0700) != 0 && errno != EEXIST) || lstat(path, &status) != 0)
        return err_describe(info, false, "cannot create %s: %s; " DIR_VARIABLE " names another",
                            path, strerror(errno));
    if (!S_ISDIR(status.st_mode) || status.st_uid != geteuid() || (status.st_mode & 077) != 0)
        return err_describe(info, false,
                            "%s is not a directory that only you can access; remove it, or name "
                            "another in " DIR_VARIABLE,
                            path);
    return true;
}

static struct sockaddr_un address_of(const char *dir, long id) {
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    ENSURE(text_format_exact(address.sun_path, CONTROL_PATH_BYTES, "%s/%ld.sock", dir, id));
    return address;
}

/* ---- sockets ---- */

/* Makes a new descriptor non-blocking and closed on exec, and returns it.  It may be -1. */
static int prepare(int fd) {
    if (fd >= 0 && (fcntl(fd, F_SETFD, FD_CLOEXEC) != 0 || fcntl(fd, F_SETFL, O_NONBLOCK) != 0))
        sys_close(&fd);
    return fd;
}

/* Returns true if the other end has our user ID.  Sets *pid to its process ID, or 0. */
static bool is_same_user(int fd, pid_t *pid) {
#ifdef __linux__
    struct ucred peer = {};
    const bool is_known =
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) == 0;
    *pid = peer.pid;
    return is_known && peer.uid == geteuid();
#else
    uid_t user;
    gid_t group;
    *pid = 0;
    return getpeereid(fd, &user, &group) == 0 && user == geteuid();
#endif
}

/* Connects to a cluster, and fills in *out except for the reply.  Removes a stale socket. */
static bool connect_to(const char *dir, long id, struct control_call *out) {
    const struct sockaddr_un address = address_of(dir, id);
    struct stat status;
    out->id = id;
    out->fd = socket(AF_UNIX, SOCK_STREAM, 0);
    if (out->fd < 0)
        return false;

    const bool is_connected =
        connect(out->fd, (const struct sockaddr *)&address, sizeof address) == 0;
    if (!is_connected && errno == ECONNREFUSED && lstat(address.sun_path, &status) == 0 &&
        sys_wall_clock_us() / US_PER_S - status.st_mtime > STALE_AGE_S)
        (void)unlink(address.sun_path);

    out->fd = prepare(out->fd);
    if (!is_connected || !is_same_user(out->fd, &out->pid))
        sys_close(&out->fd);
    return out->fd >= 0;
}

/* ---- the cluster's end ---- */

enum err control_socket_listen(struct control_listener *self, long first_id,
                               struct err_info *info) {
    char dir[CONTROL_PATH_BYTES];
    if (!open_dir(dir, info))
        return ERR_WRITE;

    self->fd = prepare(socket(AF_UNIX, SOCK_STREAM, 0));
    if (self->fd < 0)
        return err_describe(info, ERR_NO_FD, "cannot create a socket: %s", strerror(errno));

    for (self->id = first_id; self->id < first_id + ID_ATTEMPTS_MAX; self->id++) {
        const struct sockaddr_un address = address_of(dir, self->id);
        struct control_call other;
        (void)connect_to(dir, self->id, &other); /* frees the ID if its socket is stale */
        sys_close(&other.fd);

        if (bind(self->fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
            listen(self->fd, SOMAXCONN) == 0) {
            ENSURE(text_copy_exact(self->path, sizeof self->path, address.sun_path));
            own_id = self->id;
            return ERR_NONE;
        }
        if (errno != EADDRINUSE)
            break;
    }

    sys_close(&self->fd);
    return err_describe(info, ERR_WRITE, "cannot create a socket in %s: %s", dir, strerror(errno));
}

long control_socket_own_id(void) {
    return own_id;
}

int control_socket_accept(const struct control_listener *self) {
    pid_t pid;
    int fd = prepare(accept(self->fd, NULL, NULL));
    if (fd >= 0 && !is_same_user(fd, &pid))
        sys_close(&fd);
    return fd;
}

void control_socket_close(struct control_listener *self) {
    (void)unlink(self->path);
    sys_close(&self->fd);
}

/* ---- the caller's end ---- */

/* Sends the request and reads the reply.  `timeout_ns` limits each wait, unless it is negative.  A
 * cluster may reply, and close the connection, before it has read a request that it refuses. */
static bool exchange(struct control_call *self, const char *statements, int64_t timeout_ns) {
    size_t unsent = strlen(statements) + 1, length = 0, error_offset;
    while (length == 0 || self->reply[length - 1] != '\n') {
        struct pollfd wait = { self->fd, unsent > 0 ? POLLIN | POLLOUT : POLLIN, 0 };
        if (sys_poll(&wait, 1, timeout_ns) && wait.revents == 0)
            return false;

        if (wait.revents == POLLOUT) {
            const ssize_t count = write(self->fd, statements, unsent);
            statements += count > 0 ? count : 0;
            unsent -= count > 0 ? (size_t)count : 0;
        } else if (wait.revents != 0) {
            const ssize_t count = read(self->fd, self->reply + length, sizeof self->reply - length);
            if (count <= 0)
                return false;
            length += (size_t)count;
        }
    }

    self->reply[--length] = '\0';
    return json_validate(self->reply, length, &error_offset);
}

/* Adds a line that helps the user choose this cluster. */
static void add_choice(const char *dir, long id, struct err_info *info) {
    struct control_call call;
    struct text subject = text_local(40);
    const char *value = connect_to(dir, id, &call) && exchange(&call, "", DESCRIBE_TIMEOUT_NS)
                            ? json_find(call.reply, "subject")
                            : NULL;
    if (value != NULL && json_type_of(value) == JSON_STRING)
        json_decode_string(value, &subject);

    err_info_add_detail(info, "  --run %-8ld %s", id, value != NULL ? subject.data : "(no reply)");
    sys_close(&call.fd);
}

/* Returns the number in string[0..length), or 0 if it is not a valid ID. */
static long parse_id(const char *string, size_t length) {
    uint64_t id;
    return text_parse_uint(string, length, &id) && id <= INT32_MAX ? (long)id : 0;
}

/* Sets *id to the only cluster that is running. */
static enum err find_only(const char *dir, long *id, struct err_info *info) {
    long ids[LISTED_MAX];
    int count = 0;
    DIR *entries = opendir(dir);
    if (entries == NULL)
        return err_describe(info, ERR_READ, "cannot read %s: %s", dir, strerror(errno));

    for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        struct control_call call;
        const size_t length = strcspn(entry->d_name, ".");
        const long found = parse_id(entry->d_name, length);
        if (found == 0 || !text_equal(entry->d_name + length, ".sock") ||
            !connect_to(dir, found, &call))
            continue;

        sys_close(&call.fd);
        if (count < LISTED_MAX)
            ids[count] = found;
        count++;
    }

    closedir(entries);
    if (count == 0)
        return err_describe(info, ERR_USAGE,
                            "no cluster is running; start one with `ringleader redis`, or run your "
                            "tests with `ringleader with redis -- COMMAND`");
    if (count == 1) {
        *id = ids[0];
        return ERR_NONE;
    }

    err_info_set(info, "%d clusters are running; which one?", count);
    for (int i = 0; i < count && i < LISTED_MAX; i++)
        add_choice(dir, ids[i], info);
    return ERR_USAGE;
}

enum err control_socket_call(long id, const char *statements, struct control_call *out,
                             struct err_info *info) {
    char dir[CONTROL_PATH_BYTES];
    const char *inherited = getenv(CONTROL_RUN_VARIABLE);
    if (!open_dir(dir, info))
        return ERR_READ;

    if (id == 0 && inherited != NULL && inherited[0] != '\0') {
        id = parse_id(inherited, strlen(inherited));
        if (id == 0)
            return err_describe(info, ERR_USAGE, CONTROL_RUN_VARIABLE " is `%s`; expected a number",
                                text_excerpt(inherited, 60));
    }

    const enum err err = id == 0 ? find_only(dir, &id, info) : ERR_NONE;
    if (err != ERR_NONE)
        return err;
    if (!connect_to(dir, id, out))
        return err_describe(info, ERR_USAGE, "cluster %ld is not running", id);
    if (exchange(out, statements, -1))
        return ERR_NONE;

    sys_close(&out->fd);
    return err_describe(info, ERR_READ, "the cluster ended before it replied");
}
