/* Translates curses keys to key codes. */
#include "tui/terminal/keyboard.h"

#include <curses.h>
#include <poll.h>
#include <stdlib.h>

#include "core/base/macros.h"
#include "tui/terminal/keycodes.h"

enum {
    ESCAPE_DELAY_MS = 25, /* the default of 1000 is far too long for a lone Esc */
    /* This many consecutive empty reads of a readable stdin mean a lost terminal. */
    EMPTY_READS_MAX = 3,
    KEY_PASTE_BEGIN = KEY_MAX + 1,
    KEY_PASTE_END,
};

#ifdef BUTTON5_PRESSED /* missing in older curses */
#define WHEEL_DOWN BUTTON5_PRESSED
#else
#define WHEEL_DOWN 0
#endif

static int poll_events; /* poll()'s revents for stdin */
static int empty_reads;

void keyboard_open(void) {
    /* Curses has read the user's own $ESCDELAY, if there is one. */
    if (getenv("ESCDELAY") == NULL)
        set_escdelay(ESCAPE_DELAY_MS);
    noecho();
    keypad(stdscr, TRUE);
    nodelay(stdscr, TRUE);

    /* Button 1 is the left one; 4 and 5 are the wheel. */
    mousemask(BUTTON1_PRESSED | BUTTON1_CLICKED | BUTTON4_PRESSED | WHEEL_DOWN, NULL);
    mouseinterval(0); /* report presses immediately */

    /* A terminal sends these before and after pasted text (bracketed paste). */
    define_key("\033[200~", KEY_PASTE_BEGIN);
    define_key("\033[201~", KEY_PASTE_END);

    /* Terminals send either form of these, whatever terminfo says. */
    static const int arrows[] = { KEY_UP, KEY_DOWN, KEY_RIGHT, KEY_LEFT, KEY_HOME, KEY_END };
    for (size_t i = 0; i < COUNT_OF(arrows); i++) {
        define_key((const char[]){ '\033', '[', "ABCDHF"[i], '\0' }, arrows[i]);
        define_key((const char[]){ '\033', 'O', "ABCDHF"[i], '\0' }, arrows[i]);
    }
}

void keyboard_resume(void) {
    empty_reads = 0;
}

void keyboard_set_poll_events(int revents) {
    poll_events = revents;
}

/* Fetches the mouse event that curses has announced: a left click or a turn of the wheel, with
 * its position.  Anything else is CODE_OTHER. */
static struct term_key mouse_key(void) {
    MEVENT event;
    if (getmouse(&event) != OK)
        return (struct term_key){ .code = CODE_OTHER };

    struct term_key key = { CODE_OTHER, event.y, event.x };
    if (event.bstate & BUTTON4_PRESSED)
        key.code = CODE_WHEEL_UP;
    else if (event.bstate & WHEEL_DOWN)
        key.code = CODE_WHEEL_DOWN;
    else if (event.bstate & (BUTTON1_PRESSED | BUTTON1_CLICKED))
        key.code = CODE_MOUSE;

    return key;
}

/* Returns our code for a key of curses.  ASCII stays as it is; an unknown key is CODE_OTHER. */
static int code_of(int key) {
    switch (key) {
#define X(symbol, name, curses)                                                                    \
    case curses:                                                                                   \
        return CODE_##symbol;
        FUNCTION_KEYS(X)
#undef X
    case KEY_BACKSPACE:
        return CODE_BACKSPACE;
    case '\n':
    case KEY_ENTER:
        return CODE_ENTER;
    case KEY_PASTE_BEGIN:
        return CODE_PASTE_BEGIN;
    case KEY_PASTE_END:
        return CODE_PASTE_END;
    default:
        return key > 0 && key <= 127 ? key : CODE_OTHER;
    }
}

struct term_key keyboard_read(void) {
    const int key = getch();
    if (key != ERR) {
        poll_events = 0;
        empty_reads = 0;
        return key == KEY_MOUSE ? mouse_key() : (struct term_key){ .code = code_of(key) };
    }

    /* getch() returns ERR both for no input and for a lost terminal. */
    if ((poll_events & POLLIN) != 0)
        empty_reads++;
    const bool hung_up = (poll_events & (POLLHUP | POLLERR | POLLNVAL)) != 0;
    const bool lost = hung_up || empty_reads >= EMPTY_READS_MAX;
    return (struct term_key){ .code = lost ? CODE_TERMINAL_LOST : CODE_NONE };
}
