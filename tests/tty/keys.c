/* Tests that key sequences are decoded promptly, whether they arrive whole or slowly, and that an
 * unchanged screen produces no output. */
#include <string.h>
#include <sys/wait.h>

#include "tty/lib_pty.h"

static struct pty pty;

/* Checks that the screen shows `text` after `keys`.  Requests a full redraw, because only changes
 * are written. */
static void shows(const char *keys, const char *text, const char *claim) {
    pty_type(&pty, keys);
    pty_read_for(&pty, 150);
    const size_t from = pty.length;
    pty_type(&pty, "\014");
    ok(pty_wait_for(&pty, from, text), "%s", claim);
}

static void escape_leaves_and_arrows_are_arrows(void) {
    const char *const args[] = { "-n", "3", NULL };
    pty_start(&pty, &(struct pty_options){}, args);
    ok(pty_wait_ready(&pty) && pty_shows(&pty, "leads"), "started, and a leader is elected");
    shows(":nonsense\r", "nonsense", "a prompt opens and keeps a bad statement");
    pty_type(&pty, "\033");
    shows("", "quit", "Esc alone leaves the prompt");
    shows("~", "this key does nothing", "an unknown key is answered");
    shows("\033[Bf", "more faults for B", "Down selects the next node");
    shows("q\033OP", "list more faults", "F1 opens the help");
    shows("q:help\r", "Metrics (", "q closes it, and :help has more");
    shows("\033[<65;10;10M\033[<65;10;10M\033[<65;10;10M", "membership",
          "the wheel scrolls it down");
    shows("\033[<64;10;10M\033[<64;10;10M\033[<64;10;10M", "Metrics (", "and up");
    pty_type(&pty, "\033");
    pty_read_for(&pty, 200);
    /* An SGR mouse press far outside the screen must be harmless. */
    pty_type(&pty, "\033[<0;5000;5000M\033[<0;5000;5000m\033[<0;1;1M\033[<0;1;1m");
    pty_read_for(&pty, 200);
    ok(pty_is_alive(&pty), "a click outside the screen is harmless");
    static const char noise[] = "\0\x80\xff\xfe\033[999z\033]0;x\a\033P\033\\";
    pty_send(&pty, noise, sizeof noise - 1);
    pty_read_for(&pty, 300);
    ok(pty_is_alive(&pty), "bytes that are no keys are harmless");
    pty_type(&pty, "\033");
    pty_read_for(&pty, 100);
    pty_type(&pty, "\033[21~");
    const int status = pty_end(&pty);
    ok(status == 0, "F10 ends it with 0 (%#x)", (unsigned)status);
    pty_close(&pty);
}

/* Bytes that arrive more than ESCDELAY apart are separate keys, and a busy machine may delay this
 * test by more than the default 25 ms.  ESCDELAY is therefore set to a minute.  The gaps exceed 25
 * ms, so the test also fails if ESCDELAY is ignored. */
static void a_slow_escape_sequence_is_one_key(const char *sequence) {
    const char *const args[] = { "-n", "3", NULL };
    pty_start(&pty, &(struct pty_options){ .extra = "ESCDELAY=60000" }, args);
    const bool is_ready = pty_wait_ready(&pty) && pty_shows(&pty, "leads");

    for (const char *at = sequence; *at != '\0'; at++) {
        pty_send(&pty, at, 1);
        pty_read_for(&pty, 100);
    }
    pty_type(&pty, "f");
    ok(is_ready && pty_shows(&pty, "more faults for B"),
       "Esc %s, byte by byte, is still a Down: the next node is selected", sequence + 1);

    pty_type(&pty, "qq");
    ok(pty_end(&pty) == 0, "and the next key is a key of its own: q ends it with 0");
    pty_close(&pty);
}

static bool falls_silent(void) {
    enum { SILENCE_MS = 2000 };
    for (int waited_ms = 0; waited_ms < PTY_TIMEOUT_MS; waited_ms += SILENCE_MS) {
        const size_t from = pty.length;
        pty_read_for(&pty, SILENCE_MS);
        if (pty.length == from)
            return true;
    }
    return false;
}

static void an_unchanged_screen_writes_nothing(void) {
    const char *const args[] = { NULL };
    pty_start(&pty, &(struct pty_options){}, args);
    ok(pty_wait_for(&pty, 0, "leads"), "a leader is elected");
    pty_type(&pty, " ");
    ok(pty_shows(&pty, "STOPPED") && falls_silent(), "paused: not a byte in two seconds");
    shows(":", "kill", "and a key is still handled");
    pty_type(&pty, "\033");
    pty_read_for(&pty, 100);
    pty_type(&pty, "q");
    ok(pty_end(&pty) == 0, "q ends it with 0");
    pty_close(&pty);
}

static void readonly_rejects_commands(void) {
    const char *const args[] = { "--readonly", NULL };
    pty_start(&pty, &(struct pty_options){ .rows = 40, .cols = 120 }, args);
    ok(pty_wait_for(&pty, 0, "leads"), "readonly: a leader is elected");
    shows("k", "--readonly", "readonly: k says why it does nothing");
    pty_type(&pty, "q");
    ok(pty_end(&pty) == 0, "readonly: q ends it with 0");
    pty_close(&pty);
}

int main(void) {
    escape_leaves_and_arrows_are_arrows();
    a_slow_escape_sequence_is_one_key("\033[B");
    a_slow_escape_sequence_is_one_key("\033OB");
    an_unchanged_screen_writes_nothing();
    readonly_rejects_commands();
    return tap_end();
}
