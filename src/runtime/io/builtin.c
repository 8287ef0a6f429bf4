/* Looks up the embedded files from assets/: scenarios, manual pages, example programs and help
 * texts. */
#include "runtime/io/builtin.h"

#include <string.h>

const struct builtin *builtin_lookup(const struct builtin *table, const char *name, size_t length) {
    const struct builtin *row = table;
    while (row->name != NULL &&
           (strlen(row->name) != length || memcmp(row->name, name, length) != 0))
        row++;
    return row->name != NULL ? row : NULL;
}

const struct builtin *builtin_find(const char *name) {
    return builtin_lookup(builtins, name, strlen(name));
}

int lesson_count(void) {
    int count = 0;
    while (count < builtin_count && strcmp(builtins[count].section, builtins[0].section) == 0)
        count++;
    return count;
}

const struct builtin *manual_page_find(const char *name) {
    return builtin_lookup(manual_pages, name, strlen(name));
}

const struct builtin *example_program_find(const char *command) {
    return builtin_lookup(example_programs, command, strcspn(command, " "));
}

const char *help_text(const char *name) {
    const struct builtin *row = builtin_lookup(help_texts, name, strlen(name));
    return row != NULL ? row->contents : NULL;
}
