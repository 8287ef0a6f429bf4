/* Gives the terminal back to the shell for a while. */
#include "tui/keys/suspend.h"

#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/speed.h"
#include "tui/terminal/display.h"

void suspend(struct dashboard *d) {
    const bool pauses = d->session->engine.own_clocks && !d->branch->paused; /* they would run on */
    if (pauses) set_paused(d, true);
    display_suspend();
    if (pauses) set_paused(d, false);

    const int signal = display_take_signals().ending;
    end_by_signal(d, signal);
    if (signal == 0) display_resume(); /* else the terminal is no longer ours */
    d->changed = true;
}

void key_suspend(struct dashboard *d) {
    if (display_has_terminal()) suspend(d);
    else answer_refuse(d, "--no-terminal: there is none to give back");
}
