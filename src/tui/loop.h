/* tui/loop.h - the dashboard: a session on one side, a person on the other. */
#ifndef TUI_LOOP_H
#define TUI_LOOP_H

#include "tui/dashboard.h"
#include "tui/terminal/display.h"

struct tui_options {
    struct display_options display;
    struct script *script;   /* keys fed from a file; NULL: none */
    struct cast *cast;       /* records what is shown; NULL: nothing does */
    FILE *out, *talk;        /* for what the script asks for, and why it failed */
    struct next_run *next;   /* this run, for what may begin in its place; NULL: nothing may */
    bool readonly;           /* keys that act on the cluster say no */
    uint32_t speed_permille; /* 0: the clock follows the story */
    size_t past_bytes;       /* how much of the past is kept; 0: HISTORY_BYTES_MAX */
    int64_t at_us;           /* of a recording: where to start; 0: where it chooses */
    const char *wrong;       /* to be said first; NULL or "": nothing */
};

/* Show the session until the person leaves, the script does or fails, a signal
 * ends the program or the terminal is gone; the terminal is then as it was before.
 * The session stays open, the caller ends it.
 *
 * Returns EXIT_HOLDS; EXIT_VIOLATED when the script waited in vain; EXIT_ENVIRONMENT
 * (said on stderr); 128 + the signal, HUP for a lost terminal.  A session that
 * failed is left for its owner to report: EXIT_HOLDS.
 *
 * Threads: one at a time; it owns the terminal.  Signals: tui/terminal/guard.h. */
int tui_run(struct session *session, const struct tui_options *options);

/* The dashboard of a session without a screen yet.  False: no memory. */
bool dashboard_open(struct dashboard *d, struct session *session,
                    const struct tui_options *options);
void dashboard_close(struct dashboard *d);

#endif
