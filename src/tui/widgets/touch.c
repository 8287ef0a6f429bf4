/* Removes references to keys from hints.  Hints and lessons are written once, for a keyboard, and
 * name keys only in parentheses or in a separate clause. */
#include "tui/widgets/touch.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "tui/terminal/display.h"

bool touch_is_enabled(void) {
    return display_traits().is_touch;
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

/* Returns where the clause that begins at `at` ends: at a semicolon, colon or full stop at the
 * end of a word, or else at the end of the text. */
static const char *end_of_clause(const char *at) {
    for (const char *first = at; *at != '\0'; at++) {
        const bool follows_word = at > first && at[-1] != ' ';
        if (follows_word && strchr(";:.", *at) != NULL && (at[1] == ' ' || at[1] == '\0'))
            break;
    }

    return at;
}

void touch_strip_key_hints(const char *text, struct text *out) {
    struct text plain = text_local(HINT_BYTES);
    touch_strip_key_parentheticals(text, &plain);

    const char *at = end_of_clause(plain.data);
    text_append_n(out, plain.data, (size_t)(at - plain.data));

    /* Each further clause is kept or dropped together with the punctuation before it. */
    while (*at != '\0') {
        const char *end = end_of_clause(at + 1);
        if (!names_key(at, end))
            text_append_n(out, at, (size_t)(end - at));
        at = end;
    }
}

struct hint touch_adapt_hint(const char *text) {
    struct hint hint;
    struct text out = text_init(hint.data, sizeof hint.data);
    if (touch_is_enabled())
        touch_strip_key_hints(text, &out);
    else
        text_append(&out, text);
    return hint;
}
