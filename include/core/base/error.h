/* Errors and exit codes. */
#pragma once

#include "core/base/text.h"

#define EXIT_CODES(X)                                                                              \
    X(EXIT_PASS, 0, "all checks passed")                                                           \
    X(EXIT_VIOLATED, 1, "a property was violated or an expectation failed")                        \
    X(EXIT_USAGE, 2, "bad usage or a bad scenario or trace; nothing was checked")                  \
    X(EXIT_INCONCLUSIVE, 3,                                                                        \
      "the result is incomplete: a limit was reached, a trace is truncated, or a property listed " \
      "in --require was not checked")                                                              \
    X(EXIT_ENVIRONMENT, 4, "a system error: terminal, descriptors, threads, memory, disk")

enum exit_code {
#define X(symbol, number, help) symbol = number,
    EXIT_CODES(X)
#undef X
};
enum { EXIT_SIGNAL_BASE = 128 }; /* exit code after signal n: 128 + n */

#define ERRS(X)                                                                                    \
    X(ERR_NONE, EXIT_PASS, "no error")                                                             \
    X(ERR_USAGE, EXIT_USAGE, "bad usage")                                                          \
    X(ERR_TRACE, EXIT_USAGE, "bad trace")                                                          \
    X(ERR_START_FAILED, EXIT_USAGE, "the nodes did not start")                                     \
    X(ERR_TRUNCATED, EXIT_INCONCLUSIVE, "the trace is truncated")                                  \
    X(ERR_BUDGET, EXIT_INCONCLUSIVE, "budget exhausted")                                           \
    X(ERR_BUSY, EXIT_INCONCLUSIVE, "the machine is too busy")                                      \
    X(ERR_NO_FD, EXIT_ENVIRONMENT, "no file descriptors left")                                     \
    X(ERR_NO_THREAD, EXIT_ENVIRONMENT, "cannot start a thread")                                    \
    X(ERR_NO_MEMORY, EXIT_ENVIRONMENT, "the machine is short of memory")                           \
    X(ERR_NO_TERMINAL, EXIT_ENVIRONMENT, "no usable terminal")                                     \
    X(ERR_UNSUPPORTED, EXIT_ENVIRONMENT, "this machine cannot run such nodes")                     \
    X(ERR_READ, EXIT_ENVIRONMENT, "cannot read")                                                   \
    X(ERR_WRITE, EXIT_ENVIRONMENT, "cannot write")                                                 \
    X(ERR_PIPE_CLOSED, EXIT_INCONCLUSIVE, "the output pipe was closed")

enum err {
#define X(symbol, code, help) symbol,
    ERRS(X)
#undef X
    ERR_COUNT
};

struct err_info {
    char text[480]; /* a complete message on one line; results and the dashboard show only this */
    /* Lines that follow it on stderr, each after a newline: the output of nodes, and hints. */
    char details[480];
};

/* Clears *self, and returns a text to which the message can be appended. */
struct text err_info_begin(struct err_info *self);
/* Sets the message from a printf format, and clears the details. */
void err_info_set(struct err_info *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Adds a line to the details of a message that has been begun or set. */
void err_info_add_detail(struct err_info *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Sets the message and evaluates to `err`: return err_describe(info, ERR_WRITE, "cannot write"); */
#define err_describe(self, err, ...) (err_info_set(self, __VA_ARGS__), (err))

const char *err_text(enum err err);

enum exit_code err_exit_code(enum err err);
/* Returns the more severe exit code, or `a` on a tie.  From most to least severe: 1, signals, 4, 2,
 * 3, 0. */
int exit_code_most_severe(int a, int b);
