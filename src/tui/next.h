/* tui/next.h - the run that the dashboard shows, and the one that begins in its place. */
#ifndef TUI_NEXT_H
#define TUI_NEXT_H

#include "tui/dashboard.h"

struct next_run {
    const struct options *given; /* the command line; borrowed */
    struct options options;      /* the same of this run: its scenario and settings */
    char typed[TYPED_BYTES];     /* that scenario's name, if a person typed it */
    char *operand;               /* points to it */
    int act;                     /* of the command line's scenarios: this one, or the last */
    int number;                  /* 1, and one more for each that begins */
    bool begins;                 /* the dashboard closes, and this run begins */
    bool again;                  /* the run before it once more: the second world stays */
    bool from_library;           /* its file's settings count more than the command line's */
    struct settings chosen;      /* the command line's, with the program that a person chose last */
    bool two_worlds;             /* with these settings beside it */
    struct settings beside; /* or, without two worlds, what was chosen last; none given: nothing */

    /* read and checked before the run before it ends */
    struct complaints wrong;    /* if it cannot begin; else warnings */
    struct trace_header header; /* not of a recording */
    struct scenario *scenario;  /* from malloc, owned until somebody takes it; NULL: none */
};

/* The run that the command line asks for.  EXIT_USAGE: it cannot be; said on stderr.  What is wrong
 * with its scenario is left in self->wrong. */
int next_first(struct next_run *self, const struct options *given);

/* Does the command line name several scenarios? */
bool next_is_lecture(const struct next_run *self);
/* Its scenario, as setup_load() takes it; NULL: none. */
const char *next_source(const struct next_run *self);
/* If there is none, the lines of --scenario; NULL: neither. */
const char *next_written(const struct next_run *self);

/* Where its trace goes: NAME, of the second run NAME-2 and so on; NULL: no trace is written.
 * Valid until the next question. */
const char *next_trace(const struct next_run *self);

/* Begin another scenario in the place of this run, on a fresh ring.  Only the seed and the engine
 * of the command line stay, and a person's program, as far as the scenario allows.  False: `why`
 * says why not, and this run goes on. */
bool next_open(struct dashboard *d, const char *name, char why[ANSWER_BYTES]);
/* The same of the command line's scenario with this index, with all settings given there. */
bool next_act(struct dashboard *d, int act, char why[ANSWER_BYTES]);
/* Begin this run anew with the same seed, and with these settings over its own. */
bool next_again(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]);

/* Can this be the name of one?  False: `why` says what was expected. */
bool next_is_name(const char *name, char why[ANSWER_BYTES]);

#endif
