/* The style table, and ASCII replacements for glyphs. */
#include "tui/draw/theme.h"

#include <stddef.h>
#include <stdlib.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "tui/draw/style.h"
#include "tui/themes.h"

enum { NONE = THEME_DEFAULT };
enum { B = THEME_BOLD, D = THEME_DIM, R = THEME_REVERSE, U = THEME_UNDERLINE };

/* Themes differ only in colours.  Colour is never the only cue: every state also has a label and a
 * glyph. */
static const struct {
    uint8_t mono, attributes_8; /* attributes for monochrome and for 8 colours */
    int8_t colour[2];           /* for 8 colours */
    uint8_t attributes_256;
    int16_t colour_256[THEME_MONO]; /* by theme */
} style_table[] = {
#define X(symbol, ...) { __VA_ARGS__ },
    STYLES(X)
#undef X
};

bool theme_may_use_colours(void) {
    const char *no_color = getenv("NO_COLOR");
    return no_color == NULL || no_color[0] == '\0';
}

static bool is_light(enum theme theme) {
    return theme == THEME_LIGHT || theme == THEME_COLOUR_BLIND_LIGHT;
}

struct theme_attrs theme_attrs(enum theme theme, enum colour_depth depth, enum style style) {
    REQUIRE(depth < DEPTH_COUNT && style < STYLE_COUNT && theme < THEME_COUNT);

    const bool light = is_light(theme);
    if (depth == DEPTH_MONO || theme == THEME_MONO)
        return (struct theme_attrs){ NONE, NONE, style_table[style].mono };
    /* Terminals brighten bold colours, so some of those are readable on one background only. */
    if (depth == DEPTH_8 && theme == THEME_NEUTRAL &&
        style_table[style].attributes_8 == THEME_BOLD &&
        style_table[style].colour[0] != style_table[style].colour[1])
        return (struct theme_attrs){ NONE, NONE, THEME_BOLD };
    /* colour[0] is for dark themes, and colour[1] for light ones. */
    if (depth == DEPTH_8)
        return (struct theme_attrs){ style_table[style].colour[light], NONE,
                                     style_table[style].attributes_8 };

    /* THEME_MONO is the last theme and has no entry in `colour_256`.  Only the status bar has a
     * background. */
    struct theme_attrs attrs = { style_table[style].colour_256[theme], NONE,
                                 style_table[style].attributes_256 };
    if (style == STYLE_STATUS)
        attrs.bg = light ? 254 : 236; /* a light and a dark grey */
    return attrs;
}

/* Returns one of xterm's 256 colours as 0xRRGGBB.  The themes use only the 6x6x6 cube (16 to
 * 231) and the 24 greys (from 232). */
static uint32_t rgb_of(int colour) {
    static const uint32_t level[6] = { 0, 95, 135, 175, 215, 255 };
    REQUIRE(colour >= 16 && colour < 256);
    if (colour >= 232)
        return (uint32_t)(8 + 10 * (colour - 232)) * 0x010101u;
    const int cube = colour - 16;
    return level[cube / 36] << 16 | level[cube / 6 % 6] << 8 | level[cube % 6];
}

uint32_t theme_foreground_rgb(enum theme theme, struct theme_attrs attrs) {
    if (attrs.fg != THEME_DEFAULT)
        return rgb_of(attrs.fg);
    return is_light(theme) ? 0x24292f : 0xd8dee9;
}

uint32_t theme_background_rgb(enum theme theme, struct theme_attrs attrs) {
    if (attrs.bg != THEME_DEFAULT)
        return rgb_of(attrs.bg);
    return is_light(theme) ? 0xffffff : 0x101418;
}

char theme_ascii(uint32_t rune) {
    static const struct {
        const uint32_t *glyphs;
        const char *ascii;
    } table[] = {
        { U"★☆◆●✖‖■", "*%+oX=#" },               /* states of nodes */
        { U"◇◉♥•○✂✗∅✓", "&V@o.xX/+" },           /* messages, votes, verdicts */
        { U"━╸╌█░┊", "##.#%:" },                 /* bars */
        { U"─│╭╮╯╰┼╪┃═┏┓┗┛", "-|++++++#=####" }, /* lines */
        { U"←↑→↓▸◂·–…×»", "<^>v><.-~x>" },       /* arrows, punctuation */
    };
    if (rune >= ' ' && rune <= '~')
        return (char)rune;

    for (size_t row = 0; row < COUNT_OF(table); row++) {
        for (size_t i = 0; table[row].glyphs[i] != 0; i++) {
            if (table[row].glyphs[i] == rune)
                return table[row].ascii[i];
        }
    }

    return '?';
}
