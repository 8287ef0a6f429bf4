/* Walks the path name by name, and replaces each link with its target. */
#include "systems/disk/caller_path.h"

#ifdef __linux__
#include <fcntl.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "core/base/text.h"

enum { LINKS_MAX = 40 }; /* as in the kernel */

static bool begin_at(const struct caller_path *self, bool is_absolute, char out[static PATH_MAX]) {
    if (is_absolute && !self->is_dir_root)
        return text_format_exact(out, PATH_MAX, "/proc/%d/root", self->thread);
    if (self->dir_fd == AT_FDCWD)
        return text_format_exact(out, PATH_MAX, "/proc/%d/cwd", self->thread);
    return text_format_exact(out, PATH_MAX, "/proc/%d/fd/%d", self->thread, self->dir_fd);
}

/* Returns true if the first `length` bytes of `path` name a directory of /proc. */
static bool is_in_proc(char *path, size_t length) {
    struct statfs system;
    path[length] = '\0';
    const bool is_proc = statfs(path, &system) == 0 && system.f_type == PROC_SUPER_MAGIC;
    path[length] = '/';
    return is_proc;
}

bool caller_path_resolve(const struct caller_path *self, char out[static PATH_MAX]) {
    char rest[PATH_MAX], target[PATH_MAX];
    int link_count = 0;
    bool fits = text_copy_exact(rest, sizeof rest, self->path) && begin_at(self, *rest == '/', out);

    for (const char *at = rest; fits && *(at += strspn(at, "/")) != '\0';) {
        const size_t parent = strlen(out), name = strcspn(at, "/");
        fits = text_format_exact(out + parent, PATH_MAX - parent, "/%.*s", (int)name, at);
        at += name;
        const bool follows = fits && (*at != '\0' || self->follows_last);
        const ssize_t length = follows ? readlink(out, target, sizeof target) : -1;
        if (length <= 0)
            continue;

        if (is_in_proc(out, parent)) {
            /* The other links there, such as fd/2, mean the same to everybody. */
            if (text_equal(out + parent, "/self") || text_equal(out + parent, "/thread-self"))
                fits = text_format_exact(out + parent, PATH_MAX - parent, "/%d", self->thread);
            continue;
        }

        out[parent] = '\0';
        fits = ++link_count <= LINKS_MAX && (size_t)length < sizeof target &&
               text_copy_exact(target + length, sizeof target - (size_t)length, at) &&
               text_copy_exact(rest, sizeof rest, target) &&
               (*rest != '/' || begin_at(self, true, out));
        at = rest;
    }

    return fits;
}
#endif
