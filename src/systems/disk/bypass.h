/* Finds the ways in which a node's server can write to its disk without a system call that a disk
 * fault intercepts.  Runs in the first process of the node's sandbox.  Linux only. */
#pragma once

#ifdef __linux__
#include <stdint.h>

/* Each counts the processes that have one. */
struct disk_bypasses {
    uint64_t io_urings;
    uint64_t mappings; /* writable and shared, of a file in the node's directory */
};

/* Inspects the processes that are subject to disk faults.  `dir` is the node's directory, from
 * realpath().  Finds nothing unless /proc belongs to this PID namespace. */
struct disk_bypasses disk_find_bypasses(const char *dir);
#endif
