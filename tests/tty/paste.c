/* Tests that pasted text is never interpreted as keys, and that the dashboard responds again within
 * seconds.  Sends bracketed pastes whole and byte by byte, and checks the commands in the trace. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tty/lib_pty.h"

static struct pty pty;
static char trace[64];

static void start(void) {
    const char *const args[] = { "-n", "3", "--trace", trace, NULL };
    snprintf(trace, sizeof trace, "/tmp/ringleader-tty-XXXXXX");
    const int fd = mkstemp(trace);
    if (fd >= 0)
        close(fd);
    /* On a busy machine, the bytes of a bracket may be more than the default 25 ms apart. */
    pty_start(&pty, &(struct pty_options){ .extra = "ESCDELAY=60000" }, args);
    ok(fd >= 0 && pty_wait_ready(&pty), "started");
}

/* Quits the program.  Returns the number of these commands in the trace, or -1. */
static int end_and_count(const char *command) {
    char expected[200];
    pty_type(&pty, "\033");
    pty_read_for(&pty, 100);
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    pty_close(&pty);
    snprintf(expected, sizeof expected, "\"event\":\"command\",\"text\":\"%s", command);
    const int count = count_lines(trace, expected);
    unlink(trace);
    return status == 0 ? count : -1;
}

static void bracketed_whole(void) {
    start();
    pty_type(&pty, "\033[200~");
    for (int i = 0; i < 2000 && pty_is_alive(&pty); i++)
        pty_type(&pty, "kill all nodes\rKq\r:kill A\r");
    pty_type(&pty, "\033[201~");
    pty_read_for(&pty, 300);
    ok(pty_is_alive(&pty), "50 kB in brackets: survives");
    pty_type(&pty, "2k");
    pty_read_for(&pty, 300);
    ok(end_and_count("kill B\"") == 1, "the key after it acts");
}

static void bracketed_byte_by_byte(void) {
    static const char paste[] = "\033[200~k·2kKq\r:kill A\r\033[201~";
    start();
    for (const char *at = paste; *at != '\0'; at++) {
        pty_send(&pty, at, 1);
        pty_read_for(&pty, 5);
    }
    pty_read_for(&pty, 300);
    ok(pty_is_alive(&pty), "byte by byte: survives");
    ok(end_and_count("") == 0, "byte by byte: nothing was done to the cluster");
}

static void delayed_in_the_middle(void) {
    start();
    pty_type(&pty, "\033[200~k");
    pty_read_for(&pty, 700);
    pty_type(&pty, "2k\033[201~");
    pty_read_for(&pty, 300);
    ok(end_and_count("") == 0, "a paste that is held up for a moment stays text");
}

static void end_never_comes(void) {
    start();
    pty_type(&pty, "\033[200~kkkkKK");
    ok(pty_wait_for(&pty, 0, "pasted"), "it says that pasted text does nothing");
    pty_read_for(&pty, 5000);
    pty_type(&pty, "3k");
    pty_read_for(&pty, 300);
    ok(end_and_count("") == 1, "an unterminated paste is over after some seconds, and only then");
}

static void into_the_prompt(void) {
    start();
    pty_type(&pty, ":");
    pty_read_for(&pty, 50);
    pty_type(&pty, "\033[200~kill B\rkill C\r\033[201~");
    pty_read_for(&pty, 300);
    pty_type(&pty, "\025kill C\r"); /* clear the line, then a real Enter */
    pty_read_for(&pty, 300);
    ok(end_and_count("") == 1, "pasted lines wait in the prompt for a real Enter");
}

int main(void) {
    bracketed_whole();
    bracketed_byte_by_byte();
    delayed_in_the_middle();
    end_never_comes();
    into_the_prompt();
    return tap_end();
}
