/* A hash table from nonzero fingerprints to nonzero ids.  A zeroed struct is an empty table. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct index {
    struct index_entry {
        uint64_t key;
        uint32_t id;
    } *entries; /* owned; mask + 1 entries, a power of two */
    uint32_t mask, count;
};

/* Returns the entry for `key`, or the free slot where it belongs.  The table must be allocated. */
static inline struct index_entry *index_find_slot(const struct index *self, uint64_t key) {
    uint32_t at = (uint32_t)(key * UINT64_C(0x9e3779b97f4a7c15) >> 32) & self->mask;
    while (self->entries[at].key != key && self->entries[at].key != 0)
        at = (at + 1) & self->mask;
    return &self->entries[at];
}

/* Returns the id stored under `key`, or 0 if there is none. */
static inline uint32_t index_find(const struct index *self, uint64_t key) {
    return self->entries == NULL ? 0 : index_find_slot(self, key)->id;
}
