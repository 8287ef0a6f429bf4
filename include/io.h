/* io.h - text and JSON output, input by lines, embedded files, the monotonic clock. */
#ifndef IO_H
#define IO_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "judge.h"

/* ==== The scenarios of assets/scenarios/, the node programs of assets/nodes/ and the
 * manual's pages of assets/manual/, carried inside the program.
 *
 * Generated at build time by assets/embed.sh, so that an installed program needs no other file.
 */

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

/* The real systems of assets/systems/, for run/systems/systems.c. */
extern const struct builtin systems[];
extern const int system_count;

/* What their logs mean (logs.h); a name has its .logs. */
extern const struct builtin log_rules[];
extern const int log_rules_count;

/* The pages of the manual, laid out for a terminal. */
extern const struct builtin manual_pages[];
extern const int manual_page_count;

/* NULL when there is none of this name. */
const struct builtin *builtin_find(const char *name);
/* The program that a command's first word names; NULL: it is no name of the gallery. */
const struct builtin *gallery_find(const char *command);
const struct builtin *system_find(const char *command);
const struct builtin *manual_page_find(const char *name);

/* ==== The monotonic clock of the program, or one that stands still.
 *
 * Without a terminal the dashboard can play on a clock that moves only when it is
 * told to: then nothing depends on how fast the machine is, and with the simulator
 * every screen is the same at every run.  Everything that paces a run
 * (threads/sys.c) reads the same clock.
 */

/* Microseconds since any origin; never falls. */
int64_t clock_now_us(void);

/* The machine's, which may be set: microseconds since 1970, UTC. */
int64_t clock_of_day_us(void);

/* From now on the clock shows 0 and moves by clock_pass() alone.  Before anything
 * has read it; not with threads, who would wait in real time. */
void clock_still(void);
bool clock_is_still(void);
/* Requires: clock_is_still(), us >= 0. */
void clock_pass(int64_t us);

/* ==== The results of a command, as text or as JSON.  Nothing is kept, and nothing can fail.
 *
 * A command states each result once: its key, its value, and the text that shows it to people.
 *
 *     struct writer out = { .out = stdout, .json = options_json(line) };
 *     writer_begin(&out, NULL, '{');
 *     writer_show(&out, "name", name, "%s: ");              {"name":"demo",     demo:
 *     writer_show(&out, "events", count, "%s event%s\n");    "events":79}       79 events
 *     writer_end(&out);
 *
 *   key     NULL: the value is in a list, or is the whole document
 *   format  its first %s is the value, and may have a width; after a number, a second %s is the "s"
 *           of the plural.  NULL: the value is only in the JSON.
 */

struct writer {
    FILE *out;
    bool json;
    bool needs_comma;
    int depth;
    char closing[8]; /* brackets of the open objects and lists */
};

/* Opens an object ('{') or a list ('['), and closes the innermost one.  Text shows neither. */
void writer_begin(struct writer *self, const char *key, char bracket);
void writer_end(struct writer *self);

/* In JSON, the next value begins on a new line. */
void writer_new_line(struct writer *self);

/* A number, a bool, or a string; a NULL string is null in JSON, and is left out of the text. */
#define writer_show(self, key, value, format)                                                      \
    _Generic((value),                                                                              \
        char *: writer_string,                                                                     \
        const char *: writer_string,                                                               \
        double: writer_double,                                                                     \
        bool: writer_bool,                                                                         \
        default: writer_number)(self, key, value, format)
