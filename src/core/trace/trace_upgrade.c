/* Versions 0.2 and 0.3 both write format 2, but a missing optional field need not mean the same in
 * both.  All names are spelled out, because those in stored files do not change. */
#include "core/trace/trace_upgrade.h"

#include <string.h>

#include "core/base/json.h"
#include "core/base/text.h"
#include "core/trace/header.h"

enum { SOURCE_REQUESTS = 8 }; /* the `source` of --request */

static bool is_event(const char *object, const char *name) {
    const char *event = json_member_or_null(object, "event");
    return json_type_of(event) == JSON_STRING && json_string_equals(event, name);
}

static bool add_if_missing(const char *object, const char *key, const char *value,
                           struct text *out) {
    if (json_find(object, key) != NULL)
        return false;

    text_append_n(out, object, json_length(object) - strlen("}"));
    text_appendf(out, ",\"%s\":%s}", key, value);
    return true;
}

/* `unplug A ifdown` also removed the node's addresses, which no check depends on. */
static bool remove_ifdown(const char *object, struct text *out) {
    static const char ending[] = " ifdown\"";
    const char *statement = json_member_or_null(object, "text");
    const char *end = statement + json_length(statement);
    if (!text_starts_with(statement, "\"unplug ") ||
        !text_starts_with(end - strlen(ending), ending))
        return false;

    text_append_n(out, object, (size_t)(end - strlen(ending) - object));
    text_append_char(out, '"');
    text_append_n(out, end, (size_t)(object + json_length(object) - end));
    return true;
}

static bool upgrade_from_0_2(const char *object, struct text *out) {
    if (is_event(object, "command"))
        return remove_ifdown(object, out);

    /* Every recurring line counted as an error. */
    if (is_event(object, "app_error"))
        return add_if_missing(object, "names_error", "true", out);

    /* The patterns of --works were joined into one, which each success of a process matched. */
    int64_t source = 0;
    if (!is_event(object, "app_served"))
        return false;
    (void)json_parse_integer(json_member_or_null(object, "source"), 0, SOURCE_REQUESTS, &source);
    return source != SOURCE_REQUESTS && add_if_missing(object, "works", "1", out);
}

bool trace_upgrade_event(const struct trace_header *header, const char *object, struct text *out) {
    return text_starts_with(header->tool_version, "ringleader 0.2.") &&
           upgrade_from_0_2(object, out);
}
