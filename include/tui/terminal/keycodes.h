/* Key codes and their names. */
#pragma once

#include <stddef.h>

#include "core/base/text.h"

/* Keys without a character: symbol, name, curses code. */
#define FUNCTION_KEYS(X)                                                                           \
    X(BACKTAB, "S-Tab", KEY_BTAB)                                                                  \
    X(UP, "Up", KEY_UP)                                                                            \
    X(DOWN, "Down", KEY_DOWN)                                                                      \
    X(LEFT, "Left", KEY_LEFT)                                                                      \
    X(RIGHT, "Right", KEY_RIGHT)                                                                   \
    X(HOME, "Home", KEY_HOME)                                                                      \
    X(END, "End", KEY_END)                                                                         \
    X(PAGE_UP, "PgUp", KEY_PPAGE)                                                                  \
    X(PAGE_DOWN, "PgDn", KEY_NPAGE)                                                                \
    X(DELETE, "Delete", KEY_DC)                                                                    \
    X(F1, "F1", KEY_F(1))                                                                          \
    X(F10, "F10", KEY_F(10))                                                                       \
    X(RESIZE, "Resize", KEY_RESIZE)

/* ASCII characters, including control characters, are their own codes. */
enum key_code {
    CODE_NONE = 0,
    CODE_TAB = '\t',
    CODE_ENTER = '\r', /* also for a newline */
    CODE_ESC = 27,
    CODE_BACKSPACE = 127,
    CODE_MOUSE = 0x110000, /* a click; above every Unicode character */
    CODE_WHEEL_UP,
    CODE_WHEEL_DOWN,
    CODE_PASTE_BEGIN, /* bracketed paste: what follows is text, never keys */
    CODE_PASTE_END,
    CODE_OTHER,
    CODE_TERMINAL_LOST,
#define X(symbol, name, curses) CODE_##symbol,
    FUNCTION_KEYS(X)
#undef X
};
#define CONTROL(letter) ((letter) & 0x1f)

struct term_key {
    int code;
    int row, col; /* position of a CODE_MOUSE click, 0-based */
};

/* Names of non-character keys, as written in key scripts and in the scenario statement `wait
 * key`. */
enum { KEY_CODE_NAME_COUNT = 21 };
extern const struct key_code_name {
    const char *name;
    int code;
} key_code_names[KEY_CODE_NAME_COUNT];

/* Returns the name of a key as scripts write it: "k", "^L", "Enter". */
struct short_text key_code_name(int code);
/* Returns the code of the key whose name is these `length` bytes, or CODE_NONE if there is none. */
int key_code_by_name(const char *name, size_t length);
