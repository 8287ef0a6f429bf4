/* Files embedded in the executable.  .ci/embed.mk generates the tables, each terminated by an
 * element whose members are NULL.  Other directories declare their own tables. */
#pragma once

#include <stddef.h>

struct builtin {
    const char *name;     /* the file's name without .ring, .py, .md or .txt */
    const char *title;    /* the comment on its first line, or a page's heading */
    const char *contents; /* NUL-terminated */
    size_t length;        /* without the NUL */
    const char *section;  /* for a scenario, its section in menu.txt; otherwise "" */
};

/* Returns the element of `table` whose name is the first `length` bytes of `name`, or NULL. */
const struct builtin *builtin_lookup(const struct builtin *table, const char *name, size_t length);

extern const struct builtin builtins[];         /* scenarios, in menu.txt order */
extern const struct builtin example_programs[]; /* node programs, in menu.txt order */
extern const struct builtin manual_pages[];     /* Markdown */
extern const struct builtin help_texts[];       /* --help texts and shell scripts */
extern const int builtin_count, example_program_count, manual_page_count;

enum { HIDDEN_EXAMPLE_PROGRAMS = 1 }; /* the last one is the template for `new` */

/* Returns the number of lessons (tutorial scenarios), which are the first elements of
 * `builtins`. */
int lesson_count(void);

const struct builtin *builtin_find(const char *name);

/* Returns the example program named by the first word of `command`, or NULL. */
const struct builtin *example_program_find(const char *command);

const struct builtin *manual_page_find(const char *name);
const char *help_text(const char *name); /* assets/help/NAME.txt, or NULL */
