/* Matches the sockets of /proc/net/tcp with the descriptors of each process, by their inodes. */
#include "systems/network/intermediary.h"

#include <dirent.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/procfs.h"

#define POLL_INTERVAL_US US_PER_S
enum { OUTGOING_MAX = 256, LISTENERS_MAX = 32 };

/* Recognized by name, because their connections may be Unix sockets or too short-lived to be
 * seen. */
static const char *const known_names[] = { "pgbouncer", "pgpool",     "pgcat",    "odyssey",
                                           "haproxy",   "envoy",      "proxysql", "mysqlrouter",
                                           "maxscale",  "nutcracker", "predixy",  "socat" };

struct sockets {
    unsigned long outgoing[OUTGOING_MAX]; /* the inodes of the connections to nodes */
    size_t outgoing_count;
    struct listener {
        unsigned long inode, port;
        bool is_used; /* has a connection from inside the sandbox, possibly in TIME_WAIT */
    } listener[LISTENERS_MAX];
    size_t listener_count, used_port_count;
};

/* A row of /proc/net/tcp.  All fields except the inode are hexadecimal. */
struct tcp_row {
    char address[33], port[5], peer[33], peer_port[5], state[3], inode[21];
};

static void add_socket(struct sockets *self, const struct tcp_row *tcp_row) {
    const unsigned long inode = strtoul(tcp_row->inode, NULL, 10);
    if (text_equal(tcp_row->state, "0A") && self->listener_count < LISTENERS_MAX)
        self->listener[self->listener_count++] =
            (struct listener){ inode, strtoul(tcp_row->port, NULL, 16), false };
    else if (!text_equal(tcp_row->state, "0A") && !text_equal(tcp_row->address, tcp_row->peer) &&
             inode != 0 && self->outgoing_count < OUTGOING_MAX)
        self->outgoing[self->outgoing_count++] = inode;
}

static void add_local_connection(struct sockets *self, const struct tcp_row *tcp_row) {
    if (text_equal(tcp_row->state, "0A") || !text_equal(tcp_row->address, tcp_row->peer))
        return;

    bool is_new = false;
    for (struct listener *at = self->listener; at < self->listener + self->listener_count; at++) {
        if (at->port == strtoul(tcp_row->port, NULL, 16) ||
            at->port == strtoul(tcp_row->peer_port, NULL, 16)) {
            is_new |= !at->is_used;
            at->is_used = true;
        }
    }

    self->used_port_count += is_new;
}

static void read_sockets(struct sockets *self,
                         void (*visit)(struct sockets *, const struct tcp_row *)) {
    static const char *const paths[] = { "/proc/net/tcp", "/proc/net/tcp6" };
    for (size_t i = 0; i < COUNT_OF(paths); i++) {
        char line[256];
        struct tcp_row tcp_row;
        FILE *file = fopen(paths[i], "re");
        if (file == NULL)
            continue;

        while (fgets(line, sizeof line, file) != NULL) {
            if (sscanf(line, "%*s %32[0-9A-F]:%4s %32[0-9A-F]:%4s %2s %*s %*s %*s %*s %*s %20s",
                       tcp_row.address, tcp_row.port, tcp_row.peer, tcp_row.peer_port,
                       tcp_row.state, tcp_row.inode) == 6)
                visit(self, &tcp_row);
        }
        fclose(file);
    }
}

static bool is_known(const char *name) {
    for (size_t i = 0; i < COUNT_OF(known_names); i++) {
        if (text_equal(name, known_names[i]))
            return true;
    }

    return false;
}

/* In a container that cannot mount its own /proc, /proc lists the processes of the whole
 * machine. */
static bool is_in_sandbox(const struct procfs_process *process) {
    struct stat self_ns, other;
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/ns/net", (long)process->pid));
    return stat("/proc/self/ns/net", &self_ns) == 0 && stat(path, &other) == 0 &&
           self_ns.st_ino == other.st_ino;
}

static bool is_intermediary(const struct procfs_process *process, const struct sockets *sockets,
                            bool has_local_clients) {
    if (is_known(process->name))
        return is_in_sandbox(process);
    if (!has_local_clients)
        return false;

    bool reaches_node = false, accepts = false;
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/fd", (long)process->pid));
    DIR *descriptors = opendir(path);
    if (descriptors == NULL)
        return false;

    for (const struct dirent *entry; (entry = readdir(descriptors)) != NULL;) {
        char target[40] = "";
        if (readlinkat(dirfd(descriptors), entry->d_name, target, sizeof target - 1) < 0 ||
            !text_starts_with(target, "socket:["))
            continue;

        const unsigned long inode = strtoul(target + strlen("socket:["), NULL, 10);
        for (size_t i = 0; i < sockets->outgoing_count; i++)
            reaches_node |= sockets->outgoing[i] == inode;
        for (size_t i = 0; i < sockets->listener_count; i++)
            accepts |= sockets->listener[i].is_used && sockets->listener[i].inode == inode;
    }

    closedir(descriptors);
    return reaches_node && accepts;
}

bool intermediary_poll(struct intermediary *self, int64_t now_us, bool uses_request_option) {
    if (self->name[0] != '\0' || now_us - self->polled_us < POLL_INTERVAL_US)
        return false;

    struct sockets sockets = { .outgoing_count = 0 };
    self->polled_us = now_us;
    read_sockets(&sockets, add_socket);
    if (sockets.listener_count > 0)
        read_sockets(&sockets, add_local_connection);

    DIR *proc = opendir("/proc");
    if (proc == NULL)
        return false;

    for (struct procfs_process process;
         self->name[0] == '\0' && procfs_read_next(proc, &process);) {
        if (is_intermediary(&process, &sockets, sockets.used_port_count > uses_request_option))
            text_format(self->name, sizeof self->name, "%s", process.name);
    }

    closedir(proc);
    return self->name[0] != '\0';
}
