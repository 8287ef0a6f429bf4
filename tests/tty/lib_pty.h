/* Runs the program on a pseudo-terminal, and prints test results as TAP.
 *
 * The parent keeps the slave open, so that the terminal modes can be compared after the program
 * exits.  All timeouts are generous; none is a measurement.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>
#include <termios.h>

enum {
    PTY_OUTPUT_BYTES = 1 << 22, /* at least the newest half is retained */
    PTY_TIMEOUT_MS = 20000,     /* sanitizers and busy machines are slow */
};

struct pty {
    int master, slave; /* -1: closed */
    pid_t child;
    int from_shell, to_shell; /* pipes to the shell if `job` is set; else -1 */
    struct termios before;
    size_t length;
    char output[PTY_OUTPUT_BYTES + 1]; /* NUL-terminated; NUL bytes are dropped */
};

struct pty_options {
    int rows, cols;     /* 0: 24 x 80 */
    const char *term;   /* NULL: xterm-256color; "-": TERM unset */
    const char *locale; /* NULL: C.UTF-8 */
    const char *extra;  /* one more NAME=VALUE, or NULL */
    bool ignore_hup;    /* as under nohup */
    bool stdin_null, stdout_null;
    bool job; /* run under a minimal shell with job control */
};

/* Starts `ringleader ARGS...`.  `args` is NULL-terminated, and $RINGLEADER names the binary. */
void pty_start(struct pty *self, const struct pty_options *setting, const char *const *args);
/* Waits for the first frame.  Returns false on timeout. */
bool pty_wait_ready(struct pty *self);

void pty_send(struct pty *self, const char *bytes, size_t length);
void pty_type(struct pty *self, const char *string);
void pty_resize(struct pty *self, int rows, int cols);
/* Reads the program's output for `ms`, and then whatever is still pending. */
void pty_read_for(struct pty *self, int ms);
/* Reads until `text` appears after output[from].  Returns false after PTY_TIMEOUT_MS. */
bool pty_wait_for(struct pty *self, size_t from, const char *text);
bool pty_has(const struct pty *self, size_t from, const char *text);
/* Waits until `text` is on the screen.  Sends ^L to force a redraw, because incremental updates may
 * split the text. */
bool pty_shows(struct pty *self, const char *text);
bool pty_is_alive(struct pty *self);

/* Waits for the program to exit.  Returns the waitpid() status, or -1 if it had to be killed after
 * PTY_TIMEOUT_MS. */
int pty_end(struct pty *self);
/* Returns true if the terminal modes are identical to those before the start. */
bool pty_modes_restored(struct pty *self);
/* Returns true if the terminal is in raw mode. */
bool pty_modes_raw(struct pty *self);
void pty_close_master(struct pty *self);
void pty_close(struct pty *self);

/* These require the option `job`.  They wait until the program is stopped, and continue it. */
bool pty_wait_stopped(struct pty *self);
void pty_continue(struct pty *self);

/* Returns the number of lines in the file that contain `text`. */
int count_lines(const char *path, const char *text);

/* Print a TAP result and a TAP diagnostic. */
void ok(bool passed, const char *claim, ...) __attribute__((format(printf, 2, 3)));
void note(const char *text, ...) __attribute__((format(printf, 1, 2)));
/* Prints the TAP plan and returns the exit status. */
int tap_end(void);
