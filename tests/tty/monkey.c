/* threads: it runs under ThreadSanitizer, too. */
/* Tests that no key sequence makes the dashboard crash, hang, leak or leave the terminal in raw
 * mode.  Sends seeded random input to a real terminal, with both engines: every bound key, valid
 * and invalid statements, pastes, clicks and resizes.  tests/unit/tui/screen.c is the fast,
 * deterministic variant without a terminal.
 *
 * MONKEY_KEYS sets the number of keys per run (default 800), and MONKEY_SEED the seed.
 */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tui/keys/key_navigation.h"
#include "tui/pages/pages.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"

#include "tty/lib_pty.h"

enum { KEYS_DEFAULT = 800, ROUND = 200, CODES_MAX = 300 };

static struct pty pty;
static uint64_t random_state;
static int codes[CODES_MAX], code_count;

static unsigned pick(unsigned below) {
    random_state = random_state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (unsigned)(random_state >> 33) % below;
}

/* Collects the key codes of all pages, except those that quit. */
static void collect_codes(void) {
    for (const struct page *const *page = dashboard_pages.pages; *page != NULL; page++) {
        const struct key_binding *keys[KEYS_MAX];
        for (int k = keymap_list_keys(&dashboard_pages, *page, keys); k-- > 0;) {
            int each[KEY_CODES_MAX];
            for (int n = key_get_codes(keys[k], each); n-- > 0;) {
                bool known = keys[k]->press == key_quit || each[n] == CODE_RESIZE;
                for (int i = 0; i < code_count; i++)
                    known = known || codes[i] == each[n];
                if (!known && code_count < CODES_MAX)
                    codes[code_count++] = each[n];
            }
        }
    }
}

/* Plausible and implausible input for the prompt. */
static const char *const lines[] = {
    "kill A",
    "kill leader",
    "revive all",
    "pause leader before-write",
    "resume all",
    "partition A B | C",
    "partition A | B | C",
    "isolate B",
    "heal",
    "cut A > B",
    "delay 50ms",
    "delay 0s",
    "loss 20",
    "loss 0",
    "duplicate 30 A > B",
    "reorder 50",
    "drift C 5000",
    "quorum none",
    "restart",
    "compare lease 4s",
    "compare nodes 7",
    "compare built-in, quorum none",
    "expect leader within 1s",
    "expect stable for 1s",
    "note monkeys",
    "speed 10",
    "speed 1",
    "pause",
    "undo",
    "help",
    "run flapping-node",
    "open first-election",
    "open two-clusters",
    "open riddle",
    "run terms",
    "forget",
    "stop",
    "theme light",
    "until no leader",
    "until lease < 1s for 100ms",
    "save",
    "save monkey",
    "kill all",
    "partition",
    "expect violation S9 within 1s",
    "%s%n",
    "                     x",
    "kill kill kill kill kill kill kill kill kill kill kill kill kill kill kill kill",
};
enum { LINE_COUNT = sizeof lines / sizeof lines[0] };

static const char *bytes_of(int code) {
    static char one[2];
    switch (code) {
    case CODE_UP:
        return "\033[A";
    case CODE_DOWN:
        return "\033OB";
    case CODE_RIGHT:
        return "\033[C";
    case CODE_LEFT:
        return "\033OD";
    case CODE_BACKTAB:
        return "\033[Z";
    case CODE_HOME:
        return "\033[H";
    case CODE_END:
        return "\033OF";
    case CODE_PAGE_UP:
        return "\033[5~";
    case CODE_PAGE_DOWN:
        return "\033[6~";
    case CODE_DELETE:
        return "\033[3~";
    case CODE_F1:
        return "\033OP";
    default:
        break;
    }
    one[0] = code < 128 ? (char)code : '~';
    return one;
}

static void slowly(const char *string) {
    for (; *string != '\0'; string++) {
        pty_send(&pty, string, 1);
        if (pick(4) == 0)
            pty_read_for(&pty, 1);
    }
}

static void click(void) {
    char bytes[40];
    const unsigned row = pick(60) + 1, col = pick(200) + 1;
    if (pick(2) == 0)
        snprintf(bytes, sizeof bytes, "\033[<0;%u;%uM", col, row);
    else
        snprintf(bytes, sizeof bytes, "\033[M %c%c", (char)(32 + col % 90), (char)(32 + row % 90));
    pty_type(&pty, bytes);
}

static void paste(void) {
    pty_type(&pty, "\033[200~");
    pty_type(&pty, lines[pick(LINE_COUNT)]);
    pty_type(&pty, pick(3) == 0 ? "\n\n" : "");
    if (pick(5) != 0)
        pty_type(&pty, "\033[201~"); /* otherwise the paste never ends */
}

static void one_key(void) {
    const unsigned kind = pick(100);
    if (kind < 72) {
        pty_type(&pty, bytes_of(codes[pick((unsigned)code_count)]));
    } else if (kind < 84) {
        slowly(":");
        slowly(lines[pick(LINE_COUNT)]);
        slowly(pick(3) == 0 ? "\t\r" : "\r");
    } else if (kind < 88) {
        slowly("/");
        slowly(lines[pick(LINE_COUNT)]);
        slowly("\r");
    } else if (kind < 92) {
        click();
    } else if (kind < 95) {
        paste();
    } else if (kind < 99) {
        pty_resize(&pty, 1 + (int)pick(60), 1 + (int)pick(200));
    } else {
        pty_type(&pty, "\033[1;5A\033[99~\300\200\377"); /* invalid sequences */
    }
    if (pick(3) == 0)
        pty_read_for(&pty, 1 + (int)pick(3));
}

