/* app/setup.h - from settings to the set-up of a run. */
#ifndef APP_SETUP_H
#define APP_SETUP_H

#include "app/options.h"
#include "scenario/scenario.h"

/* What is wrong with a scenario or with settings, or warned of, in the order to be read in. */
enum { COMPLAINTS_MAX = 32 };
struct complaint {
    uint32_t line, column; /* of the file, 1-based; line 0: the command line said it */
    bool warns;            /* it can be done all the same */
    char text[400];
};

struct complaints {
    const char *source; /* that file, as messages name it; borrowed */
    int exit;           /* EXIT_HOLDS: these are warnings; EXIT_USAGE, EXIT_ENVIRONMENT */
    int count;
    struct complaint complaint[COMPLAINTS_MAX];
};

/* All of them on stderr, each as FILE:LINE:COLUMN: TEXT or ringleader: TEXT.  Returns `exit`. */
int setup_say(const struct complaints *self);
/* The first that is no warning, for somebody who has one line.  Requires one. */
void setup_why_not(const struct complaints *self, struct text *out);
/* One more thing that is wrong, at this place of the scenario. */
void setup_complain(struct complaints *self, uint32_t line, uint32_t column, const char *text);

/* Is there a file of this name?  It goes before what is built in; a folder does not. */
bool setup_is_file(const char *path);
/* Read a whole scenario file (`-` is stdin) or a built-in one, and parse it.  From malloc, the
 * caller frees; NULL: *wrong says why. */
struct scenario *setup_load(const char *path, struct complaints *wrong);
/* The same, but what is built in goes before a file of its name. */
struct scenario *setup_load_builtin(const char *name, struct complaints *wrong);
/* The same of the lines of --scenario; see scenario_line_end(). */
#define WRITTEN_SOURCE "--scenario"
struct scenario *setup_load_written(const char *lines, struct complaints *wrong);

/* The scenario's header (NULL: the defaults) with the command line's settings over it; timers are
 * derived and held against their inequalities.  False: *wrong says why not; else it may warn.
 *   source  where the scenario came from */
bool setup_header(const struct settings *over, const struct scenario *scenario, const char *source,
                  struct trace_header *out, struct complaints *wrong);

/* Program and reason on stderr: "ringleader: TEXT". Returns the error's exit code. */
int setup_fail(enum err err, const struct err_info *info);
/* What cannot be done as it was asked for: "ringleader: TEXT" on stderr.  EXIT_USAGE. */
int setup_refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* From now on INT, TERM, HUP and QUIT are noted and interrupt blocking calls: there is something to
 * tidy up.  Before, and in commands that only read and print, they end the program where it stands.
 * Call before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* Has one been noted?  For what asks now and then whether to go on. */
bool signals_interrupt(void);
/* signals_interrupt() says so, too, once this much real time has passed.  Before threads start. */
void signals_interrupt_after(int64_t us);

#endif
