/* Tests that a trace can be viewed while it is still being written: playback waits at its current
 * end.  The trace is fed through a pipe in two parts. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tty/lib_pty.h"

static struct pty pty;

/* A leads, and is paused; then B leads. */
int main(void) {
    char dir[] = "/tmp/ringleader-tty-XXXXXX", path[64], trace[4096] = "";
    FILE *in = fopen("tests/data/traces/clean_terms.jsonl", "r");
    if (in == NULL || fread(trace, 1, sizeof trace - 1, in) == 0)
        return 1;
    fclose(in);
    const char *rest = strchr(strstr(trace, "\"pause\""), '\n') + 1;
    const size_t first = (size_t)(rest - trace), second = strlen(rest);
    snprintf(path, sizeof path, "%s/pipe", mkdtemp(dir));
    const int pipe = mkfifo(path, 0600) == 0 ? open(path, O_RDWR) : -1;
    ok(write(pipe, trace, first) == (ssize_t)first, "the first part is written");
    pty_start(&pty, &(struct pty_options){}, (const char *const[]){ path, NULL });
    ok(pty_shows(&pty, "A leads term 1"), "it is replayed");
    ok(pty_shows(&pty, "A is paused"), "to its end");
    pty_type(&pty, ">");
    ok(pty_shows(&pty, "no later mark has been read yet"), "what comes later is not denied");
    ok(write(pipe, rest, second) == (ssize_t)second, "the second part is written");
    ok(pty_shows(&pty, "B leads term 2"), "it is replayed, too");
    pty_type(&pty, "q");
    ok(pty_end(&pty) == 0, "q leaves with 0");
    pty_close(&pty);
    close(pipe);
    unlink(path);
    rmdir(dir);
    return tap_end();
}
