/* Writes and mounts the files of name resolution. */
#include "systems/node/resolver.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/node_names.h"
#include "systems/network/external_client.h"
#include "systems/node/sandbox.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/system_setup.h"

#ifdef __linux__
#include <sys/mount.h>
#endif

#define NSSWITCH_NAME "nsswitch.conf"
enum { FILE_BYTES = 8192 };

static bool write_whole(int fd, const char *data, size_t bytes) {
    return write(fd, data, bytes) == (ssize_t)bytes;
}

/* The file is mounted, so it cannot be replaced.  It is not truncated either, since a lookup would
 * then find it empty. */
static bool overwrite(const char *path, const struct text *content) {
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (fd < 0)
        return false;

    const bool is_written = write_whole(fd, content->data, content->length);
    return close(fd) == 0 && is_written;
}

/* Pads the address, so that the file always has the same length. */
static void append_line(struct short_text address, bool resolves, const char *name,
                        struct text *out) {
    text_appendf(out, "%-16s %s\n", resolves ? address.data : text_temp("#%s", address.data), name);
}

struct short_text resolver_address(const struct resolver *self, uint8_t node) {
    return node_address(node, self->addresses.generation[node]);
}

/* Returns the node that a sandbox knows as `store`, or NODE_NONE. */
static uint8_t entry_node_of(const struct resolver *self, uint8_t id) {
    const struct node_set store = header_store_nodes(self->header);
    if (id == EXTERNAL_APP)
        return self->app_entry_node;
    return id == CLIENT_EXTERNAL || set_has(store, id) ? NODE_NONE : set_first(store);
}

/* A reverse lookup returns the first line with an address, so the nodes' own names come first. */
static void format_hosts(const struct resolver *self, uint8_t id, struct text *out) {
    const struct node_set unresolved = self->addresses.unresolved;
    text_append(out, "127.0.0.1 localhost\n");
    for (uint8_t node = 0; node < self->header->cluster.node_count; node++)
        append_line(resolver_address(self, node), node == id || !set_has(unresolved, node),
                    header_node_name(self->header, node).data, out);
    append_line(node_address(SANDBOX_EXTERNAL, 0), true, EXTERNAL_CLIENT_NAME, out);
    append_line(node_address(SANDBOX_APP, 0), true, APP_NAME, out);

    const uint8_t entry = entry_node_of(self, id);
    if (entry != NODE_NONE)
        append_line(resolver_address(self, entry), !set_has(unresolved, entry),
                    text_temp("store %s", self->system_name), out);

    const bool has_leader = self->leader != NODE_NONE;
    append_line(has_leader ? resolver_address(self, self->leader) : (struct short_text){},
                has_leader, LEADER_HOST_NAME, out);
}

void resolver_hosts_path(const struct resolver *self, uint8_t id, char out[RESOLVER_PATH_BYTES]) {
    ENSURE(text_format_exact(out, RESOLVER_PATH_BYTES, "%s/hosts-%u", self->dir, id));
}

bool resolver_write(const struct resolver *self) {
    for (uint8_t id = 0; id < SANDBOXES_MAX; id++) {
        if (id >= self->header->cluster.node_count && id < CLIENT_EXTERNAL)
            continue;

        char path[RESOLVER_PATH_BYTES];
        struct text hosts = text_local(FILE_BYTES);
        resolver_hosts_path(self, id, path);
        format_hosts(self, id, &hosts);
        if (!overwrite(path, &hosts))
            return false;
    }

    return true;
}

/* Keeps the machine's sources of users and groups.  Another source of hosts would turn "no such
 * host" into a temporary failure, or send the query to a daemon of the machine. */
static bool write_nsswitch(const struct resolver *self) {
    static const char hosts[] = "hosts: files\n";
    char path[RESOLVER_PATH_BYTES], *line = NULL;
    ENSURE(text_format_exact(path, sizeof path, "%s/" NSSWITCH_NAME, self->dir));
    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (fd < 0)
        return false;

    bool is_written = write_whole(fd, hosts, strlen(hosts));
    FILE *machine = fopen("/etc/" NSSWITCH_NAME, "re");
    for (size_t bytes = 0; machine != NULL && getline(&line, &bytes, machine) > 0;) {
        if (!text_starts_with(line + strspn(line, " \t"), "hosts"))
            is_written &= write_whole(fd, line, strlen(line));
    }

    free(line);
    if (machine != NULL) {
        is_written &= feof(machine) != 0;
        (void)fclose(machine);
    }
    return close(fd) == 0 && is_written;
}

bool resolver_open(struct resolver *self, const char *dir) {
    ENSURE(text_copy_exact(self->dir, sizeof self->dir, dir));
    return mkdir(dir, 0700) == 0 && write_nsswitch(self) && resolver_write(self);
}

#ifdef __linux__
bool resolver_mount(const char *path) {
    char nsswitch[PATH_MAX];
    const char *slash = strrchr(path, '/');
    errno = ENOENT;
    if (slash == NULL || !text_format_exact(nsswitch, sizeof nsswitch, "%.*s/" NSSWITCH_NAME,
                                            (int)(slash - path), path))
        return false;

    /* glibc asks the machine's nscd before it reads any file.  musl has no nsswitch.conf. */
    return mount(path, "/etc/hosts", NULL, MS_BIND, NULL) == 0 &&
           (mount(nsswitch, "/etc/" NSSWITCH_NAME, NULL, MS_BIND, NULL) == 0 || errno == ENOENT) &&
           (mount("tmpfs", "/run/nscd", "tmpfs", MS_RDONLY, NULL) == 0 || errno == ENOENT);
}
#endif