/* Closes all dialogs, returns to the present, and checks that the program's name is drawn at a
 * normal size. */
static bool is_responsive(void) {
    pty_resize(&pty, 24, 200);
    for (int i = 0; i < 4; i++) {
        pty_read_for(&pty, 60);
        pty_type(&pty, "\033");
    }
    pty_read_for(&pty, 500);
    pty_type(&pty, "\033[201~"); /* end any unfinished paste */
    const size_t from = pty.length;
    pty_type(&pty, "\014");
    return pty_wait_for(&pty, from, "ringleader") && pty_is_alive(&pty);
}

static bool start(const char *engine, const char *nodes) {
    const char *const args[] = { "--engine", engine, "-n", nodes, "--seed", "1", NULL };
    pty_start(&pty, &(struct pty_options){}, args);
    return pty_wait_ready(&pty);
}

/* Random keys may make a run fail or be inconclusive.  A sanitizer also exits with 1. */
static bool is_verdict(int status) {
    return (status == 0 || status == W_EXITCODE(1, 0) || status == W_EXITCODE(3, 0)) &&
           !pty_has(&pty, 0, "Sanitizer") && !pty_has(&pty, 0, "runtime error");
}

/* A click on "quit" in the footer, or a q typed outside the prompt, is a clean exit.  The exit may
 * still be in progress. */
static bool exited_cleanly(void) {
    const int status = pty_end(&pty);
    const bool well = is_verdict(status) && pty_modes_restored(&pty);
    if (!well)
        note("ended with %#x", (unsigned)status);
    pty_close(&pty);
    return well;
}

static void on_a_terminal(const char *engine, const char *nodes, int keys) {
    bool good = start(engine, nodes);
    int pressed = 0;
    while (good && pressed < keys) {
        for (int i = 0; i < ROUND && pty_is_alive(&pty); i++, pressed++)
            one_key();
        /* The dashboard may lag far behind, for example while ten programs start. */
        bool responsive = is_responsive();
        if (!responsive && pty_is_alive(&pty))
            responsive = is_responsive();
        if (!responsive)
            good = exited_cleanly() && start(engine, nodes);
    }
    ok(good, "%s, %s nodes: survives %d keys and is itself again", engine, nodes, pressed);
    if (!good)
        note("%s", pty.output + (pty.length > 3000 ? pty.length - 3000 : 0));
    for (int i = 0; i < 4 && pty_is_alive(&pty); i++) {
        pty_type(&pty, "q");
        pty_read_for(&pty, 600);
    }
    const int status = pty_end(&pty);
    ok(is_verdict(status), "%s, %s nodes: q ends it with a verdict, nothing leaked (%#x)", engine,
       nodes, (unsigned)status);
    if (!is_verdict(status))
        note("%s", pty.output + (pty.length > 3000 ? pty.length - 3000 : 0));
    ok(pty_modes_restored(&pty), "%s, %s nodes: the modes are restored", engine, nodes);
    pty_close(&pty);
}

/* ---- main ---- */

static uint64_t number_from(const char *name, uint64_t fallback) {
    const char *given = getenv(name);
    return given != NULL && given[0] != '\0' ? strtoull(given, NULL, 0) : fallback;
}

/* Changes to a temporary directory, which receives any saved files. */
static void enter(char *work, char *root, size_t bytes) {
    char program[2200];
    const char *given = getenv("RINGLEADER");
    if (getcwd(root, bytes) == NULL || mkdtemp(work) == NULL)
        exit(1);
    if (given != NULL && given[0] != '/') {
        snprintf(program, sizeof program, "%s/%s", root, given);
        setenv("RINGLEADER", program, 1);
    }
    if (chdir(work) != 0)
        exit(1);
}

static void leave(const char *work, const char *root) {
    struct dirent *entry;
    DIR *dir = opendir(".");
    while (dir != NULL && (entry = readdir(dir)) != NULL) {
        if (entry->d_name[0] != '.')
            (void)unlink(entry->d_name);
    }
    if (dir != NULL)
        closedir(dir);
    if (chdir(root) == 0)
        (void)rmdir(work);
}

int main(void) {
    char work[] = "/tmp/ringleader-monkey-XXXXXX", root[2000];
    const int keys = (int)number_from("MONKEY_KEYS", KEYS_DEFAULT);
    const uint64_t seed = number_from("MONKEY_SEED", 1);
    random_state = seed;
    note("MONKEY_SEED=%llu MONKEY_KEYS=%d", (unsigned long long)seed, keys);
    collect_codes();
    enter(work, root, sizeof root);
    on_a_terminal("sim", "5", keys);
    on_a_terminal("threads", "10", keys);
    on_a_terminal("threads", "3", keys);
    leave(work, root);
    return tap_end();
}
