/* Files that are built into the program, so that it needs no others.  .ci/embed.mk lists the
 * tables, and each ends with a row of NULLs.  Other folders declare their own. */
#pragma once

#include <stddef.h>

struct builtin {
    const char *name;    /* the file's name without .ring, .py, .md or .txt */
    const char *title;   /* its first line, a comment: what one will see; a page's heading */
    const char *bytes;   /* its text, also NUL-terminated */
    size_t length;       /* without the NUL */
    const char *section; /* of a scenario, as menu.txt has it; else "" */
};

/* Returns the row of a table that is called name[0, length), or NULL. */
const struct builtin *builtin_row(const struct builtin *table, const char *name, size_t length);

extern const struct builtin builtins[];         /* the scenarios, in the order of their menu.txt */
extern const struct builtin example_programs[]; /* the programs, likewise */
extern const struct builtin manual_pages[];     /* as Markdown */
extern const struct builtin help_texts[];       /* for --help, and the scripts for shells */
extern const int builtin_count, example_program_count, manual_page_count;

enum { HIDDEN_EXAMPLE_PROGRAMS = 1 }; /* the last program is the template for `new` */

/* The first so many scenarios are the course. */
int lesson_count(void);

/* The scenario of this name, or NULL. */
const struct builtin *builtin_find(const char *name);

/* The program that a command's first word names; NULL: it is no name of the gallery. */
const struct builtin *example_program_find(const char *command);

/* The page of the manual of this name, or NULL. */
const struct builtin *manual_page_find(const char *name);
const char *help_text(const char *name); /* assets/help/NAME.txt, or NULL */
