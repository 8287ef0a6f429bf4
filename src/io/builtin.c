/* Looks up the files of assets/ that are built into the program: scenarios (`builtins`), pages
 * of the manual, example node programs (`gallery`), real systems and help texts.  Each table
 * ends with a row without a name, and each lookup returns NULL if it finds nothing. */
#include "io/builtin.h"

#include <string.h>

#include "base/spelling.h"

/* Returns the row of a table that is called name[0, length), or NULL. */
static const struct builtin *find(const struct builtin *row, const char *name, size_t length) {
    while (row->name != NULL &&
           (strlen(row->name) != length || memcmp(row->name, name, length) != 0))
        row++;
    return row->name != NULL ? row : NULL;
}

/* Returns the built-in scenario of this name. */
const struct builtin *builtin_find(const char *name) {
    const char *current = spelling_current(name);
    return find(builtins, current, strlen(current));
}

const struct builtin *manual_page_find(const char *name) {
    return find(manual_pages, name, strlen(name));
}

/* Returns the example program that the first word of a command names. */
const struct builtin *gallery_find(const char *command) {
    return find(gallery, command, strcspn(command, " "));
}

/* Returns the real system that the first word of a command names. */
const struct builtin *system_find(const char *command) {
    return find(systems, command, strcspn(command, " "));
}

/* Returns the text of assets/help/NAME.txt. */
const char *help_text(const char *name) {
    const struct builtin *row = find(help_texts, name, strlen(name));
    return row != NULL ? row->bytes : NULL;
}
