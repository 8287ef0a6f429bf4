/* Finds entries by their time. */
#include "logs/analyse/entries.h"

#include "logs/analyse/findings.h"
#include "logs/read/list.h"

const struct entry *entries_from(const struct analysis *self, int64_t t_us) {
    return self->entries.data + list_count_before(self->entries.data, self->entries.count,
                                                  sizeof(struct entry),
                                                  offsetof(struct entry, at.from_us), t_us);
}
