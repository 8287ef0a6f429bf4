/* What a power loss did to the disk of a real system's node. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

struct event;

/* Why data was kept although it may not have been synced.  X(symbol, name in a trace, the
 * cause).  Where several apply, the last is reported. */
#define UNTESTED_WRITES(X)                                                                         \
    X(NONE, "none", "")                                                                            \
    X(OUTSIDE, "outside", "writes outside $NODE_DIR")                                              \
    X(MAPPING, "mmap", "writes through a shared mapping (mmap)")                                   \
    X(IO_URING, "io_uring", "its use of io_uring")                                                 \
    X(32_BIT, "32-bit", "a 32-bit program")                                                        \
    X(UNSEEN, "unseen", "writes that ringleader could not observe")

enum untested_writes : uint8_t {
#define X(symbol, ...) UNTESTED_##symbol,
    UNTESTED_WRITES(X)
#undef X
    UNTESTED_COUNT
};
extern const char *const untested_writes_names[UNTESTED_COUNT];

enum { POWER_LOSS_NAME_BYTES = 64 };

struct power_loss {
    uint64_t lost_bytes;
    uint32_t file_count; /* those that lost bytes */
    enum untested_writes untested;
    char file[POWER_LOSS_NAME_BYTES];      /* the one that lost the most, within $NODE_DIR */
    char kept_file[POWER_LOSS_NAME_BYTES]; /* one with untested writes; "": all files were kept */
};

/* Part of struct system_state.  Zero-initialize before use. */
struct power_losses {
    struct power_loss latest[NODES_MAX]; /* zeroed when the node starts again */
    /* Of the whole run: the one that lost the most, and one with untested writes, if any. */
    struct power_loss largest, untested;
    uint8_t largest_node, untested_node;
};

/* Convert from and to a SYSTEM_EVENT_POWER_LOSS. */
void power_loss_store(const struct power_loss *self, struct event *event);
struct power_loss power_loss_of_event(const struct event *event);

void power_losses_handle_event(struct power_losses *self, const struct event *event);

/* Returns a size such as "300 bytes" or "12 KB". */
struct short_text power_loss_size(uint64_t bytes);
/* Appends "A lost 12 KB that was not synced, in appendonly.aof". */
void power_loss_describe_lost(const struct power_loss *self, uint8_t node, struct text *out);
/* Appends "A kept ibdata1, synced or not, because of its use of io_uring". */
void power_loss_describe_kept(const struct power_loss *self, uint8_t node, struct text *out);
void power_loss_describe_event(const struct event *event, struct text *out);
/* Appends a line if some writes were not tested. */
void power_losses_describe_caveat(const struct power_losses *self, struct text *out);
