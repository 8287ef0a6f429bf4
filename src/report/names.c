/* Shortens node names while keeping them distinct.  The common parts are dropped first:
 * "etcd-1.example" becomes "etcd-1", then "…1".  Lengths and positions count characters, not
 * bytes. */
#include "report/names.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* A printable name, indexed by character. */
struct indexed_name {
    char text[NAME_BYTES];
    uint8_t at[NAME_BYTES]; /* byte offset of each character, and of the end */
    int count;
};

/* How many characters are dropped from the beginning and the end of all names. */
struct common_affixes {
    int head, tail;
};

/* Makes a printable copy of the name, "?" if it is empty, and finds where its characters begin. */
static void index_name(struct indexed_name *out, const char *name) {
    struct text text = text_init(out->text, sizeof out->text);
    text_appendf(&text, "%s", name[0] != '\0' ? name : "?");
    out->count = 0;
    size_t at = 0;

    /* The text is valid UTF-8 by now.  An offset fits into 8 bits, as NAME_BYTES is 64. */
    for (; at < text.length; at += text_char_length(out->text + at, SIZE_MAX)) {
        out->at[out->count++] = (uint8_t)at;
    }

    out->at[out->count] = (uint8_t)at;
}

static uint32_t code_point_at(const struct indexed_name *name, int i) {
    return text_decode_char(name->text + name->at[i], (size_t)(name->at[i + 1] - name->at[i]));
}

static bool is_separator(uint32_t code) {
    return code == '.' || code == '-' || code == '_' || code == ':' || code == '@' || code == '/';
}

/* Returns the length of the names' common prefix, or suffix if `from_end`, leaving at least
 * `min_remaining` characters in each. */
static int shared_length(const struct indexed_name *names, int count, bool from_end,
                         int min_remaining) {
    for (int same = 0;; same++) {
        for (int i = 0; i < count; i++) {
            if (same + min_remaining >= names[i].count)
                return same;
            if (code_point_at(&names[i], from_end ? names[i].count - 1 - same : same) !=
                code_point_at(&names[0], from_end ? names[0].count - 1 - same : same))
                return same;
        }
    }
}

/* Decides how much of the common parts to drop so that the names fit into `cols` columns: first a
 * whole suffix (".example", ":6379"), then as much of the prefix as is needed. */
static struct common_affixes find_common_affixes(const struct indexed_name *names, int count,
                                                 int cols) {
    struct common_affixes common_affixes = { 0, 0 };
    int longest = 0;
    for (int i = 0; i < count; i++)
        longest = names[i].count > longest ? names[i].count : longest;
    if (longest <= cols || count < 2)
        return common_affixes;

    /* The suffix must begin with a separator, so that no word is cut in two. */
    common_affixes.tail = shared_length(names, count, true, 1);
    while (common_affixes.tail > 0 &&
           !is_separator(code_point_at(names, names->count - common_affixes.tail)))
        common_affixes.tail--;
    if (longest - common_affixes.tail <= cols)
        return common_affixes;

    /* Dropping a prefix costs one column for "…".  If possible, it ends with a separator. */
    const int most = shared_length(names, count, false, common_affixes.tail + 1);
    common_affixes.head = longest - common_affixes.tail - cols + 1;
    for (int head = common_affixes.head; head <= most; head++) {
        if (is_separator(code_point_at(names, head - 1)))
            return (struct common_affixes){ head, common_affixes.tail };
    }

    /* The common prefix is too short: drop all of it, unless "…" would replace only one
     * character. */
    if (common_affixes.head > most)
        common_affixes.head = most > 1 ? most : 0;
    return common_affixes;
}

/* Appends the characters of the name from `from` up to, but not including, `to`. */
static void append_part(struct text *out, const struct indexed_name *name, int from, int to) {
    text_append_n(out, name->text + name->at[from], (size_t)(name->at[to] - name->at[from]));
}

/* How to abbreviate a name that is still too long.  The last style always gives distinct names. */
enum abbreviation { KEEP_BEGINNING, KEEP_END, KEEP_BOTH, NUMBERED };

/* Writes the name in at most `cols` columns, without the common parts.  If it is still too long,
 * `style` says which part is kept, with "…" for the rest.  NUMBERED writes its beginning and
 * "#3", with the last digit of `number`. */
static void abbreviate(struct text *out, const struct indexed_name *name,
                       struct common_affixes common_affixes, int cols, enum abbreviation style,
                       int number) {
    /* `space` excludes the "…" for a dropped prefix. */
    const int end = name->count - common_affixes.tail, space = cols - (common_affixes.head > 0);
    if (style == NUMBERED) {
        /* Two columns go to "#3".  With at most 10 nodes, the last digits all differ. */
        append_part(out, name, 0, name->count < cols - 2 ? name->count : cols - 2);
        text_appendf(out, "#%d", number % 10);
    } else if (end - common_affixes.head <= space) {
        if (common_affixes.head > 0)
            text_append(out, "…");
        append_part(out, name, common_affixes.head, end);
    } else if (style == KEEP_BEGINNING) {
        if (common_affixes.head > 0)
            text_append(out, "…");
        append_part(out, name, common_affixes.head, common_affixes.head + space - 1);
        text_append(out, "…");
    } else {
        /* KEEP_END and KEEP_BOTH: the `first` characters of the whole name, "…", and as much of
         * its end as fits. */
        const int first = style == KEEP_BOTH ? (cols - 1) / 2 : 0;
        append_part(out, name, 0, first);
        text_append(out, "…");
        append_part(out, name, end - (cols - 1 - first), end);
    }
}

static bool are_distinct(const struct names *self, int count) {
    for (int one = 0; one < count; one++) {
        for (int other = 0; other < one; other++) {
            if (text_equal(self->name[one], self->name[other]))
                return false;
        }
    }

    return true;
}

void names_shorten(struct names *out, const struct names *full, int cols) {
    struct indexed_name names[NODES_MAX];
    const int count = full->count;
    REQUIRE(count >= 1);

    if (cols < NAME_COLS_MIN)
        cols = NAME_COLS_MIN;
    *out = (struct names){ .count = full->count };
    for (int i = 0; i < count; i++)
        index_name(&names[i], full->name[i]);

    const struct common_affixes common_affixes = find_common_affixes(names, count, cols);
    for (enum abbreviation style = KEEP_BEGINNING; style <= NUMBERED; style++) {
        for (int i = 0; i < count; i++) {
            struct text text = text_init(out->name[i], sizeof out->name[i]);
            abbreviate(&text, &names[i], common_affixes, style == NUMBERED && cols > 12 ? 12 : cols,
                       style, i + 1);
        }
        if (are_distinct(out, count))
            return;
    }
}

int names_max_cols(const struct names *self) {
    int most = 0;
    for (int i = 0; i < NODES_MAX; i++) {
        if (text_columns(self->name[i]) > most)
            most = text_columns(self->name[i]);
    }
    return most;
}
