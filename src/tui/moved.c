#include "tui/moved.h"

#include <string.h>

#include "tui/press.h"

enum { KEYS = 128 };

static struct places { char meant[KEYS]; /* 0: itself */ } now;

static char meant_in(const struct places *places, int code) {
    return places->meant[code] != 0 ? places->meant[code] : (char)code;
}

/* Where the key stands in a label, which has one word for each key; NULL: nowhere. */
static char *find_in_label(char *label, int code) {
    for (char *at = label; *at != '\0'; at++) {
        const bool begins = at == label || at[-1] == ' ', ends = at[1] == ' ' || at[1] == '\0';
        if (*at == code && begins && ends) return at;
    }
    return NULL;
}

/* The row that tells what the key does; NULL: it does nothing, or what another one is told to. */
static const struct key_row *find_row(int code) {
    for (struct key_row *row = key_rows; row->function != NULL; row++) {
        if ((row->where & IN_PAGES) == 0 || row->help[0] == '\0') continue;
        if (find_in_label(row->label, code) != NULL) return row;
    }
    return NULL;
}

int key_meant(int code) {
    if (code <= 0 || code >= KEYS || find_row(code) == NULL) return code;
    return meant_in(&now, code);
}

int key_place(int code) {
    int place = 0;
    if (code <= 0 || code >= KEYS) return code;
    while (meant_in(&now, place) != code) place++;
    return place;
}

bool key_can_move(int code) {
    return code > ' ' && code <= '~' && strchr("0123456789q?:#\"", code) == NULL;
}

static void swap_in(struct places *places, int one, int other) {
    const char meant = meant_in(places, one);
    places->meant[one] = meant_in(places, other);
    places->meant[other] = meant;
}

void keys_swap(int one, int other) {
    REQUIRE(key_can_move(one) && key_can_move(other));
    swap_in(&now, one, other);
    for (struct key_row *row = key_rows; row->function != NULL; row++) {
        char *first = find_in_label(row->label, one), *second = find_in_label(row->label, other);
        if ((row->where & IN_PAGES) == 0) continue;
        if (first != NULL) *first = (char)other;
        if (second != NULL) *second = (char)one;
    }
}

/* ---- in words --------------------------------------------------------------------------- */

void keys_say(int one, int other, struct text *out) {
    const int codes[] = { one, other };
    const size_t before = out->length;
    for (int i = 0; i < (one == other ? 1 : 2); i++) {
        const struct key_row *row = find_row(codes[i]);
        if (row == NULL) continue;
        text_addf(out, "%s%c: %s", out->length > before ? "; " : "", codes[i],
                  row->word[0] != '\0' ? row->word : row->help);
    }
    if (out->length == before) text_addf(out, "neither %c nor %c does anything", one, other);
}

bool keys_moved(int i, int *one, int *other) {
    struct places places = { { 0 } };
    for (int code = KEYS - 1; code > 0; code--) {
        const char meant = meant_in(&now, code);
        int from = 0;
        if (meant_in(&places, code) == meant) continue;
        while (meant_in(&places, from) != meant) from++;
        swap_in(&places, code, from);
        if (i-- > 0) continue;
        *one = code;
        *other = from;
        return true;
    }
    return false;
}
