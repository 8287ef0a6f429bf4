/* Lesson files are written once, for a keyboard, and name keys only in parentheses. */
#include "tui/model/touch.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"

static bool is_enabled;

void touch_set_enabled(bool is_touch) {
    is_enabled = is_touch;
}

bool touch_is_enabled(void) {
    return is_enabled;
}

const char *if_keyboard(const char *hint) {
    return touch_is_enabled() ? "" : hint;
}

const char *touch_enter_name(void) {
    return touch_is_enabled() ? "\"" LESSON_CONTINUE "\"" : "Enter";
}

/* Returns true if the word names a key or says to press one.  `follows_number` is true if a number
 * precedes it. */
static bool is_key_word(const char *word, size_t length, bool follows_number) {
    static const char *const words[] = { "Enter", "Esc", "Space", "Tab", "press", "Press" };
    for (size_t i = 0; i < COUNT_OF(words); i++) {
        if (length == strlen(words[i]) && text_starts_with(word, words[i]))
            return true;
    }

    /* "a" is an article, "2 s" is a time, and the letters A to J are nodes. */
    const char letter = word[0];
    if (length != 1 || (letter == 's' && follows_number))
        return false;
    return (letter >= 'b' && letter <= 'z') || (letter >= 'K' && letter <= 'Z') || letter == '?';
}

/* Returns whether the text from `at` up to `end` names a key. */
static bool names_key(const char *at, const char *end) {
    static const char separators[] = " ,.;:()";
    bool follows_number = false;

    /* A comma or full stop that stands alone is a key, too. */
    for (const char *sign = at; sign + 1 < end; sign++) {
        if (text_starts_with(sign, " , ") || text_starts_with(sign, " . "))
            return true;
    }

    for (at += strspn(at, separators); at < end; at += strspn(at, separators)) {
        const size_t length = strcspn(at, separators);
        if (is_key_word(at, length, follows_number))
            return true;

        at += length;
        follows_number = at[-1] >= '0' && at[-1] <= '9';
    }

    return false;
}

void touch_strip_key_parentheticals(const char *text, struct text *out) {
    for (const char *at = text; *at != '\0';) {
        /* Also drop the spaces before the parentheses. */
        const char *open = at + strspn(at, " ");
        const char *close = *open == '(' ? strchr(open, ')') : NULL;
        if (close != NULL && names_key(open, close))
            at = close + 1;
        else
            text_append_char(out, *at++);
    }
}
