/* Tests that no escape sequence is interrupted by another, on any type of terminal.  Many frames on
 * a small screen repeatedly fill every buffer, and the output is parsed according to ECMA-48. */
#include <sys/wait.h>

#include "tty/lib_pty.h"

enum { LONG_MS = 12000, SHORT_MS = 3000, AROUND = 24 };

static struct pty pty;

static bool is_within(char c, char first, char last) {
    return c >= first && c <= last;
}

/* Returns the end of the sequence whose ESC is at output[at], or 0 if it is incomplete. */
static size_t end_of_sequence(size_t at) {
    const char *out = pty.output;
    size_t i = at + 1;
    if (out[i] == '[') {
        i++;
        while (is_within(out[i], '0', '?'))
            i++;
        while (is_within(out[i], ' ', '/'))
            i++;
        return is_within(out[i], '@', '~') ? i + 1 : 0;
    }
    while (is_within(out[i], ' ', '/'))
        i++; /* as in ESC ( B */
    return is_within(out[i], '0', '~') ? i + 1 : 0;
}

/* Returns the offset of the first incomplete sequence, or the length of the output. */
static size_t first_broken(size_t whole) {
    for (size_t i = 0; i < whole;) {
        if (pty.output[i] != '\033') {
            i++;
            continue;
        }
        const size_t end = end_of_sequence(i);
        if (end == 0)
            return i;
        i = end;
    }
    return whole;
}

static void frames_are_whole(const char *term, int ms) {
    const char *const args[] = { "-n", "2", NULL };
    const struct pty_options setting = { .rows = 10, .cols = 40, .term = term };
    pty_start(&pty, &setting, args);
    ok(pty_wait_ready(&pty), "%s: started", term);
    pty_read_for(&pty, ms);
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    ok(status == 0, "%s: q ends it with 0 (%#x)", term, (unsigned)status);
    const size_t broken = first_broken(pty.length);
    ok(broken == pty.length, "%s: every sequence is whole", term);
    if (broken < pty.length) {
        note("byte %zu of %zu, after the escape: %.*s", broken, pty.length, AROUND,
             pty.output + broken + 1);
    }
    pty_close(&pty);
}

int main(void) {
    /* Here curses flushes every 552 bytes, eight times per frame, which is often enough. */
    frames_are_whole("xterm-256color", LONG_MS);
    frames_are_whole("tmux-256color", LONG_MS);
    frames_are_whole("xterm", SHORT_MS);
    frames_are_whole("linux", SHORT_MS);
    frames_are_whole("vt100", SHORT_MS);
    return tap_end();
}
