/* Converts between key codes and names. */
#include "tui/terminal/keycodes.h"

#include <string.h>

#include "core/base/text.h"

const struct key_code_name key_code_names[] = { { "Enter", CODE_ENTER },
                                                { "Esc", CODE_ESC },
                                                { "Space", ' ' },
                                                { "Tab", CODE_TAB },
                                                { "Backspace", CODE_BACKSPACE },
                                                { "WheelUp", CODE_WHEEL_UP },
                                                { "WheelDown", CODE_WHEEL_DOWN },
                                                { "Other", CODE_OTHER },
#define X(symbol, name, curses) { name, CODE_##symbol },
                                                FUNCTION_KEYS(X)
#undef X
};

struct short_text key_code_name(int code) {
    for (int i = 0; i < KEY_CODE_NAME_COUNT; i++) {
        if (key_code_names[i].code == code)
            return short_format("%s", key_code_names[i].name);
    }

    /* A control character is its letter minus 64 ('@'). */
    return code < ' ' ? short_format("^%c", code + '@') : short_format("%c", code);
}

int key_code_by_name(const char *name, size_t length) {
    /* A printable character is its own name and code; "^A" to "^_" are the control characters. */
    if (length == 1 && *name > ' ' && *name <= '~')
        return *name;
    if (length == 2 && *name == '^' && name[1] >= 'A' && name[1] <= '_')
        return CONTROL(name[1]);

    for (int i = 0; i < KEY_CODE_NAME_COUNT; i++) {
        if (strlen(key_code_names[i].name) == length &&
            memcmp(key_code_names[i].name, name, length) == 0)
            return key_code_names[i].code;
    }

    return CODE_NONE;
}
