/* app/builtin.h - the scenarios of assets/scenarios/, the node programs of assets/nodes/ and the
 * manual's pages of assets/manual/, carried inside the program.
 *
 * Generated at build time by assets/embed.sh, so that an installed program needs no other file.
 */
#ifndef APP_BUILTIN_H
#define APP_BUILTIN_H

#include <stddef.h>

struct builtin {
    const char *name;    /* the file's name without .ring, .py or .md */
    const char *title;   /* its first line, a comment: what one will see; a page's heading */
    const char *bytes;   /* its text, also NUL-terminated */
    size_t length;       /* without the NUL */
    const char *section; /* of a scenario, as menu.txt has it; else "" */
};

/* builtin_count of them in the order of menu.txt, then a row of NULLs. */
extern const struct builtin builtins[];
extern const int builtin_count;
extern const int course_count; /* the first so many are the course */
#define COURSE_WORD "course"   /* stands for its next lesson, on the dashboard's command line */

/* The programs, in the order of their menu.txt; the last one is the beginning of a new one. */
extern const struct builtin gallery[];
extern const int gallery_count;
enum { GALLERY_HIDDEN = 1 };

/* The real systems of assets/systems/, for app/systems.h. */
extern const struct builtin systems[];
extern const int system_count;

/* What their logs mean (logs/meaning.h); a name has its .logs. */
extern const struct builtin log_rules[];
extern const int log_rules_count;

/* The pages, for app/page.h. */
extern const struct builtin manual_pages[];
extern const int manual_page_count;

/* NULL when there is none of this name. */
const struct builtin *builtin_find(const char *name);
/* The program that a command's first word names; NULL: it is no name of the gallery. */
const struct builtin *gallery_find(const char *command);
const struct builtin *system_find(const char *command);
const struct builtin *manual_page_find(const char *name);

#endif
