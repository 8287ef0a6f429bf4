/* Compares two JSON lines, descending to the innermost member that differs. */
#include "runtime/program/response_diff.h"

#include <string.h>

#include "core/base/json.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "runtime/program/response.h"

enum { PATH_BYTES = 60, VALUE_BYTES = 40, CONTEXT_BYTES = 10, NAME_BYTES_MAX = 200 };

/* The source text of a value, or a whole line. */
struct span {
    const char *data; /* NULL if missing */
    size_t length;
};

struct pair {
    struct span first, second;
};

static struct pair pair_of(const char *first, const char *second) {
    return (struct pair){ { first, first != NULL ? json_length(first) : 0 },
                          { second, second != NULL ? json_length(second) : 0 } };
}

static size_t common_bytes(struct pair pair) {
    size_t count = 0;
    while (count < pair.first.length && count < pair.second.length &&
           pair.first.data[count] == pair.second.data[count])
        count++;

    return count;
}

static bool differs(struct pair pair) {
    return pair.first.length != pair.second.length || common_bytes(pair) < pair.first.length;
}

static bool both_are(struct pair pair, enum json_type type) {
    return pair.first.data != NULL && pair.second.data != NULL &&
           json_type_of(pair.first.data) == type && json_type_of(pair.second.data) == type;
}

static struct pair members_of(struct pair objects, const char *name) {
    return pair_of(json_find(objects.first.data, name), json_find(objects.second.data, name));
}

/* ---- descending: each narrows *pair to a part that differs, or returns false ---- */

static bool enter_member(struct pair *pair, const char *name, struct text *path) {
    const struct pair members = members_of(*pair, name);
    if (!differs(members))
        return false;

    text_appendf(path, "%s%s", path->length > 0 ? "." : "", name);
    *pair = members;
    return true;
}

static bool enter_any_of(struct pair *pair, const char *object, struct text *path) {
    for (struct json_member member; json_next(&object, &member);) {
        struct text name = text_local(NAME_BYTES_MAX);
        json_decode_string(member.name, &name);
        if (enter_member(pair, name.data, path))
            return true;
    }

    return false;
}

static bool enter_item(struct pair *pair, struct text *path) {
    const char *first = pair->first.data, *second = pair->second.data;
    for (int index = 0;; index++) {
        struct json_member a, b;
        const struct pair items = pair_of(json_next(&first, &a) ? a.value : NULL,
                                          json_next(&second, &b) ? b.value : NULL);
        if (differs(items)) {
            text_appendf(path, "[%d]", index);
            *pair = items;
            return true;
        }

        if (items.first.data == NULL)
            return false;
    }
}

static bool descend(struct pair *pair, struct text *path) {
    if (both_are(*pair, JSON_OBJECT))
        return enter_any_of(pair, pair->first.data, path) ||
               enter_any_of(pair, pair->second.data, path);

    return both_are(*pair, JSON_ARRAY) && enter_item(pair, path);
}

/* ---- formatting ---- */

static void append_value(struct span value, size_t differs_at, struct text *out) {
    if (value.data == NULL) {
        text_append(out, "missing");
        return;
    }

    const bool differs_late = value.length > VALUE_BYTES && differs_at > VALUE_BYTES / 2;
    size_t from = differs_late ? differs_at - CONTEXT_BYTES : 0;
    while (from > 0 && text_is_continuation(value.data[from]))
        from--;

    struct text part = text_local(VALUE_BYTES + sizeof "...");
    text_append_n(&part, value.data + from, value.length - from);
    redact_part((struct byte_range){ value.data, value.data + value.length },
                (struct byte_range){ value.data + from, value.data + from + part.length },
                part.data);
    text_appendf(out, "%s%s", from > 0 ? "..." : "", part.data);
}

/* Returns the body of a line that is a message with a type, or NULL. */
static const char *body_of(struct span line) {
    size_t error_offset;
    if (line.data == NULL || !json_validate(line.data, line.length, &error_offset))
        return NULL;

    const char *body = json_find(line.data, "body");
    const bool is_object = body != NULL && json_type_of(body) == JSON_OBJECT;
    return is_object && json_find(body, "type") != NULL ? body : NULL;
}

/* Describes where two lines differ, and returns the two values.  A different type or receiver is
 * reported in preference to other fields. */
static struct pair describe_location(struct pair lines, struct text *out) {
    const struct pair bodies = pair_of(body_of(lines.first), body_of(lines.second));
    if (!both_are(bodies, JSON_OBJECT)) {
        text_append(out, "a line");
        return lines;
    }

    const struct pair types = members_of(bodies, "type");
    if (differs(types)) {
        text_append(out, "`type` of a message");
        return types;
    }

    struct text path = text_local(PATH_BYTES);
    struct pair values = lines;
    if (!enter_member(&values, "dest", &path) && differs(bodies))
        values = bodies;
    while (descend(&values, &path))
        continue;

    if (both_are(values, JSON_OBJECT))
        text_append(out, path.length > 0 ? "the order in " : "the order of the fields");
    if (path.length > 0)
        text_appendf(out, "`%s`", path.data);
    text_append(out, " of its ");
    append_value(types.first, 0, out);
    return values;
}

static struct span line_at(const struct response *response, size_t at) {
    struct span line = { NULL, 0 };
    (void)response_next_line(response, &at, &line.data, &line.length);
    return line;
}

void response_diff_describe(const struct response *first, const struct response *second,
                            struct text *out) {
    const size_t at = response_first_difference(first, second);
    const struct pair values =
        describe_location((struct pair){ line_at(first, at), line_at(second, at) }, out);

    text_append(out, " was ");
    append_value(values.first, common_bytes(values), out);
    text_append(out, ", and ");
    append_value(values.second, common_bytes(values), out);
}
