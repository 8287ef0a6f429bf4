/* What styles, nodes, tokens and events look like, and what replaces each glyph in ASCII. */
#include <stddef.h>

#include "base/macros.h"
#include "base/require.h"
#include "election/elect.h"
#include "election/message.h"
#include "trace/event.h"
#include "trace/state.h"
#include "tui/draw/draw.h"
#include "tui/themes.h"

const char *const theme_names[] = {
#define X(symbol, name, help) name,
    THEMES(X)
#undef X
    NULL
};

enum { NONE = THEME_DEFAULT };
enum { B = THEME_BOLD, D = THEME_DIM, R = THEME_REVERSE, U = THEME_UNDERLINE };

/* Themes differ in their colours, not in emphasis.  Every state also has a word and a glyph. */
static const struct {
    uint8_t mono, few;        /* attributes without colours, and with 8 */
    int8_t colour[2];         /* of these 8 */
    uint8_t many;             /* attributes with 256 colours */
    int16_t fine[THEME_MONO]; /* of these 256, by theme */
} looks[] = {
#define X(symbol, ...) { __VA_ARGS__ },
    STYLES(X)
#undef X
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
        { U"★☆◆▲●✖‖", "*%+^oX=" },               /* states of nodes */
        { U"◇◉♥•○✂✗✓", "&@@o.xX+" },             /* messages, votes, verdicts */
        { U"━╸╌█░┊", "##.#%:" },                 /* bars */
        { U"─│╭╮╯╰┼╪┃═┏┓┗┛", "-|++++++#=####" }, /* lines */
        { U"←↑→↓▸◂·–…×»", "<^>v><.-~x>" },       /* arrows, punctuation */
    };
    if (rune >= ' ' && rune <= '~') return (char)rune;
    for (size_t row = 0; row < COUNT_OF(table); row++) {
        for (size_t i = 0; table[row].glyphs[i] != 0; i++) {
            if (table[row].glyphs[i] == rune) return table[row].ascii[i];
        }
    }
    return '?';
}

const struct look status_looks[STATUS_COUNT] = {
    [STATUS_DOWN] = { STYLE_DOWN, "✖", U'·' },
    [STATUS_STALLED] = { STYLE_STALLED, "‖", U'‖' },
    [STATUS_LEADER] = { STYLE_LEADER, "★", U'█' },
    [STATUS_LAPSED] = { STYLE_WARN, "☆", U'░' },
    [STATUS_ELECTED] = { STYLE_ELECTED, "◆", U'┃' },
    [STATUS_STANDING] = { STYLE_STANDING, "◇", U'│' },
    [STATUS_FOLLOWER] = { STYLE_FOLLOWER, "●", U'│' },
};

const struct look token_looks[MESSAGE_COUNT] = {
    [MESSAGE_ELECTION] = { STYLE_TOKEN_ELECTION, "◇", U'╌' },
    [MESSAGE_LEADER] = { STYLE_TOKEN_LEADER, "◉", U'─' },
    [MESSAGE_RELEASE] = { STYLE_FOLLOWER, "○", U'─' },
    [MESSAGE_HOPACK] = { STYLE_DIM, "·", U'·' },
};

struct sign sign_of(const struct event *event) {
    static const struct sign signs[EVENT_COUNT] = {
        [EVENT_STOP] = { STYLE_BAD, "✖", 9, "killed" },
        [EVENT_START] = { STYLE_GOOD, "●", 9, "starts" },
        [EVENT_LOST] = { STYLE_BAD, "✗", 9, "writes gone" },
        [EVENT_ERROR] = { STYLE_BAD, "✗", 9, "error" },
        [EVENT_STALL] = { STYLE_STALLED, "‖", 8, "stalls" },
        [EVENT_HANG] = { STYLE_STALLED, "‖", 8, "disk" },
        [EVENT_WAKE] = { STYLE_GOOD, "●", 8, "wakes" },
        [EVENT_LEASE] = { STYLE_LEADER, "★", 7, NULL },
        [EVENT_ROLE] = { STYLE_FOLLOWER, "●", 5, NULL },
        [EVENT_STAND] = { STYLE_STANDING, "▲", 4, NULL },
        [EVENT_SIGN] = { STYLE_GOOD, "✓", 3, NULL },
        [EVENT_RELEASE] = { STYLE_FOLLOWER, "○", 3, "free" },
        [EVENT_SKIP] = { STYLE_WARN, "→", 2, NULL },
        [EVENT_FOLLOW] = { STYLE_FOLLOWER, "●", 0, NULL },
        [EVENT_SEND] = { STYLE_TOKEN_ELECTION, "•", 0, NULL },
        [EVENT_COMMAND] = { STYLE_TITLE, "»", 0, NULL },
    };
    const enum event_kind kind = event->kind;
    if (kind == EVENT_ROLE && event->role == ROLE_LEADER) return signs[EVENT_LEASE];
    if (kind == EVENT_ROLE && event->role == ROLE_ELECTED)
        return (struct sign){ STYLE_ELECTED, "◆", 6, NULL };
    if (kind == EVENT_VIOLATION || (kind == EVENT_EXPECT && !event->met))
        return (struct sign){ event->expected ? STYLE_WARN : STYLE_BAD, "!", 0, NULL };
    if (kind == EVENT_WRITE && !event->accepted) return (struct sign){ STYLE_WARN, "!", 0, NULL };
    return signs[kind].glyph != NULL ? signs[kind] : (struct sign){ STYLE_DIM, "·", 0, NULL };
}
