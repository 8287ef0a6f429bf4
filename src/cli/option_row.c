/* Lists the allowed values of an option. */
#include "cli/option_row.h"

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/property.h"

const char *property_choice(int i) {
    if (i == 0)
        return "all";
    return i <= (int)property_count_in_use() ? property_name((enum property)(i - 1)) : NULL;
}

const char *option_row_prefix(const struct option_row *row) {
    return row->is_setting ? "--set " : "--";
}

void option_row_append_syntax(const struct option_row *row, struct text *out) {
    if (row->letter != '\0')
        text_appendf(out, "-%c, ", row->letter);
    text_appendf(out, "%s%s", option_row_prefix(row), row->name);
    if (row->argument[0] != '\0')
        text_appendf(out, "%c%s", row->is_setting ? '=' : ' ', row->argument);
}

const char *option_row_choice(const struct option_row *row, int i) {
    if (row->choice_at != NULL)
        return row->choice_at(i);
    return row->choices != NULL ? row->choices[i] : NULL;
}

int option_row_get_choices(const struct option_row *row, const char *choices[OPTION_CHOICES_MAX]) {
    int count = 0;
    if (row->type == TAKES_SETTING)
        return setting_choices((enum setting)row->min, choices);

    for (; count < OPTION_CHOICES_MAX && option_row_choice(row, count) != NULL; count++)
        choices[count] = option_row_choice(row, count);
    return count;
}

void option_row_append_choices(const struct option_row *row, struct text *out) {
    for (int i = 0; option_row_choice(row, i) != NULL; i++) {
        if (i > 0)
            text_append(out, option_row_choice(row, i + 1) == NULL ? " or " : ", ");
        text_append(out, option_row_choice(row, i));
    }
}
