/* Builds lists of environment variables.  Each "NAME=VALUE" is followed by a space, and a backslash
 * escapes the next character. */
#include "systems/subject/session/system_access.h"

#include <string.h>

#include "core/base/node.h"
#include "core/trace/kinds.h"
#include "systems/subject/trace/system_setup.h"

/* Returns the length of the "NAME=VALUE" at `at`, excluding a trailing backslash. */
static size_t variable_length(const char *at) {
    size_t length = strcspn(at, "\\ ");
    while (at[length] == '\\' && at[length + 1] != '\0')
        length += 2 + strcspn(at + length + 2, "\\ ");
    return length;
}

static bool list_defines(const char *list, const char *variable) {
    for (const char *at = list; *at != '\0'; at += variable_length(at) + 1) {
        if (strncmp(at, variable, strcspn(variable, "=") + 1) == 0)
            return true;
    }

    return false;
}

/* Appends the variables of all "# KEY: ..." lines, skipping names already in the list. */
static void append_variables(const struct adapter_file *file, const char *key, struct text *list) {
    const char *metadata = file->metadata;
    for (const char *at; (at = adapter_file_next_value(&metadata, key)) != NULL;) {
        at += strspn(at, " ");
        while (variable_length(at) > 0 && !list->truncated) {
            if (!list_defines(list->data, at)) {
                text_append_n(list, at, variable_length(at));
                text_append_char(list, ' ');
            }

            at += variable_length(at);
            at += strspn(at, " ");
        }
    }
}

enum err system_access_configure(const struct adapter_file *file, const struct trace_header *header,
                                 struct system_config *out, struct err_info *info) {
    struct text list = text_init_exact(out->variables, sizeof out->variables);
    text_copy(out->store_name, sizeof out->store_name,
              file->builtin != NULL ? file->builtin->name : "");

    /* The first definition of a name wins.  Behind a proxy, prefer the single-host definition. */
    if (!set_is_empty(header->programs.kinds.declared[KIND_PROXY]))
        append_variables(file, "variables", &list);
    if (set_count(header_system_nodes(header)) > 1)
        append_variables(file, "cluster-variables", &list);
    append_variables(file, "variables", &list);

    if (list.truncated)
        return err_describe(info, ERR_USAGE, "the system's variables are longer than %d bytes",
                            SYSTEM_VARIABLES_BYTES - 1);
    return ERR_NONE;
}

void system_access_append_names(const struct adapter_file *file, struct text *out) {
    struct text list = text_local(SYSTEM_VARIABLES_BYTES);
    append_variables(file, "variables", &list);

    for (const char *at = list.data; at < list.data + list.length; at += variable_length(at) + 1)
        text_appendf(out, "%s%.*s", at > list.data ? " " : "", (int)strcspn(at, "= "), at);
}
