/* When the table is full, a new kind of line replaces the one that has not come for longest. */
#include "systems/workload/repeats.h"

#include <ctype.h>
#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/stderr_tail.h"

#define LATE_US (5 * US_PER_S) /* a line that is so much later than expected has stopped coming */
enum { COUNT_LEAST = 3 };

uint64_t repeats_shape(const char *line) {
    uint64_t shape = 0;
    for (const char *at = line; *at != '\0'; at++)
        shape = isxdigit((unsigned char)*at) ? shape : shape * 31 + (unsigned char)*at;
    return shape;
}

/* Is it a part of a stack trace, or a closing bracket? */
static bool is_continuation(const char *line) {
    return line[0] == ' ' || line[strspn(line, "}]),;^")] == '\0';
}

static struct repeated_line *place_of(struct repeats *self, uint64_t shape) {
    struct repeated_line *oldest = self->kind;
    for (struct repeated_line *kind = self->kind; kind < self->kind + REPEATS_KINDS_MAX; kind++) {
        if (kind->shape == shape)
            return kind;
        if (kind->number < oldest->number)
            oldest = kind;
    }

    *oldest = (struct repeated_line){ .shape = shape };
    return oldest;
}

static bool is_late(const struct repeated_line *kind, int64_t now_us) {
    return now_us > kind->last_us + 2 * kind->longest_gap_us + LATE_US;
}

static bool keeps_coming(const struct repeated_line *kind, int64_t now_us) {
    return kind->count >= COUNT_LEAST && !kind->is_usual && !is_late(kind, now_us);
}

bool repeats_add(struct repeats *self, const char *line, int64_t now_us) {
    if (is_continuation(line))
        return false;

    struct repeated_line *kind = place_of(self, repeats_shape(line));
    if (kind->count >= COUNT_LEAST && is_late(kind, now_us))
        kind->count = 0;
    kind->longest_gap_us =
        kind->count > 0 ? time_max(kind->longest_gap_us, now_us - kind->last_us) : 0;
    kind->count++;
    kind->number = ++self->lines;
    kind->last_us = now_us;
    text_copy(kind->text, sizeof kind->text, line);
    return keeps_coming(kind, now_us);
}

void repeats_clear(struct repeats *self, bool were_usual) {
    for (struct repeated_line *kind = self->kind; kind < self->kind + REPEATS_KINDS_MAX; kind++) {
        kind->is_usual |= were_usual && kind->count > 0;
        kind->count = 0;
    }
}

static bool says_more(const struct repeated_line *kind, const struct repeated_line *other) {
    const bool names_error = last_words_names_error(kind->text);
    return names_error != last_words_names_error(other->text) ? names_error
                                                              : kind->number > other->number;
}

const char *repeats_find(const struct repeats *self, int64_t now_us) {
    const struct repeated_line *found = NULL;
    for (int i = 0; i < REPEATS_KINDS_MAX; i++) {
        const struct repeated_line *kind = &self->kind[i];
        if (keeps_coming(kind, now_us) && (found == NULL || says_more(kind, found)))
            found = kind;
    }

    return found != NULL ? found->text : "";
}
