/* Finds the ways in which a node's processes can write to its disk without a system call that names
 * the data.  Runs in the first process of the node's sandbox.  Linux only. */
#pragma once

#ifdef __linux__
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

/* Returns true if /proc belongs to the sandbox.  The other functions require that. */
bool bypass_has_own_proc(void);

/* A shared mapping of a file. */
struct shared_mapping {
    uint64_t begin, end; /* addresses */
    ino_t inode;
    bool is_writable;
    const char *path; /* valid during the visit */
};

/* Calls `visit` for each shared mapping of a file in `dir` that the process or thread `pid` has, or
 * any process if `pid` is 0.  Returns false if those of `pid` cannot be read. */
bool bypass_visit_mappings(pid_t pid, const char *dir,
                           void (*visit)(void *context, const struct shared_mapping *mapping),
                           void *context);

enum ring_request_kind : uint8_t { RING_POLLS, RING_READS, RING_WRITES, RING_SYNCS };

/* Calls `visit` for each request that waits in the submission queue of `thread`'s io_uring
 * `ring_fd`.  Returns their number, or -1 if the effect of one is unknown. */
long bypass_visit_ring_requests(pid_t thread, int ring_fd,
                                void (*visit)(void *context, enum ring_request_kind kind, int fd),
                                void *context);
#endif
