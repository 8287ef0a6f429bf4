#include "tui/choices.h"

#include <string.h>

#include "tui/time.h"

const char *const theme_names[] = {
#define X(symbol, name, help) name,
    THEMES(X)
#undef X
    NULL
};

const char *theme_name(int i) {
    return i < THEME_COUNT ? theme_names[i] : NULL;
}

/* ---- reading ---------------------------------------------------------------------------- */

static bool read_theme(struct reader *in, struct choice *out) {
    const int theme = reader_choice(in, theme_names, THEME_COUNT);
    if (theme < 0) return reader_fail(in);
    out->theme = (enum theme)theme;
    return true;
}

/* "0.5", "2x" */
static bool read_speed(struct reader *in, struct choice *out) {
    const struct reader before = *in;
    const char *word = "";
    uint32_t ppm = 0;
    if (reader_word(in, "auto")) return true;
    size_t length = reader_any(in, &word);
    if (length > 0 && word[length - 1] == 'x') length--;
    /* a percentage of 100 is full speed; written as a factor it is the same digits */
    const bool read = memchr(word, '%', length) == NULL && text_parse_percent(word, length, &ppm);
    out->speed_permille = ppm / 10;
    if (read && out->speed_permille >= SPEED_MIN_PERMILLE &&
        out->speed_permille <= SPEED_MAX_PERMILLE)
        return true;
    *in = before;
    return reader_fail_with(in, "expected a speed from 0.01 to 10, or auto");
}

static bool read_choice(struct reader *in, struct choice *out) {
    static const char *const words[] = {
#define X(symbol, word) word,
        CHOICES(X)
#undef X
    };
    if (in->failed) return false;
    if (!reader_more(in)) return true;
    const int kind = reader_choice(in, words, CHOICE_COUNT);
    if (kind < 0) return reader_fail(in);
    out->kind = (enum choice_kind)kind;
    bool read = false;
    if (kind == CHOICE_THEME) read = read_theme(in, out);
    if (kind == CHOICE_SPEED) read = read_speed(in, out);
    return read && reader_end(in);
}

bool choice_parse(const char *line, size_t length, struct choice *out,
                  struct statement_error *error) {
    struct reader in;
    *out = (struct choice){ .kind = CHOICE_COUNT };
    reader_init(&in, line, length, NODES_MAX);
    if (read_choice(&in, out)) return true;
    *error = in.error;
    return false;
}

/* ---- writing ---------------------------------------------------------------------------- */

void choices_print(const struct choices *self, enum choice_kind kind, struct text *out) {
    switch (kind) {
    case CHOICE_THEME:
        if (self->theme != THEME_DARK) text_addf(out, "theme %s\n", theme_name((int)self->theme));
        return;
    case CHOICE_SPEED:
        if (self->speed_permille == 0) return;
        text_add(out, "speed ");
        text_add_decimal(out, self->speed_permille, 1000);
        text_add(out, "\n");
        return;
    case CHOICE_COUNT: break;
    }
    UNREACHABLE();
}
