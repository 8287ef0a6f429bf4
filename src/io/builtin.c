#include "io/builtin.h"

#include <string.h>

static const struct builtin *find(const struct builtin *row, const char *name, size_t length) {
    while (row->name != NULL &&
           (strlen(row->name) != length || memcmp(row->name, name, length) != 0))
        row++;
    return row->name != NULL ? row : NULL;
}

const struct builtin *builtin_find(const char *name) {
    return find(builtins, name, strlen(name));
}

const struct builtin *manual_page_find(const char *name) {
    return find(manual_pages, name, strlen(name));
}

const struct builtin *gallery_find(const char *command) {
    return find(gallery, command, strcspn(command, " "));
}

const struct builtin *system_find(const char *command) {
    return find(systems, command, strcspn(command, " "));
}

const char *help_text(const char *name) {
    const struct builtin *row = find(help_texts, name, strlen(name));
    return row != NULL ? row->bytes : NULL;
}
