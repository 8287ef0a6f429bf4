/* Tests a matrix of environments.  Each must either work or be rejected with exit code 4 and
 * advice, and requests for no colour or ASCII must be honoured. */
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "tty/lib_pty.h"

static struct pty pty;
static const char *const plain[] = { NULL };

static void assert_rejected(const struct pty_options *setting, const char *label,
                            const char *advice) {
    static const char *const scripted[] = { "leader-dies", NULL };
    pty_start(&pty, setting, scripted);
    const int status = pty_end(&pty);
    ok(status != -1 && WIFEXITED(status) && WEXITSTATUS(status) == 4, "%s: exit 4 (%#x)", label,
       (unsigned)status);
    ok(setting->stdout_null || pty_has(&pty, 0, advice), "%s: says `%s`", label, advice);
    ok(!pty_has(&pty, 0, "PASS") && !pty_has(&pty, 0, "INCONCLUSIVE"), "%s: prints no verdict",
       label);
    ok(pty_modes_restored(&pty) && !pty_has(&pty, 0, "\033[?1049h"),
       "%s: the terminal was not touched", label);
    pty_close(&pty);
}

static int count_bytes(size_t from, bool (*is_counted)(unsigned char byte)) {
    int count = 0;
    for (size_t i = from; i < pty.length; i++)
        count += is_counted((unsigned char)pty.output[i]);
    return count;
}

static bool is_beyond_ascii(unsigned char byte) {
    return byte >= 0x80;
}

/* Counts SGR sequences with a colour parameter: 30-38, 40-48 or 90-107. */
static int count_colours(void) {
    int count = 0;
    for (const char *at = pty.output; (at = strstr(at, "\033[")) != NULL; at += 2) {
        const size_t length = strspn(at + 2, "0123456789;");
        if (at[2 + length] != 'm')
            continue;
        for (const char *number = at + 2; number < at + 2 + length; number++) {
            int value = 0;
            for (; *number >= '0' && *number <= '9'; number++)
                value = value * 10 + (*number - '0');
            if ((value >= 30 && value <= 48 && value != 39) || value >= 90)
                count++;
        }
    }
    return count;
}

struct appearance {
    int colours, beyond_ascii;
};

/* Runs the dashboard briefly, through an election and a kill. */
static struct appearance assert_works(const struct pty_options *setting, const char *const *args,
                                      const char *label) {
    pty_start(&pty, setting, args);
    ok(pty_wait_for(&pty, 0, "leads"), "%s: shows who leads", label);
    pty_type(&pty, "Kp\033");
    pty_read_for(&pty, 300);
    ok(pty_is_alive(&pty), "%s: works", label);
    const size_t shown = pty.length;
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    ok(pty_has(&pty, shown, "\033[?1049l") || pty_has(&pty, shown, "\033[?47l") ||
           pty_has(&pty, shown, "\033[H\033[J"),
       "%s: the shell gets its own screen back, or an empty one", label);
    ok(status == 0, "%s: q ends it with 0 (%#x)", label, (unsigned)status);
    ok(pty_modes_restored(&pty), "%s: the modes are restored", label);
    const struct appearance appearance = { count_colours(), count_bytes(0, is_beyond_ascii) };
    pty_close(&pty);
    return appearance;
}

static void terminal_types(void) {
    /* appearances() covers xterm-256color. */
    static const char *const known[] = { "vt100", "linux", "xterm", "screen", "tmux-256color" };
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        char label[60];
        snprintf(label, sizeof label, "TERM=%s", known[i]);
        /* On the Linux console curses loads the mouse library gpm, which leaks. */
        const struct pty_options setting = { .term = known[i],
                                             .extra = strcmp(known[i], "linux") == 0
                                                          ? "ASAN_OPTIONS=detect_leaks=0"
                                                          : NULL };
        const struct appearance appearance = assert_works(&setting, plain, label);
        ok((appearance.colours > 0) == (i > 0), "%s: %s", label, i > 0 ? "colours" : "no colours");
    }
    assert_rejected(&(struct pty_options){ .term = "-" }, "TERM unset", "TERM is not set");
    assert_rejected(&(struct pty_options){ .term = "" }, "TERM empty", "TERM is not set");
    assert_rejected(&(struct pty_options){ .term = "dumb" }, "TERM=dumb", "ringleader run");
    assert_rejected(&(struct pty_options){ .term = "no-such-terminal" }, "TERM unknown",
                    "TERM=xterm-256color");
    assert_rejected(&(struct pty_options){ .term = "../../etc/passwd" }, "TERM strange",
                    "is unknown (no terminfo entry)");
}

static void appearances(void) {
    static const char *const ascii[] = { "--ascii", NULL };
    static const char *const light[] = { "--theme", "light", NULL };
    struct appearance appearance = assert_works(&(struct pty_options){}, plain, "plain");
    ok(appearance.colours > 0 && appearance.beyond_ascii > 0, "plain: colours and line drawing");
    appearance = assert_works(&(struct pty_options){ .extra = "NO_COLOR=1" }, plain, "NO_COLOR=1");
    ok(appearance.colours == 0, "NO_COLOR=1: no colour (%d)", appearance.colours);
    appearance =
        assert_works(&(struct pty_options){ .extra = "NO_COLOR=" }, plain, "NO_COLOR empty");
    ok(appearance.colours > 0, "NO_COLOR empty: as if it were not set");
    appearance = assert_works(&(struct pty_options){}, ascii, "--ascii");
    ok(appearance.beyond_ascii == 0, "--ascii: nothing beyond (%d bytes)", appearance.beyond_ascii);
    appearance = assert_works(&(struct pty_options){ .locale = "C" }, plain, "LC_ALL=C");
    ok(appearance.beyond_ascii == 0, "LC_ALL=C: nothing beyond ASCII (%d bytes)",
       appearance.beyond_ascii);
    appearance =
        assert_works(&(struct pty_options){ .locale = "xx_YY.nonsense" }, plain, "LC_ALL=nonsense");
    ok(appearance.beyond_ascii == 0, "LC_ALL=nonsense: ASCII");
    appearance = assert_works(&(struct pty_options){}, light, "--theme light");
    ok(appearance.colours > 0, "--theme light: colours");
    assert_works(&(struct pty_options){ .extra = "LINES=999999999" }, plain,
                 "LINES beyond all sense");
    assert_works(&(struct pty_options){ .extra = "COLUMNS=999999999" }, plain, "COLUMNS, too");
}

static void no_terminals(void) {
    assert_rejected(&(struct pty_options){ .stdin_null = true }, "stdin is /dev/null", "stdin");
    assert_rejected(&(struct pty_options){ .stdout_null = true }, "stdout is /dev/null", "stdout");
}

int main(void) {
    terminal_types();
    appearances();
    no_terminals();
    return tap_end();
}
