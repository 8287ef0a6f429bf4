/* Scripts of keys (--keys FILE): keys from a file, with waits for what the screen shows.
 *
 *     # kill the leader and see the next one
 *     wait "A leads"
 *     key K
 *     wait "B leads" 5s
 *     screen after.txt
 */
#ifndef TUI_SCRIPT_H
#define TUI_SCRIPT_H

#include "tui/terminal/display.h"

struct dashboard;

enum { SCRIPT_STEPS_MAX = 1 << 16, SCRIPT_BYTES_MAX = 1 << 18 };

/* `key`, `type` and `paste` become one step for each key. */
struct script_step {
    int kind;
    uint32_t line, column; /* of its statement, 1-based */
    struct term_key key;   /* to press; of `resize` the rows and columns */
    int64_t us;            /* to let pass */
    int64_t timeout_us;    /* real time after which it fails */
    const char *text;      /* in script.texts, or NULL */
};

/* Several MB: keep it static. */
struct script {
    const char *path; /* borrowed */
    int count, at;
    int64_t timeout_us; /* while parsing: for the waits that follow */
    bool begun;         /* the step `at` has begun, at these times: */
    int64_t real_us, cluster_us;
    struct err_info failure; /* "" unless a step has failed */
    size_t used;             /* bytes of texts */
    char texts[SCRIPT_BYTES_MAX];
    struct script_step step[SCRIPT_STEPS_MAX];
};

/* Returns 0, or the number of the first wrong line, which *error describes. */
uint32_t script_parse(struct script *self, const char *bytes, size_t length,
                      struct statement_error *error);
/* Reads and parses a file.  `-` is stdin, which is refused if there is a terminal.  Prints errors
 * on stderr and returns the exit code. */
int script_load(struct script *self, const char *path, bool has_terminal);
/* Plays d->script as far as it can go now; at its end sets d->script to NULL.  A failure ends the
 * dashboard with EXIT_VIOLATED or EXIT_ENVIRONMENT. */
void script_play(struct dashboard *d);
/* Prints why d->script has failed, if it has.  Call it once the terminal is restored. */
void script_report(const struct dashboard *d);

#endif
