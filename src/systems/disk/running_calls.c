/* A short list, which is searched from end to end. */
#include "systems/disk/running_calls.h"

#ifdef __linux__
#include <errno.h>
#include <stdlib.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

void running_calls_add(struct running_calls *self, struct running_call call) {
    if (self->count == self->capacity) {
        self->capacity = 2 * self->capacity + 8;
        self->calls = xrealloc(self->calls, self->capacity * sizeof call);
    }

    self->calls[self->count++] = call;
}

void running_calls_end(struct running_calls *self, pid_t thread) {
    for (size_t i = self->count; i-- > 0;) {
        if (self->calls[i].thread == thread)
            self->calls[i] = self->calls[--self->count];
    }
}

/* The file `syscall` has "running", or the number of the call in which the thread waits, or -1. */
static bool has_ended(const struct running_call *call) {
    char path[40], text[16];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%d/syscall", call->thread));
    if (!sys_read_file(path, text, sizeof text))
        return errno == ENOENT || errno == ESRCH;

    char *end;
    const long number = strtol(text, &end, 10);
    return end != text && number != call->number;
}

void running_calls_prune(struct running_calls *self) {
    for (size_t i = self->count; i-- > 0;) {
        if (has_ended(&self->calls[i]))
            self->calls[i] = self->calls[--self->count];
    }
}

static bool is_on(const struct running_call *call, const struct stat *status) {
    return call->inode == status->st_ino && call->device == status->st_dev;
}

bool running_calls_unsettle(struct running_calls *self, const struct stat *status) {
    for (size_t i = self->count; i-- > 0;) {
        const struct running_call *call = &self->calls[i];
        if (!is_on(call, status) || call->kind == RUNNING_OVERWRITE)
            continue;

        const bool is_truncated =
            call->kind == RUNNING_TRUNCATION && (uint64_t)status->st_size <= call->bytes;
        if (!is_truncated && !has_ended(call))
            return true;
        self->calls[i] = self->calls[--self->count];
    }

    return false;
}

uint64_t running_calls_position_slack(const struct running_calls *self, const struct stat *status) {
    uint64_t bytes = 0;
    for (size_t i = 0; i < self->count; i++) {
        const struct running_call *call = &self->calls[i];
        bytes += is_on(call, status) && call->kind == RUNNING_OVERWRITE ? call->bytes : 0;
    }

    return bytes;
}
#endif
