/* Goal: themes keep what they promise to eyes: roles are told apart, words can be read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <math.h>

#include "tui/draw/draw.h"

static double linear(unsigned byte) {
    const double v = byte / 255.0;
    return v <= 0.04045 ? v / 12.92 : pow((v + 0.055) / 1.055, 2.4);
}

static void linear_of(uint32_t rgb, double out[3]) {
    for (int i = 0; i < 3; i++) out[i] = linear(rgb >> (16 - 8 * i) & 0xff);
}

static double luminance(uint32_t rgb) {
    double l[3];
    linear_of(rgb, l);
    return 0.2126 * l[0] + 0.7152 * l[1] + 0.0722 * l[2];
}

/* WCAG 2.1, section 1.4.6: 1 to 21. */
static double contrast(uint32_t a, uint32_t b) {
    const double la = luminance(a), lb = luminance(b);
    return la > lb ? (la + 0.05) / (lb + 0.05) : (lb + 0.05) / (la + 0.05);
}

/* Machado, Oliveira and Fernandes, 2009, severity 1, in linear RGB. */
static const double eyes[][3][3] = {
    { { 1, 0, 0 }, { 0, 1, 0 }, { 0, 0, 1 } },
    { { 0.152286, 1.052583, -0.204868 }, /* protanopia */
      { 0.114503, 0.786281, 0.099216 },
      { -0.003882, -0.048116, 1.051998 } },
    { { 0.367322, 0.860646, -0.227968 }, /* deuteranopia */
      { 0.280085, 0.672501, 0.047413 },
      { -0.011820, 0.042940, 0.968881 } },
    { { 1.255528, -0.076749, -0.178779 }, /* tritanopia */
      { -0.078411, 0.930809, 0.147602 },
      { 0.004733, 0.691367, 0.303900 } },
};
enum { EYES = sizeof eyes / sizeof eyes[0] };

static double bend(double t) {
    return t > 0.008856 ? cbrt(t) : 7.787 * t + 16.0 / 116;
}

/* CIE L*a*b*, as these eyes see it. */
static void lab_of(uint32_t rgb, int eye, double out[3]) {
    double l[3], s[3];
    linear_of(rgb, l);
    for (int i = 0; i < 3; i++) {
        s[i] = eyes[eye][i][0] * l[0] + eyes[eye][i][1] * l[1] + eyes[eye][i][2] * l[2];
        s[i] = s[i] < 0 ? 0 : s[i] > 1 ? 1 : s[i];
    }
    const double x = bend((0.4124 * s[0] + 0.3576 * s[1] + 0.1805 * s[2]) / 0.95047);
    const double y = bend(0.2126 * s[0] + 0.7152 * s[1] + 0.0722 * s[2]);
    const double z = bend((0.0193 * s[0] + 0.1192 * s[1] + 0.9505 * s[2]) / 1.08883);
    out[0] = 116 * y - 16;
    out[1] = 500 * (x - y);
    out[2] = 200 * (y - z);
}

/* The CIE 1976 difference for the eyes that see it least. */
static double distance(uint32_t a, uint32_t b) {
    double least = 1e9;
    for (int eye = 0; eye < EYES; eye++) {
        double la[3], lb[3], sum = 0;
        lab_of(a, eye, la);
        lab_of(b, eye, lb);
        for (int i = 0; i < 3; i++) sum += (la[i] - lb[i]) * (la[i] - lb[i]);
        if (sqrt(sum) < least) least = sqrt(sum);
    }
    return least;
}

static uint32_t ink(enum theme theme, enum style style) {
    const struct theme_look look = theme_look(theme, DEPTH_256, style);
    return theme_ink(theme, look);
}

static uint32_t paper(enum theme theme, enum style style) {
    const struct theme_look look = theme_look(theme, DEPTH_256, style);
    return theme_paper(theme, look);
}

static const enum style roles[] = { STYLE_FOLLOWER, STYLE_STANDING, STYLE_ELECTED, STYLE_LEADER,
                                    STYLE_BAD };
enum { ROLES = sizeof roles / sizeof roles[0] };

/* 20 is far beyond what is just seen (2.3, Mahy et al., 1994). */
static void every_colour_vision_tells_the_roles_apart(void **state) {
    static const enum theme themes[] = { THEME_COLOUR_BLIND, THEME_COLOUR_BLIND_LIGHT };
    for (size_t t = 0; t < 2; t++) {
        for (int i = 0; i < ROLES; i++) {
            for (int j = 0; j < i; j++)
                assert_true(distance(ink(themes[t], roles[i]), ink(themes[t], roles[j])) > 20);
        }
    }
}

static void the_distance_is_measured(void **state) {
    assert_true(distance(0x000000, 0xffffff) > 99 && distance(0x808080, 0x808080) < 0.001);
    /* gold and red on white are one to eyes without green: hence another theme */
    assert_true(distance(ink(THEME_LIGHT, STYLE_LEADER), ink(THEME_LIGHT, STYLE_BAD)) < 5);
}

static void contrast_reaches_seven_for_every_word(void **state) {
    for (enum style style = 0; style < STYLE_COUNT; style++) {
        if (style == STYLE_BAR_EMPTY || style == STYLE_FRAME) continue; /* no words */
        assert_true(contrast(ink(THEME_CONTRAST, style), paper(THEME_CONTRAST, style)) >= 7);
    }
}

static void roles_are_readable_in_every_theme(void **state) {
    for (enum theme theme = 0; theme < THEME_COUNT; theme++) {
        for (int i = 0; i < ROLES; i++)
            assert_true(contrast(ink(theme, roles[i]), paper(theme, roles[i])) >= 4.3);
    }
}

static void every_look_is_within_its_depth(void **state) {
    static const int most[] = { [DEPTH_MONO] = THEME_DEFAULT, [DEPTH_8] = 7, [DEPTH_256] = 255 };
    for (enum theme theme = 0; theme < THEME_COUNT; theme++) {
        for (enum depth depth = 0; depth < DEPTH_COUNT; depth++) {
            const int highest = theme == THEME_MONO ? THEME_DEFAULT : most[depth];
            for (enum style style = 0; style < STYLE_COUNT; style++) {
                const struct theme_look look = theme_look(theme, depth, style);
                assert_in_range(look.fg + 1, 0, highest + 1);
                assert_in_range(look.bg + 1, 0, highest + 1);
            }
        }
    }
}

static void without_colours_the_leader_and_what_is_broken_stand_out(void **state) {
    assert_true(theme_look(THEME_MONO, DEPTH_256, STYLE_BAD).attributes & THEME_REVERSE);
    assert_true(theme_look(THEME_DARK, DEPTH_MONO, STYLE_LEADER).attributes & THEME_BOLD);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_colour_vision_tells_the_roles_apart),
        cmocka_unit_test(the_distance_is_measured),
        cmocka_unit_test(contrast_reaches_seven_for_every_word),
        cmocka_unit_test(roles_are_readable_in_every_theme),
        cmocka_unit_test(every_look_is_within_its_depth),
        cmocka_unit_test(without_colours_the_leader_and_what_is_broken_stand_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
