/* Tests that the config file applies only to interactive use, and that errors in it are shown.
 * Uses a terminal and a temporary home directory. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tty/lib_pty.h"

static struct pty pty;
static char home[] = "/tmp/ringleader-XXXXXX", extra[80], config[80];

static void starts(const char *const *args) {
    pty_start(&pty, &(struct pty_options){ .extra = extra, .cols = 120 }, args);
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

static void write_config(const char *text) {
    FILE *file = fopen(config, "w");
    fputs(text, file);
    fclose(file);
}

int main(void) {
    static const char *const plain[] = { "--engine", "sim", NULL };
    static const char *const given[] = { "--engine", "sim", "--speed", "0.2", NULL };
    static const char *const executed[] = { "--engine", "sim", "--keys", "/dev/null", NULL };
    if (mkdtemp(home) == NULL)
        return 1;
    snprintf(extra, sizeof extra, "XDG_CONFIG_HOME=%s", home);
    snprintf(config, sizeof config, "%s/ringleader", home);
    mkdir(config, 0700);
    snprintf(config, sizeof config, "%s/ringleader/config", home);

    write_config("# mine\r\ntheme light\r\nspeed 0.5");
    starts(plain);
    shows("0.5×", "the speed is that of the file");
    ends();

    starts(given);
    shows("0.2×", "the command line comes first");
    ends();

    starts(executed);
    shows("1×", "what a script begins is the same for everybody");
    ends();

    write_config("key x K # of an older version\nspeed 2\n");
    starts(plain);
    shows("config:1:1: ", "an error is shown");
    shows("2×", "and the other lines count");
    ends();

    unlink(config);
    mkfifo(config, 0600);
    starts(plain);
    shows("not a regular file", "a pipe does not block it");
    ends();

    unlink(config);
    *strrchr(config, '/') = '\0';
    rmdir(config);
    rmdir(home);
    return tap_end();
}
