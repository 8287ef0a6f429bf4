#include "threads/buffer.h"

#include <stdlib.h>
#include <string.h>

#include "trace/event.h"

/* Half is free after each move, so a byte is seldom moved. */
bool buffer_room(struct buffer *self, size_t bytes) {
    const size_t used = buffer_bytes(self), room = 2 * (used + bytes);
    if (used == 0) self->begin = self->end = 0;
    if (self->end + bytes <= self->room) return true;
    if (self->begin > 0) memmove(self->at, self->at + self->begin, used);
    self->begin = 0;
    self->end = used;
    if (room <= self->room) return true;
    char *at = realloc(self->at, room);
    if (at == NULL) return false;
    self->at = at;
    self->room = room;
    return true;
}

bool buffer_add(struct buffer *self, const void *data, size_t bytes) {
    if (!buffer_room(self, bytes)) return false;
    memcpy(self->at + self->end, data, bytes);
    self->end += bytes;
    return true;
}

bool buffer_take_event(struct buffer *self, int64_t until_us, struct event *out) {
    if (buffer_bytes(self) == 0) return false;
    const struct event *first = (const void *)(self->at + self->begin);
    if (first->t_us > until_us) return false;
    *out = *first;
    self->begin += sizeof *out;
    return true;
}
