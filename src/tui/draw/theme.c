#include "tui/draw/theme.h"

#include <stdlib.h>

enum {
    NONE = THEME_DEFAULT,
    B = THEME_BOLD,
    D = THEME_DIM,
    R = THEME_REVERSE,
    U = THEME_UNDERLINE
};

/* Colours differ from theme to theme, emphasis does not.  Gold leads and green follows; hues
 * after Okabe and Ito.  How far roles are apart for every colour vision, and how well words can be
 * read, is measured in tests/unit/tui_theme.c. */
static const struct {
    uint8_t mono;     /* attributes without colours */
    uint8_t few;      /* with 8 colours */
    int8_t colour[2]; /* of these, on a dark and on a light background */
    uint8_t many;     /* with 256 colours */
    int16_t fine[5];  /* of these: dark, light, contrast, colour-blind, colour-blind-light */
} looks[STYLE_COUNT] = {
    /* clang-format off */
    [STYLE_PLAIN] = { 0, 0, { NONE, NONE }, 0, { NONE, NONE, 231, NONE, NONE } },
    [STYLE_DIM] = { D, D, { NONE, NONE }, 0, { 245, 242, 250, 245, 242 } },
    [STYLE_TITLE] = { B, B, { NONE, NONE }, B, { 252, 236, 231, 252, 236 } },
    [STYLE_SELECTED] = { B, B, { NONE, NONE }, B, { 231, 16, 231, 231, 16 } },
    [STYLE_FOLLOWER] = { 0, 0, { 2, 2 }, 0, { 43, 29, 48, 78, 29 } },
    [STYLE_STANDING] = { U, 0, { 5, 5 }, 0, { 175, 132, 218, 218, 163 } },
    [STYLE_ELECTED] = { U, 0, { 6, 6 }, 0, { 75, 25, 75, 69, 19 } },
    [STYLE_LEADER] = { B, B, { 3, 4 }, B, { 220, 130, 226, 228, 94 } },
    [STYLE_DOWN] = { D, D, { NONE, NONE }, 0, { 243, 246, 250, 243, 246 } },
    [STYLE_STALLED] = { U, U, { 7, 0 }, 0, { 180, 94, 223, 180, 94 } },
    [STYLE_GOOD] = { 0, 0, { 2, 2 }, 0, { 43, 29, 48, 78, 29 } },
    [STYLE_WARN] = { B, 0, { 3, 5 }, 0, { 215, 130, 208, 208, 52 } },
    [STYLE_BAD] = { B | R, B, { 1, 1 }, B, { 203, 160, 208, 208, 52 } },
    [STYLE_TOKEN_ELECTION] = { U, B, { 5, 5 }, B, { 175, 132, 218, 218, 163 } },
    [STYLE_TOKEN_LEADER] = { B, B, { 3, 4 }, B, { 220, 130, 226, 228, 94 } },
    [STYLE_CUT] = { B, 0, { 1, 1 }, 0, { 209, 160, 208, 208, 52 } },
    [STYLE_KEY] = { B, B, { 6, 4 }, B, { 75, 25, 75, 69, 19 } },
    [STYLE_BAR] = { 0, 0, { 6, 6 }, 0, { 73, 67, 123, 73, 67 } },
    [STYLE_BAR_EMPTY] = { D, D, { NONE, NONE }, 0, { 238, 251, 242, 238, 251 } },
    [STYLE_FRAME] = { D, D, { NONE, NONE }, 0, { 239, 249, 246, 239, 249 } },
    [STYLE_PROMPT] = { 0, 0, { NONE, NONE }, 0, { 252, 236, 231, 252, 236 } },
    [STYLE_ERROR] = { B, B, { 1, 1 }, B, { 203, 160, 208, 208, 52 } },
    [STYLE_STATUS] = { R, R, { NONE, NONE }, 0, { 252, 238, 231, 252, 238 } },
    [STYLE_LINK] = { 0, 0, { NONE, NONE }, 0, { 243, 246, 250, 243, 246 } },
    [STYLE_SIDE_1] = { 0, 0, { 3, 3 }, 0, { 137, 94, 222, 137, 94 } },
    [STYLE_SIDE_2] = { 0, 0, { 4, 4 }, 0, { 68, 25, 117, 68, 25 } },
    [STYLE_SIDE_3] = { 0, 0, { 5, 5 }, 0, { 97, 91, 183, 97, 91 } },
    [STYLE_SIDE_4] = { 0, 0, { 2, 2 }, 0, { 65, 22, 114, 65, 22 } },
    /* clang-format on */
};

/* The status line has a background of its own. */
static const int16_t status_ground[] = { 236, 254 };

static bool is_light(enum theme theme) {
    return theme == THEME_LIGHT || theme == THEME_COLOUR_BLIND_LIGHT;
}

