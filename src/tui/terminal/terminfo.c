/* Starts curses, and uses terminfo directly for the little that curses does not handle.
 *
 * Names such as cursor_address, exit_ca_mode and max_colors are terminfo capabilities of the
 * current terminal; a missing string capability is NULL.
 */
#include "tui/terminal/terminfo.h"

#include <stdio.h>
#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "tui/draw/theme.h"
#include "tui/terminal/keyboard.h"
#include "tui/terminal/output_queue.h"

/* Included last, because they define macros such as `lines`. */
#include <curses.h>
/* after curses.h */
#include <term.h>

#define OTHER_TERM_ADVICE                                                                          \
    "\n            try: TERM=xterm-256color ringleader" TERMINFO_HEADLESS_ADVICE

/* Modes unknown to terminfo, for ECMA-48 terminals.  Enables bracketed paste. */
#define MODES_ON "\033[?2004h"
/* Disables bracketed paste and every mouse mode that an earlier program may have left on.  The rest
 * resets what an interrupted frame may have set: wrapping, insertion, attributes and the scrolling
 * region. */
#define MODES_OFF                                                                                  \
    "\033[?1000l\033[?1002l\033[?1003l\033[?1006l\033[?2004l\033[?7h\033[4l\033[0m\033[r"

static SCREEN *screen;

static int queue_byte(int byte) {
    output_queue_append((char[]){ (char)byte, '\0' }); /* nothing for a NUL, which is padding */
    return byte;
}

/* Queues a terminfo string without its delays, such as $<5>.  Does nothing for NULL. */
static void queue_capability(const char *capability) {
    if (capability == NULL)
        return;

    /* The 1 is the number of lines affected, which only scales the delays. */
    tputs(capability, 1, queue_byte);
}

/* Enters and leaves the full-screen mode once, capturing curses' output for each so that a signal
 * handler can restore the terminal.  Returns false if a sequence is too long.  Must run before
 * colours are started, or re-entering would reset the user's palette. */
static bool record_sequences(struct terminfo_sequences *sequences) {
    /* Assume that a terminal that moves the cursor with ESC [ supports the other ECMA-48 modes. */
    const bool follows_ecma_48 = text_starts_with(cursor_address, "\033[");

    /* Switch on the modes for keys and the mouse, and hide the cursor: that is part of entering. */
    keyboard_open();
    curs_set(0);
    refresh();
    if (follows_ecma_48)
        output_queue_append(MODES_ON);
    if (!output_queue_drain(sequences->enter, sizeof sequences->enter))
        return false;

    if (follows_ecma_48)
        output_queue_append(MODES_OFF);
    else
        queue_capability(exit_attribute_mode);
    endwin();
    if (exit_ca_mode == NULL)
        queue_capability(clear_screen); /* it has no alternate screen */
    if (!output_queue_drain(sequences->leave, sizeof sequences->leave))
        return false;

    refresh(); /* curses is now in full-screen mode again */
    output_queue_clear();
    return true;
}

/* Returns whether the terminfo database describes this terminal, usable or not. */
static bool has_entry(const char *name) {
    int status = 0;
    (void)setupterm(name, fileno(output_queue_file()), &status);
    return status == 1;
}

enum err terminfo_open(struct terminfo_sequences *sequences, struct err_info *info) {
    const char *name = getenv("TERM");
    if (name == NULL || name[0] == '\0') {
        return err_describe(info, ERR_NO_TERMINAL,
                            "TERM is not set, so the terminal type is unknown" OTHER_TERM_ADVICE);
    }

    /* Do not call use_env(FALSE): ncurses 6.5 then rejects entries without a size, such as `linux`,
     * because the output queue is not a terminal.  tui_main() unsets $LINES and $COLUMNS instead.
     */
    screen = newterm(NULL, output_queue_file(), stdin);
    if (screen == NULL) {
        return err_describe(info, ERR_NO_TERMINAL, "TERM=%s %s" OTHER_TERM_ADVICE,
                            text_excerpt(name, 60),
                            has_entry(name) ? "is known, but curses cannot start on it"
                                            : "is unknown (no terminfo entry)");
    }

    if (cursor_address == NULL || !record_sequences(sequences)) {
        return err_describe(info, ERR_NO_TERMINAL,
                            "TERM=%s does not support cursor positioning" OTHER_TERM_ADVICE,
                            text_excerpt(name, 60));
    }

    return ERR_NONE;
}

void terminfo_close(void) {
    if (screen != NULL)
        delscreen(screen);
    screen = NULL;
}

enum colour_depth terminfo_start_colours(int pairs) {
    if (!theme_may_use_colours())
        return DEPTH_MONO;
    /* The themes need the 8 basic colours.  Pair 0 is reserved, so one more pair is needed. */
    if (!has_colors() || max_colors < 8 || max_pairs <= pairs)
        return DEPTH_MONO;

    /* Without the terminal's default colours, curses would paint the background black. */
    if (use_default_colors() != OK || start_color() != OK)
        return DEPTH_MONO;

    /* Direct-colour terminals interpret numbers above 7 as RGB values. */
    return COLORS == 256 ? DEPTH_256 : DEPTH_8;
}

bool terminfo_wraps_immediately(void) {
    return auto_right_margin && !eat_newline_glitch;
}

void terminfo_queue_reset(int rows) {
    queue_capability(exit_attribute_mode);
    if (change_scroll_region != NULL)
        queue_capability(tiparm(change_scroll_region, 0, rows - 1));
}

void terminfo_queue_move(int row, int col) {
    queue_capability(tiparm(cursor_address, row, col));
}
