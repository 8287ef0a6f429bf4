/* The progress line on stderr: a headline for the command, and any long wait.
 *
 * On a terminal the line is updated in place; otherwise at most one line a minute is printed.
 * Bracket slow operations with waiting_begin() and waiting_end().  A background thread shows the
 * line, so the caller may block.  Thread-safe.  Times are real time.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"

enum { WAITING_BYTES = 600, WAITING_TASKS_BYTES = 16000 };

/* Identifies a wait.  A zeroed handle means no wait, and all functions accept it. */
struct wait_handle {
    int slot;
};

struct waiting_style {
    bool is_terminal; /* stderr supports in-place updates */
    int64_t delay_us; /* delay before a wait is shown, and between log lines; 0: defaults */
};

/* Enables progress output.  This and the next three functions are for the main thread only. */
void waiting_enable(struct waiting_style style);
/* Disables progress output.  Call before starting curses, and before exit. */
void waiting_disable(void);
/* Stops the background thread, so that the process can fork.  The next waiting_begin() restarts
 * it. */
void waiting_stop_thread(void);
/* Redirects progress to `callback`, for a worker process whose parent shows it.  The callback
 * receives the description of each wait that begins or changes, and "" when a wait ends. */
void waiting_redirect(void (*callback)(const char *description, bool is_urgent));

/* Sets the headline: "MESSAGE, about 2 min left".  `left_us` may be TIME_NEVER.  `tasks` has one
 * line per task in progress, or is "".  A terminal shows as many tasks as fit, and a log only the
 * first.  Call this often, because the background thread may not be running to redraw the line. */
void waiting_set_headline(const char *message, int64_t left_us, const char *tasks);
/* Removes the headline, also from the terminal. */
void waiting_clear_headline(void);
/* Temporarily erases the line, before other output.  io/print.h does this automatically. */
void waiting_erase(void);
/* Immediately prints "still waiting for DESCRIPTION", for a wait that is caused by a failure.  Only
 * the first such warning is printed. */
void waiting_warn(const char *description);

/* Returns the delay before a wait is shown, or TIME_NEVER. */
int64_t waiting_display_delay_us(void);
/* Appends "still waiting after 20 s (at most 60 s) for DESCRIPTION".  limit_us may be
 * TIME_NEVER. */
void waiting_describe(const char *description, int64_t waited_us, int64_t limit_us,
                      struct text *out);

/* Begins a wait.  `description` is copied, and completes "waiting for ...".  limit_us is the
 * caller's timeout, or TIME_NEVER. */
struct wait_handle waiting_begin(const char *description, int64_t limit_us);
/* Updates the description and timeout of a wait.  An urgent wait is passed to waiting_warn(). */
void waiting_update(struct wait_handle self, const char *description, int64_t limit_us,
                    bool is_urgent);
/* Ends the wait and zeroes *self.  Preserves errno. */
void waiting_end(struct wait_handle *self);
