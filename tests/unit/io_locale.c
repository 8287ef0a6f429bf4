/* The widths of characters, from a locale that is loaded on demand. */
#include <locale.h>

#include "base/text.h"
#include "io/utf8_locale.h"

#include "unit/test.h"

static int questions;

static int counted_width(uint32_t code) {
    questions++;
    return utf8_locale_width(code);
}

TEST(usual_characters_need_no_locale) {
    text_code_width = counted_width;
    assert_int_equal(text_columns("Zürich · a – b …"), 16);
    assert_int_equal(questions, 0);
}

TEST(every_character_is_as_wide_as_the_locale_says) {
    text_code_width = counted_width;
    if (utf8_locale_width(0x4e00) != 2)
        skip(); /* no locale for UTF-8 is installed */

    for (uint32_t code = 0xa0; code <= 0x4e00; code++) {
        struct text raw = text_local(8), visible = text_local(16);
        text_add_code(&raw, code);
        text_addf(&visible, "%s", raw.data);
        const int columns = utf8_locale_width(code);
        if (text_equal(raw.data, visible.data))
            assert_int_equal(text_columns(raw.data), columns < 0 ? 1 : columns);
    }

    assert_string_equal(setlocale(LC_CTYPE, NULL), "C");
}