/* Only in the JSON. */
#define writer_put(self, key, value) writer_show(self, key, value, NULL)
/* Only in the text. */
void writer_text(struct writer *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

void writer_string(struct writer *self, const char *key, const char *value, const char *format);
void writer_number(struct writer *self, const char *key, int64_t value, const char *format);
void writer_double(struct writer *self, const char *key, double value, const char *format);
void writer_bool(struct writer *self, const char *key, bool value, const char *format);
/* A value that is valid JSON as it is: 2.301, null. */
void writer_literal(struct writer *self, const char *key, const char *value, const char *format);
/* Microseconds in JSON; "155 ms" or "0" in the text.  TIME_NEVER is null, or "-". */
void writer_time(struct writer *self, const char *key, int64_t us, const char *format);
/* A string in JSON: not every reader keeps all 64 bits of a number. */
void writer_seed(struct writer *self, const char *key, uint64_t seed, const char *format);
/* The names of the broken rules; only in the JSON. */
void writer_rules(struct writer *self, const char *key, struct rule_set broken);
/* [{"property":"S2","why":"..."}], or "; not judged: S2 (...)" if there is any. */
void writer_unjudged(struct writer *self, const char *key, const struct unjudged *unjudged);

/* ==== Reference tables: as text for --help and `list`, or as Markdown for the man page. */

struct manual {
    FILE *out;
    bool markdown;
    int width;     /* text: the column at which a row's description begins, less one */
    bool indented; /* rows stand under a heading */
    bool begun;    /* something has been printed */
};

void manual_head(struct manual *self, const char *title);
void manual_row(struct manual *self, const char *name, const char *description);
/* A paragraph; each line ends with a newline.  Indented lines are commands. */
void manual_lines(struct manual *self, const char *text);

/* ==== A file read line by line: none longer than a limit, so that no file, and no end of
 * memory, is taken for a shorter one. */

struct lines {
    int fd;                          /* owned; of stdin a copy */
    const char *path;                /* borrowed; "stdin" for - */
    char *buffer;                    /* owned */
    size_t room;                     /* its size */
    size_t bytes_max;                /* of a line */
    size_t begin, end;               /* what of the buffer is still to be taken */
    int64_t file_bytes, taken_bytes; /* how large the file was, 0 if it is none; how far we are */
    uint64_t line_no;                /* 1-based, of the last line */
};

/* ERR_TRACE: there is no such file; ERR_READ, ERR_NO_MEMORY.  lines_close() is needed all the same.
 */
enum err lines_open(struct lines *self, const char *path, size_t bytes_max, struct err_info *info);
/* The next line, its newline included if it has one; *bytes is 0 at the end of the file.  It is
 * valid until the next call.  Errors: ERR_TRACE when it is too long, ERR_READ, ERR_NO_MEMORY. */
enum err lines_next(struct lines *self, const char **line, size_t *bytes, struct err_info *info);
/* Before the first line is taken: buffer[0..end) is the beginning of the file, with at least its
 * first line that is not empty, unless that is too long or the file has none. */
enum err lines_peek(struct lines *self, struct err_info *info);
/* Would that have to wait now, because whoever writes into a pipe is slow?  Gives it some
 * milliseconds. */
bool lines_wait(struct lines *self);
void lines_close(struct lines *self);

/* Puts FILE:LINE:COLUMN: before the message, which may be info->text itself.  ERR_TRACE. */
enum err lines_refuse(const struct lines *self, int column, const char *message,
                      struct err_info *info);

/* ==== The way out: whatever people read goes through here.
 *
 * The format is ours, with its line breaks; what its %s stand for may be a stranger's, and is made
 * visible (base/text.c).  Formats are those of text_addf().
 */

void print(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
void print_arguments(FILE *out, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

/* A line that works when it is pasted into a shell, whatever the file is called. */
void print_command(FILE *out, const char *command, const char *path);
/* One that shows a failure again, in the build that found it. */
void print_again(FILE *out, const char *command, const char *path);

/* In quotes, as JSON; bytes that are not UTF-8 are made visible. */
void print_quoted(FILE *out, const char *string);
/* "; did you mean `kill`?", or "" if no word is close; valid until the next call.  Leading dashes
 * of `word` are ignored. */
const char *did_you_mean(const char *word, const char *const *words, int count);

/* The first character of `string`; returns its bytes. */
size_t print_character(FILE *out, const char *string);
/* What we have put together already, of any length: its line breaks stay. */
void print_lines(FILE *out, const char *string);

/* ==== Which build of the program this is: without that a seed identifies nothing. */

/* "ringleader 0.1.0+51d0082": version and commit, ".dirty" behind it with changes that are in no
 * commit.  One word, so that a shell takes it as it is.  main() sets it, for only main.c is
 * compiled anew with each commit (see the Makefile, VERSION); before that, and in unit tests,
 * "ringleader". */
extern const char *program_version;

/* Ends a line that can be pasted into a shell, and tells whose it is. */
#define VERSION_COMMENT "  # %s"

#endif
