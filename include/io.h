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

/* The pages, for commands/page.h. */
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

/* ==== Results as JSON, written as they are told: nothing is kept, nothing can fail.
 *
 * Reading is base/json.c's.
 */

struct json {
    FILE *out;
    bool follows; /* something stands before: a comma is due */
};

/* An object ('{') or a list ('[').
 *   key  NULL: it stands in a list, or is the whole; the same below */
void json_begin(struct json *self, const char *key, char bracket);
void json_end(struct json *self, char bracket);

/* A number, a truth value or a string (NULL: null). */
#define json_put(self, key, value)                                                                 \
    _Generic((value),                                                                              \
        char *: json_put_text,                                                                     \
        const char *: json_put_text,                                                               \
        double: json_put_double,                                                                   \
        bool: json_put_truth,                                                                      \
        default: json_put_number)(self, key, value)

void json_put_text(struct json *self, const char *key, const char *string);
void json_put_double(struct json *self, const char *key, double value);
void json_put_number(struct json *self, const char *key, int64_t value);
void json_put_truth(struct json *self, const char *key, bool value);
/* Microseconds as seconds, to the millisecond: 2.301; the rest is cut off. */
void json_put_seconds(struct json *self, const char *key, int64_t us);
/* A string: 64 bits are more than every reader keeps of a number. */
void json_put_seed(struct json *self, const char *key, uint64_t seed);
void json_put_rules(struct json *self, const char *key, struct rule_set broken);
/* [{"property":"S2","why":"no node tells a lease"}] */
void json_put_unjudged(struct json *self, const char *key, const struct unjudged *unjudged);

/* In quotes; what is no UTF-8 becomes U+FFFD. */
void json_print_string(FILE *out, const char *string);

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
