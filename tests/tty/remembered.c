/* Goal: what a person remembers is there the next time, for a person only.  Method: a terminal, and
 * a home of our own. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tty/lib_pty.h"

static struct pty pty;
static char home[] = "/tmp/ringleader-XXXXXX", extra[80], config[80];

static void starts(const char *const *args) {
    pty_start(&pty, &(struct pty_setting){ .extra = extra, .cols = 120 }, args);
    ok(pty_wait_ready(&pty), "it starts");
}

static void ends(void) {
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    ok(status == 0, "q ends it with 0 (%#x)", (unsigned)status);
    pty_close(&pty);
}

static void shows(const char *text, const char *claim) {
    ok(pty_shows(&pty, text), "%s: %s", claim, text);
}

int main(void) {
    static const char *const plain[] = { "tui", "--engine", "sim", NULL };
    static const char *const given[] = { "tui", "--engine", "sim", "--speed", "0.2", NULL };
    static const char *const played[] = { "tui", "--engine", "sim", "--keys", "/dev/null", NULL };
    if (mkdtemp(home) == NULL) return 1;
    snprintf(extra, sizeof extra, "XDG_CONFIG_HOME=%s", home);
    snprintf(config, sizeof config, "%s/ringleader/config", home);

    starts(plain);
    ok(access(config, F_OK) != 0, "nothing is written unasked");
    pty_type(&pty, ":speed 0.5\r:remember\r");
    shows("remembered in", "the answer");
    ends();

    starts(plain);
    shows("0.5×", "the speed is back");
    ends();

    starts(given);
    shows("0.2×", "the command line comes first");
    ends();

    starts(played);
    shows(" 1×", "what a script begins is the same for everybody");
    ends();

    FILE *file = fopen(config, "w");
    fputs("speed fast\n", file);
    fclose(file);
    starts(plain);
    shows("config:1:7: expected a speed", "a mistake is told");
    pty_type(&pty, ":remember nothing\r");
    shows("forgotten", "and forgotten");
    ends();
    file = fopen(config, "r");
    ok(file != NULL && fgetc(file) == EOF, "the file is empty");
    fclose(file);

    unlink(config);
    *strrchr(config, '/') = '\0';
    rmdir(config);
    rmdir(home);
    return tap_end();
}
