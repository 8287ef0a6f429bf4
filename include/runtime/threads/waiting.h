/* The progress of a command, on stderr: its headline, and a wait that lasts.
 *
 * On a terminal that changes in place.  Elsewhere it is at most a line a minute.
 * Whatever may take long brackets that with waiting_begin() and waiting_end().  A thread of this
 * module then shows the line, so the waiter is free to block.  Any thread may call these functions.
 * Times are real time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"

enum { WAITING_BYTES = 600, WAITING_TASKS_BYTES = 16000 };

/* A wait that has begun.  Zero is none, and every function here accepts that. */
struct wait_handle {
    int slot;
};

struct waiting_style {
    bool is_terminal; /* a line on stderr can be changed in place */
    int64_t delay_us; /* until a wait is told, and between lines elsewhere; 0: the usual times */
};

/* From now on progress is shown.  Only the main thread may call this and the next three. */
void waiting_enable(struct waiting_style style);
/* Ends that.  Call it before curses takes the screen, and before exit. */
void waiting_disable(void);
/* Ends the thread, so that the process can fork.  The next waiting_begin() starts it again. */
void waiting_stop_thread(void);
/* For a process whose parent shows its progress: from now on nothing is printed, and `callback`
 * gets the words of each wait that begins or changes, and "" when one ends. */
void waiting_redirect(void (*callback)(const char *description, bool is_urgent));

/* Sets the headline: "WORDS, about 2 min left".  left_us may be TIME_NEVER.  `tasks` has a line for
 * each thing in progress, or is "".  A terminal shows those that fit, and a log only the first.
 * This starts no thread, but shows the line itself if that is due, so call it often. */
void waiting_set_headline(const char *message, int64_t left_us, const char *tasks);
/* Removes the headline, also from the terminal. */
void waiting_clear_headline(void);
/* Takes the line off the terminal for a moment, before other output.  io/print.h does so itself. */
void waiting_erase(void);
/* Tells at once, as an error, of a wait for something that is broken.  Only the first is told. */
void waiting_warn(const char *description);

/* Returns after how long a wait is told, or TIME_NEVER. */
int64_t waiting_notice_us(void);
/* Adds "still waiting after 20 s (at most 60 s) for WHAT".  limit_us may be TIME_NEVER. */
void waiting_describe(const char *description, int64_t waited_us, int64_t limit_us,
                      struct text *out);

/* Begins a wait.  `description` is copied, and completes "waiting for ...".  The waiter gives up
 * after limit_us, which may be TIME_NEVER. */
struct wait_handle waiting_begin(const char *description, int64_t limit_us);
/* Replaces the words and the limit of a wait that goes on.  An urgent one goes to waiting_warn().
 */
void waiting_update(struct wait_handle self, const char *description, int64_t limit_us,
                    bool is_urgent);
/* Ends the wait, and sets *self to none.  It leaves errno as it is. */
void waiting_end(struct wait_handle *self);
