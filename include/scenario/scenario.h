/* scenario/scenario.h - a scenario file as plain data, and back as text.
 *
 *     nodes 5                      header statements first, each at most once
 *     quorum majority              (`break` may be repeated)
 *     0s     expect leader within 2s
 *     +200ms kill leader           TIME STATEMENT; +: since the previous line was done
 *
 *     say Who leads now?           what is between the scenario and its reader needs no time
 *
 * Two lines more say which programs it is for: `needs WHAT` that only the built-in election has,
 * and `suits WHOM`.  `built-in` before a statement: programs are not held to it.
 *
 * `speaker TEXT` may stand anywhere: a note on the page above it.
 *
 * `program NAME` and `beside SETTINGS` are only kept here: setup_load() in app/setup.h sees to it
 * that they name nothing but programs of the gallery.
 *
 * UTF-8, LF or CRLF, `#` starts a comment.  A scenario without timed lines is
 * legal: a run that only starts.
 */
#ifndef SCENARIO_SCENARIO_H
#define SCENARIO_SCENARIO_H

#include "scenario/exercise.h"
#include "scenario/setting.h"
#include "scenario/statement.h"

/* Enough for every session that the dashboard records. */
enum { SCENARIO_LINES_MAX = 2048, NEEDS_BYTES = 100, BESIDE_BYTES = 200 };

#define SCENARIO_ONLY_GALLERY                                                                      \
    "a file can only name a program of the gallery (ringleader list nodes); any other is chosen "  \
    "by who starts the run: ringleader ... -- PROGRAM"

struct scenario_line {
    struct duration time; /* since the scenario began, or since the previous line was done */
    bool relative;
    bool begins_step; /* of an exercise: `others` and its like go by the leader anew */
    bool built_in;    /* only the built-in election is held to it: programs pass over it */
    uint32_t line;    /* of the file, 1-based */
    uint32_t column;  /* where the statement begins, 1-based */
    struct statement statement;
};

/* `speaker TEXT`: no line of the play, and not for the audience. */
enum { SPEAKER_NOTES_MAX = 256 };
struct speaker_note {
    int below; /* so many of the scenario's lines */
    char text[EVENT_TEXT_BYTES];
};

/* Large (some 700 kB): keep it static or on the heap. */
struct scenario {
    struct settings header;                      /* its name is the file's where it gives none */
    uint32_t needs_line;                         /* 0: needs nothing */
    char needs[NEEDS_BYTES], suits[NEEDS_BYTES]; /* "": any nodes; all programs */
    uint32_t program_column;                     /* of the name behind `program` */
    uint32_t beside_line, beside_column; /* of the words behind `beside`; 0: there are none */
    char beside[BESIDE_BYTES];           /* the second world, as for --beside */
    int note_count;
    struct speaker_note note[SPEAKER_NOTES_MAX];
    struct exercise exercise;
    int count;
    struct scenario_line line[SCENARIO_LINES_MAX];
};

struct scenario_error {
    uint32_t line, column; /* 1-based; columns count characters */
    char message[STATEMENT_MESSAGE_BYTES];
};

/* Parse a whole file.
 *   name    used when the file has no `name` statement; "" is fine, cut when too long
 *   errors  receives the first `max` (>= 1) errors in the order of the file
 * Returns how many were written; 0: *out is complete.  Node names are only held
 * against NODES_MAX: which nodes there are may still be overridden. */
int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct scenario_error *errors, int max);

/* What ends a line where several are one word of a command line: a newline if there is any, as in a
 * file; else `;`, and then `\;` stands for `;`. */
char scenario_line_end(const char *word);
/* Adds the line that begins at `at`, without its end; returns where the next begins. */
const char *scenario_next_line(const char *at, char end, struct text *out);

/* statement_check() of each line.  Returns the number of errors written. */
int scenario_check(const struct scenario *self, uint8_t nodes, struct scenario_error *errors,
                   int max);

/* Can such nodes play it?  Errors as scenario_check(). */
int scenario_suits(const struct scenario *self, const struct elect_config *nodes,
                   struct scenario_error *errors, int max);

enum { PAGE_LINES_MAX = 12 }; /* what is more is the next page */
/* How many lines the page has that begins at lines[from]: those that say something, without a line
 * between them or a time. */
int scenario_page_lines(const struct scenario_line *lines, int count, int from);
/* How many lines in a row are choices, from lines[from] on. */
int scenario_choices(const struct scenario_line *lines, int count, int from);
/* The line at which the solution of this riddle ends: the next `expect` of the same; -1: none. */
int scenario_solution(const struct scenario_line *lines, int count, int riddle);

/* Bit per property: those whose violation the scenario asks for; it then fails no run. */
uint32_t scenario_expected(const struct scenario *self);
/* condition_may_end() of all, but for whom the scenario itself kills: there `down` asks for no
 * more. */
struct node_set scenario_may_end(const struct scenario *self);

#endif
