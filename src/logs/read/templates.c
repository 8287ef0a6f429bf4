/* Remembers which rules match the lines of a template.  That affects only the speed. */
#include "logs/read/templates.h"

#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "logs/read/forms.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"

enum {
    HITS_MAX = 1024, /* with more, all templates are forgotten */
    /* After so many more new lines than known ones, the next RESTING_LINES go by their forms. */
    UNKNOWN_LINES_MAX = 2000,
    RESTING_LINES = 100000,
    FORM_HITS_MAX = 12, /* to try more on each line would be slower than the prefilter */
};

_Static_assert(PATTERN_FIELD_COUNT <= 16, "a hit has a bit for each field");

/* Hashes a line as if its digits were 0.  One after a small letter or before an `x` counts, as in
 * "/v1/" and "0x".  The lowest bits are the length, so that not even a collision can lead beyond
 * the end of a line. */
static uint64_t hash_of(struct slice line) {
    char masked[TEMPLATE_BYTES_MAX + sizeof(byte_vector)];
    _Static_assert(sizeof(byte_vector) < LOG_SLACK_BYTES, "it reads beyond the line");

    /* The first byte is left out, so that the hash reads the vectors as they were written. */
    for (size_t i = 1; i < line.length; i += sizeof(byte_vector)) {
        byte_vector bytes = vector_at(line.data + i);
        const byte_vector before = vector_at(line.data + i - 1),
                          after = vector_at(line.data + i + 1);
        const byte_vector digits = (byte_vector)((bytes > '0') & ~(bytes > '9'));
        const byte_vector kept = (byte_vector)((before >= 'a') | (after == 'x'));
        bytes &= ~(digits & ~kept & 0x0F);
        memcpy(masked + i - 1, &bytes, sizeof bytes);
    }

    const uint64_t hash = XXH3_64bits(masked, line.length - 1) + (uint8_t)line.data[0];
    return hash * TEMPLATE_BYTES_MAX + line.length;
}

/* Are most lines new although their digits are ignored, as with random ids? */
static bool is_resting(struct templates *self) {
    if (self->unknown_lines > UNKNOWN_LINES_MAX) {
        self->unknown_lines = 0;
        self->resting_lines = RESTING_LINES;
    }

    if (self->resting_lines == 0)
        return false;

    self->resting_lines--;
    return true;
}

static void forget_all(struct templates *self) {
    memset(self->slot, 0, sizeof self->slot);
    memset(self->of_form, 0, sizeof self->of_form);
    self->hits.count = 0;
    self->parts.count = 0;
}

static struct template_lookup find_by_hash(struct templates *self, struct slice line) {
    if (line.length == 0 || line.length >= TEMPLATE_BYTES_MAX)
        return (struct template_lookup){ 0 };

    /* A template is in one of two neighbouring slots, the newer one first. */
    const uint64_t hash = hash_of(line);
    struct line_template *pair = &self->slot[hash / TEMPLATE_BYTES_MAX % (TEMPLATE_SLOTS / 2) * 2];
    if (pair[0].hash == hash || pair[1].hash == hash) {
        self->unknown_lines -= self->unknown_lines > 0;
        return (struct template_lookup){ .found = pair[0].hash == hash ? &pair[0] : &pair[1] };
    }

    self->unknown_lines++;
    pair[1] = pair[0];
    pair[0] = (struct line_template){ hash, .first = (uint32_t)self->hits.count };
    return (struct template_lookup){ pair, .is_new = true };
}

static struct template_lookup find_by_form(struct templates *self, struct slice line) {
    const struct line_form *form = forms_learn(self->forms, line);
    if (form == NULL)
        return (struct template_lookup){ 0 };

    struct form_template *kept = &self->of_form[form - self->forms->form];
    const bool was_known = kept->is_known;
    kept->is_known = form->steady_lines == FORM_STEADY_LINES;
    if (!kept->is_known || (was_known && kept->hits.count > FORM_HITS_MAX))
        return (struct template_lookup){ 0 };

    if (!was_known)
        kept->hits = (struct line_template){ .first = (uint32_t)self->hits.count };
    return (struct template_lookup){ &kept->hits, .is_new = !was_known, .form = form };
}

bool templates_find(struct templates *self, struct slice line, struct template_lookup *out) {
    if (self->hits.count >= HITS_MAX)
        forget_all(self);

    if (!is_resting(self)) {
        *out = find_by_hash(self, line);
        return true;
    }

    if (self->forms == NULL)
        self->forms = calloc(1, sizeof *self->forms);
    *out = self->forms != NULL ? find_by_form(self, line) : (struct template_lookup){ 0 };
    return self->forms != NULL;
}

static struct template_part part_of(struct slice line, struct slice part) {
    return (struct template_part){ (uint16_t)(part.data - line.data), (uint16_t)part.length };
}

bool templates_add_hit(struct templates *self, struct line_template *found, uint16_t rule,
                       struct slice line, const struct match *match) {
    if (!list_grow(&self->hits) || !list_grow_by(&self->parts, 1 + PATTERN_FIELD_COUNT))
        return false;

    struct template_hit *hit = &self->hits.data[self->hits.count++];
    *hit = (struct template_hit){ rule, .is_certain = match != NULL,
                                  .first_part = (uint32_t)self->parts.count };
    found->count++;
    if (match == NULL)
        return true;

    self->parts.data[self->parts.count++] = part_of(line, match->whole);
    for (unsigned i = 0; i < PATTERN_FIELD_COUNT; i++) {
        if (match->field[i].data != NULL) {
            hit->fields |= (uint16_t)(1u << i);
            self->parts.data[self->parts.count++] = part_of(line, match->field[i]);
        }
    }

    return true;
}

static struct slice slice_of_part(struct slice line, struct template_part part) {
    return (struct slice){ line.data + part.at, part.length };
}

void templates_locate(const struct templates *self, const struct template_hit *hit,
                      struct slice line, struct match *out) {
    const struct template_part *part = &self->parts.data[hit->first_part];
    match_reset(out, slice_of_part(line, *part++), hit->fields);
    for (unsigned left = hit->fields; left != 0; left &= left - 1)
        out->field[__builtin_ctz(left)] = slice_of_part(line, *part++);
}

void templates_free(struct templates *self) {
    free(self->forms);
    free(self->hits.data);
    free(self->parts.data);
}
