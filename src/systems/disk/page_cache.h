/* Knows which of a node's writes a power loss would destroy, and destroys them.  Linux only.
 *
 * It sees each disk operation of the node's processes before the kernel executes it.  A power loss
 * returns each file in the node's directory to the content that it had when it was last synced,
 * renamed over another file, or written back (undo_log.h).  Names stay as they are.
 *
 * Whatever may have been synced unobserved is kept, and reported as untested.
 */
#pragma once

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

#include "systems/disk/running_calls.h"
#include "systems/disk/undo_log.h"
#include "systems/subject/trace/power_loss.h"

/* All are borrowed, and from realpath(); all but `node` may be NULL. */
struct page_cache_dirs {
    const char *node;
    const char *shared, *current; /* a server's writes there are reported, as on any disk */
    const char *run, *logs;       /* our own files, even if they are in `current` */
};

/* Initialize with page_cache_init().  Must not be moved. */
struct page_cache {
    struct page_cache_dirs dirs;
    dev_t node_device, current_device;
    struct undo_log log;
    struct running_calls running;
    enum untested_writes untested; /* once it is set, all files are kept */
    int64_t next_expiry_us;
    bool has_changeable_mapping; /* until there is one, mprotect() needs no closer look */

    /* Of io_uring. */
    bool has_ring, has_server_ring;
    bool has_read_ring; /* the requests of a ring have proved to be visible */
    bool has_file_ring; /* and some did more than to poll */
};

void page_cache_init(struct page_cache *self, struct page_cache_dirs dirs);

/* Call just before `call` continues.  `is_server` is false for a client or an operator's command.
 */
void page_cache_observe(struct page_cache *self, const struct seccomp_notif *call, bool is_server,
                        int64_t now_us);
/* Keeps all files from now on. */
void page_cache_give_up(struct page_cache *self, enum untested_writes reason);
/* Makes all writes so far durable. */
void page_cache_sync(struct page_cache *self);
/* Frees what has been written back.  Call several times a second. */
void page_cache_tick(struct page_cache *self, int64_t now_us);

/* Returns true if the server may read or write files through io_uring. */
bool page_cache_suspects_io_uring(const struct page_cache *self);

/* Undoes what was not durable at now_us.  All processes must have been killed and awaited.  Returns
 * 0, or an errno if a file could not be restored. */
int page_cache_drop(struct page_cache *self, int64_t now_us, struct power_loss *out);
#endif
