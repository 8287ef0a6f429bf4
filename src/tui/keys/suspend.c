/* Suspends and resumes the dashboard. */
#include "tui/keys/suspend.h"

#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/speed.h"
#include "tui/terminal/display.h"

void suspend_process(struct dashboard *d) {
    /* Nodes with their own clocks would otherwise keep running. */
    const bool pauses = d->session->engine.has_own_clocks && !d->is_paused;
    if (pauses)
        speed_set_paused(d, true);
    display_suspend();
    if (pauses)
        speed_set_paused(d, false);

    /* A terminating signal may have arrived while the process was stopped. */
    const int signal = display_take_signals().terminating_signal;
    dashboard_exit_on_signal(d, signal);
    if (signal == 0)
        display_resume(); /* after such a signal the terminal belongs to the shell */
    d->needs_redraw = true;
}

void suspend_handle_key(struct dashboard *d) {
    if (display_has_terminal())
        suspend_process(d);
    else
        status_message_error(d, "the program cannot be suspended with --no-terminal");
}