struct theme_look theme_look(enum theme theme, enum depth depth, enum style style) {
    REQUIRE(depth < DEPTH_COUNT && style < STYLE_COUNT && theme < THEME_COUNT);
    const int ground = is_light(theme);
    if (depth == DEPTH_MONO || theme == THEME_MONO) {
        return (struct theme_look){ NONE, NONE, looks[style].mono };
    }
    if (depth == DEPTH_8) {
        return (struct theme_look){ looks[style].colour[ground], NONE, looks[style].few };
    }
    return (struct theme_look){ looks[style].fine[theme],
                                style == STYLE_STATUS ? status_ground[ground] : NONE,
                                looks[style].many };
}

bool theme_unwanted(void) {
    const char *unwanted = getenv("NO_COLOR");
    return unwanted != NULL && unwanted[0] != '\0';
}

uint32_t theme_rgb(int colour) {
    static const uint32_t named[16] = {
        0x000000, 0xcd3131, 0x0dbc79, 0xe5e510, 0x2472c8, 0xbc3fbc, 0x11a8cd, 0xe5e5e5,
        0x666666, 0xf14c4c, 0x23d18b, 0xf5f543, 0x3b8eea, 0xd670d6, 0x29b8db, 0xffffff,
    };
    static const uint32_t level[6] = { 0, 95, 135, 175, 215, 255 };
    REQUIRE(colour >= 0 && colour < 256);
    if (colour < 16) return named[colour];
    if (colour >= 232) return (uint32_t)(8 + 10 * (colour - 232)) * 0x010101u;
    const int cube = colour - 16;
    return level[cube / 36] << 16 | level[cube / 6 % 6] << 8 | level[cube % 6];
}

uint32_t theme_ink(enum theme theme) {
    return is_light(theme) ? 0x24292f : 0xd8dee9;
}

uint32_t theme_paper(enum theme theme) {
    return is_light(theme) ? 0xffffff : 0x101418;
}

char theme_ascii(uint32_t rune) {
    static const struct {
        uint16_t rune;
        char ascii;
    } stand_ins[] = {
        { 0x2605, '*' }, /* ★ leader */
        { 0x2606, '%' }, /* ☆ leader whose lease is over */
        { 0x25c6, '+' }, /* ◆ elected */
        { 0x25b2, '^' }, /* ▲ standing */
        { 0x25cf, 'o' }, /* ● follower */
        { 0x2716, 'X' }, /* ✖ down */
        { 0x2016, '=' }, /* ‖ stalled, paused */
        { 0x25c7, '&' }, /* ◇ ELECTION token */
        { 0x25c9, '@' }, /* ◉ LEADER token */
        { 0x2702, 'x' }, /* ✂ cut */
        { 0x2501, '#' }, /* ━ bar */
        { 0x2578, '#' }, /* ╸ half a cell of bar */
        { 0x254c, '.' }, /* ╌ rest of a bar */
        { 0x2500, '-' }, /* ─ */
        { 0x2502, '|' }, /* │ */
        { 0x256d, '+' }, { 0x256e, '+' }, { 0x256f, '+' }, { 0x2570, '+' }, /* ╭ ╮ ╯ ╰ */
        { 0x252c, '+' }, { 0x2534, '+' },                                   /* ┬ ┴ */
        { 0x251c, '+' }, { 0x2524, '+' }, { 0x253c, '+' },                  /* ├ ┤ ┼ */
        { 0x2542, '+' }, { 0x256a, '+' }, { 0x256b, '+' },                  /* ╂ ╪ ╫ */
        { 0x2190, '<' }, { 0x2191, '^' }, { 0x2192, '>' }, { 0x2193, 'v' }, /* ← ↑ → ↓ */
        { 0x25b8, '>' },                                                    /* ▸ selected */
        { 0x00b7, '.' },                                                    /* · */
        { 0x2022, 'o' },                                                    /* • a message */
        { 0x2013, '-' },                                                    /* – */
        { 0x2026, '~' },                                                    /* … cut off here */
        { 0x00d7, 'x' },                                                    /* × */
        { 0x00bb, '>' },                                                    /* » */
        { 0x2503, '#' }, { 0x2550, '=' },                                   /* ┃ ═ */
        { 0x250f, '#' }, { 0x2513, '#' }, { 0x2517, '#' }, { 0x251b, '#' }, /* ┏ ┓ ┗ ┛ */
        { 0x2665, '@' },                                                    /* ♥ heartbeat */
        { 0x25cb, '.' },                                                    /* ○ a vote to come */
        { 0x2588, '#' }, { 0x2591, '%' }, { 0x250a, ':' },                  /* █ ░ ┊ */
        { 0x25c2, '<' },                                                    /* ◂ */
        { 0x2717, 'X' },                                                    /* ✗ lost */
        { 0x2713, '+' },                                                    /* ✓ */
    };
    if (rune >= 0x20 && rune <= 0x7e) return (char)rune;
    for (size_t i = 0; i < sizeof stand_ins / sizeof stand_ins[0]; i++) {
        if (stand_ins[i].rune == rune) return stand_ins[i].ascii;
    }
    return '?';
}
