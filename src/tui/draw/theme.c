/* What each style looks like, and what replaces each glyph in ASCII. */
#include "tui/draw/draw.h"

const char *const theme_names[] = {
#define X(symbol, name, help) name,
    THEMES(X)
#undef X
    NULL
};

enum {
    NONE = THEME_DEFAULT,
    B = THEME_BOLD,
    D = THEME_DIM,
    R = THEME_REVERSE,
    U = THEME_UNDERLINE
};

/* Themes differ in their colours, not in emphasis.  Leaders are gold and followers green; the hues
 * follow Okabe and Ito.  Every state also has a word and a glyph, and nothing blinks.  Contrast and
 * colour-blind safety are measured in tests/unit/tui_theme.c. */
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

static bool is_light(enum theme theme) {
    return theme == THEME_LIGHT || theme == THEME_COLOUR_BLIND_LIGHT;
}

struct theme_look theme_look(enum theme theme, enum depth depth, enum style style) {
    REQUIRE(depth < DEPTH_COUNT && style < STYLE_COUNT && theme < THEME_COUNT);
    const bool light = is_light(theme);
    if (depth == DEPTH_MONO || theme == THEME_MONO)
        return (struct theme_look){ NONE, NONE, looks[style].mono };
    if (depth == DEPTH_8)
        return (struct theme_look){ looks[style].colour[light], NONE, looks[style].few };
    struct theme_look look = { looks[style].fine[theme], NONE, looks[style].many };
    if (style == STYLE_STATUS) look.bg = light ? 254 : 236;
    return look;
}

/* Of xterm's 256 colours the themes use only the 6x6x6 cube and the 24 greys. */
static uint32_t rgb_of(int colour) {
    static const uint32_t level[6] = { 0, 95, 135, 175, 215, 255 };
    REQUIRE(colour >= 16 && colour < 256);
    if (colour >= 232) return (uint32_t)(8 + 10 * (colour - 232)) * 0x010101u;
    const int cube = colour - 16;
    return level[cube / 36] << 16 | level[cube / 6 % 6] << 8 | level[cube % 6];
}

uint32_t theme_ink(enum theme theme, struct theme_look look) {
    if (look.fg != THEME_DEFAULT) return rgb_of(look.fg);
    return is_light(theme) ? 0x24292f : 0xd8dee9;
}

uint32_t theme_paper(enum theme theme, struct theme_look look) {
    if (look.bg != THEME_DEFAULT) return rgb_of(look.bg);
    return is_light(theme) ? 0xffffff : 0x101418;
}

char theme_ascii(uint32_t rune) {
    static const struct {
        const uint32_t *glyphs;
        const char *ascii;
    } table[] = {
        { U"★☆◆▲●✖‖", "*%+^oX=" },                           /* states of nodes */
        { U"◇◉♥•○✂✗✓", "&@@o.xX+" },                         /* messages, votes, verdicts */
        { U"━╸╌█░┊", "##.#%:" },                             /* bars */
        { U"─│╭╮╯╰┬┴├┤┼╂╪╫┃═┏┓┗┛", "-|++++++++++++#=####" }, /* lines */
        { U"←↑→↓▸◂·–…×»", "<^>v><.-~x>" },                   /* arrows, punctuation */
    };
    if (rune >= ' ' && rune <= '~') return (char)rune;
    for (size_t row = 0; row < COUNT_OF(table); row++) {
        for (size_t i = 0; table[row].glyphs[i] != 0; i++) {
            if (table[row].glyphs[i] == rune) return table[row].ascii[i];
        }
    }
    return '?';
}

const struct status_look status_looks[STATUS_COUNT] = {
    [STATUS_DOWN] = { STYLE_DOWN, "✖", U'·' },
    [STATUS_STALLED] = { STYLE_STALLED, "‖", U'‖' },
    [STATUS_LEADER] = { STYLE_LEADER, "★", U'█' },
    [STATUS_LAPSED] = { STYLE_WARN, "☆", U'░' },
    [STATUS_ELECTED] = { STYLE_ELECTED, "◆", U'┃' },
    [STATUS_STANDING] = { STYLE_STANDING, "◇", U'│' },
    [STATUS_FOLLOWER] = { STYLE_FOLLOWER, "●", U'│' },
};
