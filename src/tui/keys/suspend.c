/* Gives the terminal back to the shell for a while. */
#include "tui/keys/suspend.h"

#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/speed.h"
#include "tui/terminal/display.h"

void suspend_process(struct dashboard *d) {
    const bool pauses = d->session->engine.has_own_clocks && !d->is_paused; /* they would run on */
    if (pauses)
        speed_set_paused(d, true);
    display_suspend();
    if (pauses)
        speed_set_paused(d, false);

    /* A signal that ends the program may have come while it was stopped. */
    const int signal = display_take_signals().terminating;
    dashboard_end_by_signal(d, signal);
    if (signal == 0)
        display_resume(); /* else the terminal is no longer ours */
    d->needs_redraw = true;
}

void suspend_by_key(struct dashboard *d) {
    if (display_has_terminal())
        suspend_process(d);
    else
        status_message_error(d, "the program cannot be suspended with --no-terminal");
}
