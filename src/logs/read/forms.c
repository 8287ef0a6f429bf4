/* Keeps the forms of the most frequent recent lines, and searches for texts in them. */
#include "logs/read/forms.h"

#include <string.h>

#include "logs/read/line.h"
#include "logs/read/slice.h"

enum { CREDIT_MAX = 32, VECTOR_BYTES = sizeof(byte_vector) };

_Static_assert((int)VECTOR_BYTES <= LOG_SLACK_BYTES, "it reads beyond the line");

typedef uint8_t unsigned_vector __attribute__((vector_size(VECTOR_BYTES)));

static bool fits_at(const struct line_form *self, size_t at, char c) {
    return (uint8_t)((uint8_t)c - self->low[at]) <= self->spread[at];
}

/* Which of these bytes are outside of the ranges from this position on. */
static byte_vector misfits_at(const struct line_form *self, size_t at, unsigned_vector bytes) {
    const unsigned_vector low = (unsigned_vector)vector_at((const char *)self->low + at);
    const unsigned_vector spread = (unsigned_vector)vector_at((const char *)self->spread + at);
    return (byte_vector)(bytes - low > spread);
}

/* ---- learning -------------------------------------------------------------------------------- */

/* The first position from `at` on where a line of the form's length does not fit, or that length.
 */
static size_t next_misfit(const struct line_form *self, struct slice line, size_t at) {
    for (; at < line.length; at += VECTOR_BYTES) {
        const unsigned misfits =
            vector_bits(misfits_at(self, at, (unsigned_vector)vector_at(line.data + at)));
        if (misfits != 0)
            return at + (size_t)__builtin_ctz(misfits);
    }

    return line.length;
}

static bool is_letter_or_digit(char c) {
    return is_letter(c) || is_digit(c);
}

/* Does the line differ from the form only by other letters or digits? */
static bool is_similar(const struct line_form *self, struct slice line) {
    for (size_t at = 0; (at = next_misfit(self, line, at)) < line.length; at++) {
        if (!is_letter_or_digit(line.data[at]) || !is_letter_or_digit((char)self->low[at]))
            return false;
    }

    return true;
}

/* Both ends are inclusive. */
struct byte_range {
    uint8_t low, high;
};

/* The range of the characters that are of one kind with this letter or digit. */
static struct byte_range kind_of(char c) {
    if (is_digit(c))
        return (struct byte_range){ '0', '9' };
    if (is_upper(c))
        return (struct byte_range){ 'A', 'Z' };
    return (struct byte_range){ 'a', c <= 'f' ? 'f' : 'z' };
}

/* Makes a similar line fit the form. */
static void widen(struct line_form *self, struct slice line) {
    for (size_t at = 0; (at = next_misfit(self, line, at)) < line.length; at++) {
        const struct byte_range had = { self->low[at], self->low[at] + self->spread[at] };
        const struct byte_range kind = kind_of(line.data[at]);
        self->low[at] = had.low < kind.low ? had.low : kind.low;
        self->spread[at] = (had.high > kind.high ? had.high : kind.high) - self->low[at];
    }

    self->steady_lines = 0;
}

/* Makes it the form of only this line.  Beyond its end every byte fits. */
static void begin(struct line_form *self, struct slice line) {
    self->length = (uint16_t)line.length;
    self->steady_lines = 0;
    self->credit = 1;
    memcpy(self->low, line.data, line.length);
    memset(self->spread, 0, line.length);
    memset(self->spread + line.length, UINT8_MAX, VECTOR_BYTES);
}

struct line_form *forms_learn(struct forms *self, struct slice line) {
    if (line.length == 0 || line.length > FORM_BYTES_MAX)
        return NULL;

    struct line_form *set = &self->form[line.length % FORM_SETS * FORMS_IN_SET];
    struct line_form *end = set + FORMS_IN_SET;
    for (struct line_form *form = set; form < end; form++) {
        if (form->length == line.length && next_misfit(form, line, 0) == line.length) {
            form->steady_lines += form->steady_lines < FORM_STEADY_LINES;
            form->credit += form->credit < CREDIT_MAX;
            return form;
        }
    }

    struct line_form *poorest = set;
    for (struct line_form *form = set; form < end; form++) {
        if (form->length == line.length && is_similar(form, line)) {
            widen(form, line);
            return form;
        }

        if (form->credit < poorest->credit)
            poorest = form;
    }

    if (poorest->credit > 0) {
        poorest->credit--;
        return NULL;
    }

    begin(poorest, line);
    return poorest;
}

/* ---- searching ------------------------------------------------------------------------------- */

/* Does a text that is no longer than the rest of the form stand at this position? */
static enum form_presence presence_at(const struct line_form *self, size_t at, struct slice text) {
    bool varies = false;
    for (size_t i = 0; i < text.length; i++) {
        if (!fits_at(self, at + i, text.data[i]))
            return FORM_ABSENT;
        varies |= self->spread[at + i] != 0;
    }

    return varies ? FORM_VARIES : FORM_ALIKE;
}

enum form_presence form_find(const struct line_form *self, struct slice text, size_t from,
                             size_t to) {
    if (text.length == 0)
        return FORM_ALIKE;

    const size_t last = text.length - 1;
    const unsigned_vector none = { 0 }, firsts = none + (uint8_t)text.data[0],
                          lasts = none + (uint8_t)text.data[last];
    enum form_presence found = FORM_ABSENT;

    /* Only where both ends of the text fit is it worth looking at the rest. */
    for (; from < to && from + last < self->length; from += VECTOR_BYTES) {
        const byte_vector misfits =
            misfits_at(self, from, firsts) | misfits_at(self, from + last, lasts);

        for (unsigned left = vector_bits(~misfits); left != 0; left &= left - 1) {
            const size_t at = from + (size_t)__builtin_ctz(left);
            const enum form_presence here =
                at < to && at + last < self->length ? presence_at(self, at, text) : FORM_ABSENT;
            if (here > found)
                found = here;
        }
    }

    return found;
}

bool form_varies_only_in_digits(const struct line_form *self, size_t from) {
    for (size_t at = from; at < self->length; at++) {
        const bool is_before_x = at + 1 < self->length && self->low[at + 1] == 'x';
        if (self->spread[at] != 0 && (self->low[at] + self->spread[at] > '9' || is_before_x))
            return false;
    }

    return true;
}
