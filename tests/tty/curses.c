/* Tests that a terminal receives only the escape sequences in its terminfo entry, by inspecting the
 * output bytes. */
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "tty/lib_pty.h"

static struct pty pty;
static const char *const plain[] = { "--engine", "sim", NULL };

static void quit(const char *label) {
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    ok(status == 0, "%s: q ends it with 0 (%#x)", label, (unsigned)status);
}

/* A VT52 predates ECMA-48: it uses ESC Y ROW COLUMN, and no sequence begins with ESC [. */
static void a_vt52_gets_its_own_sequences(void) {
    pty_start(&pty, &(struct pty_options){ .term = "vt52", .locale = "C" }, plain);
    ok(pty_wait_for(&pty, 0, "ringleader") && pty_shows(&pty, "leads"), "vt52: shows who leads");

    const size_t shown = pty.length;
    quit("vt52");
    ok(pty_has(&pty, 0, "\033Y"), "vt52: the cursor is moved by ESC Y");
    ok(!pty_has(&pty, 0, "\033["), "vt52: nothing begins with ESC [");
    ok(pty_has(&pty, shown, "\033H\033J"), "vt52: the screen is left empty");
    pty_close(&pty);
}

static void delays_are_not_written_as_text(void) {
    pty_start(&pty, &(struct pty_options){ .term = "vt100" }, plain);
    ok(pty_wait_ready(&pty), "vt100: started");

    quit("vt100");
    ok(!pty_has(&pty, 0, "$<"), "vt100: no delay of terminfo is written as text");
    pty_close(&pty);
}

/* The terminal and curses may disagree about the width of the text. */
static void the_cursor_is_placed_again_after_foreign_text(void) {
    const char *const args[] = {
        "--engine", "sim", "--", "python3", "tests/data/speaks-many-languages.py", NULL
    };
    pty_start(&pty, &(struct pty_options){}, args);
    ok(pty_wait_ready(&pty) && pty_shows(&pty, "我是领导者"), "foreign text: wide characters");
    ok(pty_shows(&pty, "मैं"), "foreign text: combining marks follow their letter");

    const char *text = strstr(pty.output, "👑");
    const char *move = text != NULL ? strstr(text, ";1H") : NULL;
    ok(move != NULL && move - text < 30, "foreign text: an absolute position follows");

    quit("foreign text");
    pty_close(&pty);
}

static void the_palette_is_not_changed(void) {
    pty_start(&pty, &(struct pty_options){}, plain);
    ok(pty_wait_ready(&pty), "palette: started");

    quit("palette");
    ok(!pty_has(&pty, 0, "\033]"), "palette: no colour is defined or reset");
    pty_close(&pty);
}

/* Curses writes frames to a file, and would not report a truncated frame. */
static void a_small_file_size_limit_is_rejected(void) {
    struct rlimit saved;
    getrlimit(RLIMIT_FSIZE, &saved);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 1024, saved.rlim_max });
    pty_start(&pty, &(struct pty_options){}, plain);
    setrlimit(RLIMIT_FSIZE, &saved);

    const int status = pty_end(&pty);
    ok(status != -1 && WIFEXITED(status) && WEXITSTATUS(status) == 4, "ulimit -f 1: exit 4 (%#x)",
       (unsigned)status);
    ok(pty_has(&pty, 0, "ulimit -f"), "ulimit -f 1: says so");
    pty_close(&pty);
}

int main(void) {
    a_vt52_gets_its_own_sequences();
    delays_are_not_written_as_text();
    the_cursor_is_placed_again_after_foreign_text();
    the_palette_is_not_changed();
    a_small_file_size_limit_is_rejected();
    return tap_end();
}
