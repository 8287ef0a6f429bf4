/* The styles that a cell can have. */
#pragma once

/* Styles name meanings, not colours.  The columns after the name are:
 *     1  attributes in monochrome (B bold, D dim, R reverse, U underline)
 *     2  attributes with 8 colours
 *     3  colour with 8 colours: { on a dark background, on a light one }
 *     4  attributes with 256 colours
 *     5  colour with 256 colours, one per entry of THEMES
 * tests/unit/tui/draw.c checks contrast and colour-blind safety. */
#define STYLES(X)                                                                                  \
    X(PLAIN, 0, 0, { NONE, NONE }, 0, { NONE, NONE, NONE, 231, NONE, NONE })                       \
    X(DIM, D, D, { NONE, NONE }, 0, { 244, 245, 242, 250, 245, 242 })                              \
    X(TITLE, B, B, { NONE, NONE }, B, { NONE, 252, 236, 231, 252, 236 })                           \
    X(SELECTED, B, B, { NONE, NONE }, B, { NONE, 231, 16, 231, 231, 16 })                          \
    X(FOLLOWER, 0, 0, { 2, 2 }, 0, { 29, 43, 29, 48, 78, 29 })                                     \
    X(PRE_CANDIDATE, U, 0, { 5, 5 }, 0, { 133, 175, 132, 218, 218, 163 })                          \
    X(CANDIDATE, U, 0, { 6, 6 }, 0, { 32, 75, 25, 75, 69, 19 })                                    \
    X(LEADER, B, B, { 3, 4 }, B, { 136, 220, 130, 226, 228, 94 })                                  \
    X(LEADER_FRAME, B, 0, { 3, 3 }, 0, { 136, 220, 136, 226, 228, 136 })                           \
    X(DOWN, D, 0, { 1, 1 }, 0, { 196, 203, 160, 210, 197, 160 })                                   \
    X(PAUSED, U, U, { NONE, NONE }, 0, { 101, 180, 94, 223, 180, 94 })                             \
    X(GOOD, 0, 0, { 2, 2 }, 0, { 29, 43, 29, 48, 78, 29 })                                         \
    X(WARN, B, 0, { 3, 5 }, 0, { 166, 215, 166, 208, 208, 52 })                                    \
    X(BAD, B | R, B, { 1, 1 }, B, { 196, 203, 160, 208, 208, 52 })                                 \
    X(PRE_VOTE, U, B, { 5, 5 }, B, { 133, 175, 132, 218, 218, 163 })                               \
    X(HEARTBEAT, B, B, { 3, 4 }, B, { 136, 220, 130, 226, 228, 94 })                               \
    X(CUT, B, 0, { 1, 1 }, 0, { 167, 209, 160, 208, 208, 52 })                                     \
    X(KEY, B, B, { 6, 4 }, B, { 32, 75, 25, 75, 69, 19 })                                          \
    X(BAR, 0, 0, { 6, 6 }, 0, { 30, 73, 67, 123, 73, 67 })                                         \
    X(BAR_EMPTY, D, D, { NONE, NONE }, 0, { 242, 238, 251, 242, 238, 251 })                        \
    X(FRAME, D, D, { NONE, NONE }, 0, { 242, 239, 249, 246, 239, 249 })                            \
    X(ERROR, B, B, { 1, 1 }, B, { 196, 203, 160, 208, 208, 52 })                                   \
    X(STATUS, R, R, { NONE, NONE }, 0, { 252, 252, 238, 231, 252, 238 })                           \
    X(LINK, 0, 0, { NONE, NONE }, 0, { 243, 243, 246, 250, 243, 246 })                             \
    X(SIDE_1, 0, 0, { 6, 6 }, 0, { 30, 37, 30, 87, 37, 30 })                                       \
    X(SIDE_2, 0, 0, { 4, 4 }, 0, { 68, 68, 25, 117, 68, 25 })                                      \
    X(SIDE_3, 0, 0, { 5, 5 }, 0, { 98, 97, 91, 183, 97, 91 })                                      \
    X(SIDE_4, 0, 0, { 2, 2 }, 0, { 65, 65, 22, 114, 65, 22 })

enum style {
#define X(symbol, ...) STYLE_##symbol,
    STYLES(X)
#undef X
    STYLE_COUNT
};
