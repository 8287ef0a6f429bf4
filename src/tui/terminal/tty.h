/* tui/terminal/tty.h - the terminal as a device: its modes, and bytes that nobody waits for.
 *
 * A terminal may take no bytes for hours: its connection hangs, its window was stopped.  What is
 * put here is written as it takes it.  What it has to be told, terminal/term_curses.c knows.
 */
#ifndef TUI_TERMINAL_TTY_H
#define TUI_TERMINAL_TTY_H

#include <stdbool.h>
#include <stddef.h>

enum { TTY_BYTES_MAX = 1 << 22, TTY_WORDS_BYTES = 512 };

/* Sequences that take the screen over, or give it back. */
struct tty_words {
    char at[TTY_WORDS_BYTES];
    size_t length;
};

/* stdin's modes are noted, stdout is opened anew; both words are copied.  Nothing is written or
 * changed yet.  False: stdin has no modes. */
bool tty_open(const struct tty_words *taking, const struct tty_words *leaving);
void tty_close(void);

/* Keys come one by one from now on; the next bytes written take the screen over. */
void tty_take(void);
/* Give the screen back and put the modes back that were found, within about a second even when
 * the terminal takes no bytes.  Nothing happens when it is not ours at the moment.
 * Async-signal-safe. */
void tty_give_back(void);

/* Add to what is to be written; at most TTY_BYTES_MAX wait, what is beyond is lost. */
void tty_put(const char *bytes, size_t count);
/* Write what the terminal takes now.  True: nothing waits any more. */
bool tty_write(void);
/* Writable when tty_write() is worth another try; -1: nothing waits. */
int tty_waits_fd(void);

/* Where stdin is a pipe or a file that is not needed any more: the terminal of stdout takes its
 * place, if it can, and keys come from there. */
void tty_as_stdin(void);

#endif
