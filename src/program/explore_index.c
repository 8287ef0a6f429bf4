#include "program.h"

#include <stdlib.h>

enum { FIRST_ENTRIES = 1024 };

void index_put(struct index *self, uint64_t key, uint32_t number) {
    uint32_t at = index_place(self, key);
    while (self->entry[at].key != 0) at = (at + 1) & self->mask;
    self->entry[at] = (struct index_entry){ key, number };
    self->count++;
}

bool index_reserve(struct index *self) {
    const struct index old = *self;
    const uint32_t room = old.entry == NULL ? 0 : old.mask + 1;
    if (2 * (old.count + 1) <= room) return true;
    const uint32_t more = room == 0 ? FIRST_ENTRIES : 2 * room;
    struct index fresh = { .entry = calloc(more, sizeof *fresh.entry), .mask = more - 1 };
    if (fresh.entry == NULL) return false;
    for (uint32_t i = 0; i < room; i++) {
        if (old.entry[i].key != 0) index_put(&fresh, old.entry[i].key, old.entry[i].number);
    }
    free(old.entry);
    *self = fresh;
    return true;
}

void index_free(struct index *self) {
    free(self->entry);
    *self = (struct index){ .entry = NULL };
}
