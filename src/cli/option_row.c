/* The fixed words that an option accepts. */
#include "cli/option_row.h"

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/property.h"

const char *property_word(int i) {
    if (i == 0)
        return "all";
    return i <= (int)properties_in_use() ? property_name((enum property)(i - 1)) : NULL;
}

const char *option_row_prefix(const struct option_row *row) {
    return row->is_setting ? "--set " : "--";
}

const char *option_row_word(const struct option_row *row, int i) {
    if (row->word != NULL)
        return row->word(i);
    return row->words != NULL ? row->words[i] : NULL;
}

int option_row_words(const struct option_row *row, const char *words[OPTION_WORDS_MAX]) {
    int count = 0;
    if (row->type == TAKES_SETTING)
        return setting_words((enum setting)row->min, words);

    for (; count < OPTION_WORDS_MAX && option_row_word(row, count) != NULL; count++)
        words[count] = option_row_word(row, count);
    return count;
}

void option_row_join_words(const struct option_row *row, struct text *out) {
    for (int i = 0; option_row_word(row, i) != NULL; i++) {
        if (i > 0)
            text_add(out, option_row_word(row, i + 1) == NULL ? " or " : ", ");
        text_add(out, option_row_word(row, i));
    }
}
