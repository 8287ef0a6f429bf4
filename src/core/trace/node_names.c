/* Validates and parses the value of --names. */
#include "core/trace/node_names.h"

#include <ctype.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"

int node_names_list_length(const char *names) {
    int commas = 0;
    for (const char *at = names; *at != '\0'; at++)
        commas += *at == ',';
    return commas > 0 ? commas + 1 : 0;
}

/* A leading zero sets the width: "db01" continues to "db10". */
static struct short_text numbered_name(const char *first, uint8_t node) {
    const int length = (int)strlen(first);
    const int number = node + (first[length - 1] == '1');
    const int width = length > 1 && first[length - 2] == '0' ? 2 : 1;
    struct short_text name;
    struct text text = text_init(name.data, sizeof name.data);
    text_append_n(&text, first, (size_t)(length - width));
    text_appendf(&text, "%0*d", width, number);
    return name;
}

struct short_text node_names_at(const char *names, uint8_t node) {
    const int listed = node_names_list_length(names);
    if (listed == 0 && names[0] != '\0')
        return numbered_name(names, node);
    if (node >= listed)
        return (struct short_text){ { node_letter(node) } };

    for (uint8_t i = 0; i < node; i++)
        names += strcspn(names, ",") + 1;

    struct short_text name;
    struct text text = text_init(name.data, sizeof name.data);
    text_append_n(&text, names, strcspn(names, ","));
    return name;
}

struct short_text node_address(uint8_t node, uint8_t generation) {
    return short_format(NODE_ADDRESS_PREFIX "%d.%d", generation, node + 1);
}

void node_names_append(const char *names, struct node_set nodes, const char *separator,
                       struct text *out) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(nodes, i))
            text_appendf(out, "%s%s", i > set_first(nodes) ? separator : "",
                         node_names_at(names, i).data);
    }
}

static bool is_host_name(const char *name) {
    bool is_valid = isalpha((unsigned char)name[0]) && strlen(name) <= NODE_NAME_LENGTH_MAX;
    for (const char *at = name; *at != '\0'; at++)
        is_valid &= isalnum((unsigned char)*at) || strchr("-_.", *at) != NULL;
    return is_valid;
}

/* Returns true if the name ends in the number 0 or 1. */
static bool has_incrementable_suffix(const char *name) {
    size_t stem = strlen(name) - 1;
    if (name[stem] != '0' && name[stem] != '1')
        return false;

    while (stem > 0 && name[stem - 1] == '0')
        stem--;
    return stem > 0 && !isdigit((unsigned char)name[stem - 1]);
}

/* Host names are case-insensitive. */
static bool is_repeated(const char *names, uint8_t node) {
    const struct short_text name = node_names_at(names, node);
    const size_t length = strlen(name.data);
    for (uint8_t i = 0; i < node; i++) {
        const struct short_text other = node_names_at(names, i);
        if (strlen(other.data) == length && text_find(other.data, length, name.data) == 0)
            return true;
    }

    return false;
}

const char *node_names_validate(const char *names) {
    const int listed = node_names_list_length(names);
    if (listed == 0 && !has_incrementable_suffix(names))
        return "expected the name of the first node, such as n0 or node1, or a comma-separated "
               "list of all names";
    if (listed > NODES_MAX)
        return "more names than the 10 nodes that can run";

    for (uint8_t i = 0; i == 0 || i < listed; i++) {
        if (!is_host_name(node_names_at(names, i).data))
            return "a name must begin with a letter and have at most " STRINGIFY(
                NODE_NAME_LENGTH_MAX) " letters, digits, `-`, `_` and `.`";
        if (is_repeated(names, i))
            return "duplicate node name";
    }

    return NULL;
}
