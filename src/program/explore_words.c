#include "program.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_WORDS = 256 };

void words_init(struct words *self, const struct trace_header *header) {
    *self = (struct words){ .header = header, .count = 1 };
}

void words_close(struct words *self) {
    for (uint32_t i = 1; i < self->count; i++) free(self->word[i]);
    free(self->word);
    index_free(&self->index);
    free(self->scratch.at);
    *self = (struct words){ .header = self->header, .count = 1 };
}

/* ---- writing a value anew ------------------------------------------------------------- */

struct writer {
    const struct trace_header *header;
    const uint8_t *to; /* NULL: everybody keeps their name */
    bool sorts;
    struct buffer *out;
};

static bool put(struct writer *self, const char *at, size_t length) {
    struct buffer *out = self->out;
    if (out->end + length > out->room) {
        const size_t room = 2 * (out->end + length) + 64;
        char *more = realloc(out->at, room);
        if (more == NULL) return false;
        out->at = more;
        out->room = room;
    }
    memcpy(out->at + out->end, at, length);
    out->end += length;
    return true;
}

static bool put_string(struct writer *self, const char *string) {
    for (uint8_t node = 0; self->to != NULL && node < self->header->elect.nodes; node++) {
        struct text name = text_local(EVENT_WORD_BYTES + 2);
        header_add_name(self->header, node, &name);
        if (!json_string_is(string, name.at)) continue;
        name = text_in(name.at, name.bytes);
        text_add_char(&name, '"');
        header_add_name(self->header, self->to[node], &name);
        text_add_char(&name, '"');
        return put(self, name.at, name.length);
    }
    return put(self, string, json_length(string));
}

struct part {
    const char *at;
    size_t length;
};

static int compare_parts(const void *a, const void *b) {
    const struct part *one = a, *other = b;
    const size_t both = one->length < other->length ? one->length : other->length;
    const int order = memcmp(one->at, other->at, both);
    return order != 0 ? order : (one->length > other->length) - (one->length < other->length);
}

/* The members from `first` on, each with a comma behind, in the order of their bytes.
 *   end  where each of them ends */
static bool sort(struct writer *self, size_t first, const size_t *end, size_t count) {
    const size_t bytes = self->out->end - first;
    struct part *part = calloc(count, sizeof *part);
    char *copy = malloc(bytes);
    if (part != NULL && copy != NULL) {
        memcpy(copy, self->out->at + first, bytes);
        for (size_t i = 0; i < count; i++) {
            const size_t from = i == 0 ? first : end[i - 1];
            part[i] = (struct part){ copy + (from - first), end[i] - from };
        }
        qsort(part, count, sizeof *part, compare_parts);
        self->out->end = first;
        for (size_t i = 0; i < count; i++) (void)put(self, part[i].at, part[i].length);
    }
    const bool sorted = part != NULL && copy != NULL;
    free(part);
    free(copy);
    return sorted;
}

static bool put_value(struct writer *self, const char *value, int depth);

/* False: there is no memory. */
static bool put_members(struct writer *self, const char *value, int depth) {
    const bool object = json_type_of(value) == JSON_OBJECT;
    struct json_member member;
    size_t count = 0;
    for (const char *at = value; json_next(&at, &member);) count++;
    size_t *end = calloc(count + 1, sizeof *end);
    bool whole = end != NULL && put(self, object ? "{" : "[", 1);
    const size_t first = self->out->end;
    size_t i = 0;
    for (const char *at = value; whole && json_next(&at, &member);) {
        if (object) whole = put_string(self, member.name) && put(self, ":", 1);
        whole = whole && put_value(self, member.value, depth + 1) && put(self, ",", 1);
        if (whole) end[i++] = self->out->end;
    }
    if (whole && object && self->sorts && count > 1) whole = sort(self, first, end, count);
    free(end);
    if (count > 0) self->out->end--; /* the last comma */
    return whole && put(self, object ? "}" : "]", 1);
}

static bool put_value(struct writer *self, const char *value, int depth) {
    const enum json_type type = json_type_of(value);
    REQUIRE(depth <= JSON_DEPTH_MAX);
    if (type == JSON_STRING) return put_string(self, value);
    if (type == JSON_OBJECT || type == JSON_LIST) return put_members(self, value, depth);
    return put(self, value, strcspn(value, ",]} \t\r\n")); /* our own texts end with a NUL */
}

/* A text of its own, without blanks; NULL: there is no memory. */
static char *write_anew(struct words *self, const char *value, const uint8_t *to) {
    struct writer writer = { .header = self->header, .to = to, .out = &self->scratch };
    self->scratch.end = 0;
    if (!put_value(&writer, value, 0) || !put(&writer, "", 1)) return NULL;
    char *out = malloc(self->scratch.end);
    if (out != NULL) memcpy(out, self->scratch.at, self->scratch.end);
    return out;
}

/* ---- the table ------------------------------------------------------------------------------ */

static bool make_room(struct words *self) {
    if (self->count > WORDS_MAX || !index_reserve(&self->index)) return false;
    if (self->count < self->room) return true;
    const uint32_t room = self->room == 0 ? FIRST_WORDS : 2 * self->room;
    char **word = realloc(self->word, room * sizeof *word);
    if (word == NULL) return false;
    word[0] = NULL;
    self->word = word;
    self->room = room;
    return true;
}

/* Takes `at` over. */
static uint16_t take(struct words *self, char *at) {
    self->scratch.end = 0;
    struct writer sorter = { .header = self->header, .sorts = true, .out = &self->scratch };
    if (at == NULL || !make_room(self) || !put_value(&sorter, at, 0)) {
        free(at);
        return 0;
    }
    const uint64_t key = pack_fingerprint((const uint8_t *)self->scratch.at, self->scratch.end);
    const uint32_t known = index_find(&self->index, key);
    if (known != 0) {
        free(at);
        return (uint16_t)known;
    }
    self->bytes += strlen(at) + 1;
    self->word[self->count] = at;
    index_put(&self->index, key, self->count);
    return (uint16_t)self->count++;
}

uint16_t words_take(struct words *self, const char *value) {
    return take(self, write_anew(self, value, NULL));
}

uint16_t words_rename(struct words *self, uint16_t word, const uint8_t to[NODES_MAX]) {
    return word == 0 ? 0 : take(self, write_anew(self, self->word[word], to));
}
