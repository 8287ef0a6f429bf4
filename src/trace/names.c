/* The names of members, shortened but still distinct. */
#include "trace/names.h"

#include <string.h>

#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "trace/header.h"

/* A printable name, indexed by character. */
struct spelling {
    char text[NAME_BYTES];
    uint8_t at[NAME_BYTES]; /* where each begins, and the last one ends */
    int count;
};

/* How many characters are dropped from the beginning and the end of all names. */
struct common {
    int head, tail;
};

static void spell(struct spelling *out, const char *name) {
    struct text text = text_in(out->text, sizeof out->text);
    text_addf(&text, "%s", name[0] != '\0' ? name : "?");
    out->count = 0;
    size_t at = 0;

    for (; at < text.length; at += text_character(out->text + at, SIZE_MAX)) {
        out->at[out->count++] = (uint8_t)at;
    }

    out->at[out->count] = (uint8_t)at;
}

static uint32_t letter(const struct spelling *name, int i) {
    return text_code(name->text + name->at[i], (size_t)(name->at[i + 1] - name->at[i]));
}

static bool is_separator(uint32_t code) {
    return code == '.' || code == '-' || code == '_' || code == ':' || code == '@' || code == '/';
}

/* How many characters all names share at one end, leaving at least `kept` in each. */
static int shared_length(const struct spelling *names, int count, bool from_end, int kept) {
    for (int same = 0;; same++) {
        for (int i = 0; i < count; i++) {
            if (same + kept >= names[i].count)
                return same;
            if (letter(&names[i], from_end ? names[i].count - 1 - same : same) !=
                letter(&names[0], from_end ? names[0].count - 1 - same : same))
                return same;
        }
    }
}

/* Drops a whole suffix first (".example", ":6379"), then as much of the prefix as needed. */
static struct common common_of(const struct spelling *names, int count, int cols) {
    struct common common = { 0, 0 };
    int longest = 0;
    for (int i = 0; i < count; i++)
        longest = names[i].count > longest ? names[i].count : longest;
    if (longest <= cols || count < 2)
        return common;

    common.tail = shared_length(names, count, true, 1);
    while (common.tail > 0 && !is_separator(letter(names, names->count - common.tail)))
        common.tail--;
    if (longest - common.tail <= cols)
        return common;

    const int most = shared_length(names, count, false, common.tail + 1);
    common.head = longest - common.tail - cols + 1;
    for (int head = common.head; head <= most; head++) {
        if (is_separator(letter(names, head - 1)))
            return (struct common){ head, common.tail };
    }

    if (common.head > most)
        common.head = most > 1 ? most : 0;
    return common;
}

static void add_part(struct text *out, const struct spelling *name, int from, int to) {
    text_add_n(out, name->text + name->at[from], (size_t)(name->at[to] - name->at[from]));
}

/* The ways to shorten what is still too long; the last one cannot fail. */
enum way { KEEP_BEGINNING, KEEP_END, KEEP_BOTH, NUMBERED };

static void shorten(struct text *out, const struct spelling *name, struct common common, int cols,
                    enum way way, int number) {
    const int end = name->count - common.tail, room = cols - (common.head > 0);
    if (way == NUMBERED) {
        add_part(out, name, 0, name->count < cols - 2 ? name->count : cols - 2);
        text_addf(out, "#%d", number % 10);
    } else if (end - common.head <= room) {
        if (common.head > 0)
            text_add(out, "…");
        add_part(out, name, common.head, end);
    } else if (way == KEEP_BEGINNING) {
        if (common.head > 0)
            text_add(out, "…");
        add_part(out, name, common.head, common.head + room - 1);
        text_add(out, "…");
    } else {
        const int first = way == KEEP_BOTH ? (cols - 1) / 2 : 0;
        add_part(out, name, 0, first);
        text_add(out, "…");
        add_part(out, name, end - (cols - 1 - first), end);
    }
}

static bool are_distinct(const struct names *self, int count) {
    for (int one = 0; one < count; one++) {
        for (int other = 0; other < one; other++) {
            if (text_equal(self->of[one], self->of[other]))
                return false;
        }
    }

    return true;
}

void names_fit(struct names *out, const struct trace_header *header, int cols) {
    struct spelling names[NODES_MAX];
    const int count = header->elect.nodes;
    REQUIRE(count >= 1);

    if (cols < NAME_COLS_MIN)
        cols = NAME_COLS_MIN;
    memset(out, 0, sizeof *out);
    for (int i = 0; i < count; i++)
        spell(&names[i], header->logs.name[i]);

    const struct common common = common_of(names, count, cols);
    for (enum way way = KEEP_BEGINNING; way <= NUMBERED; way++) {
        for (int i = 0; i < count; i++) {
            struct text text = text_in(out->of[i], sizeof out->of[i]);
            shorten(&text, &names[i], common, way == NUMBERED && cols > 12 ? 12 : cols, way, i + 1);
        }
        if (are_distinct(out, count))
            return;
    }
}

int names_cols(const struct names *self) {
    int most = 0;
    for (int i = 0; i < NODES_MAX; i++) {
        if (text_columns(self->of[i]) > most)
            most = text_columns(self->of[i]);
    }
    return most;
}

void names_add(struct text *out, const struct names *self, struct node_set set) {
    int index = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(set, node))
            continue;
        text_add_separator(out, index++, set_count(set), " and ");
        text_add(out, self->of[node]);
    }
}
