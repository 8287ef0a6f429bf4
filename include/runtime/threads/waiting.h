/* Nothing waits in silence: a line on stderr tells of a wait that lasts.
 *
 * Whatever may take long brackets that with waiting_begin() and waiting_end().  A thread of this
 * module prints the line, so the waiter is free to block.  Any thread may call these functions.
 * Times are real time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/base/time.h"

#define WAITING_NOTICE_US (10 * US_PER_S) /* without progress, until a line tells of it */
enum { WAITING_BYTES = 600 };

/* A wait that has begun.  Zero is none, and every function here accepts that. */
struct wait_handle {
    int slot;
};

/* From now on a wait is told once it has lasted after_us; TIME_NEVER: none is.  Only the main
 * thread may call this and the next two. */
void waiting_start_telling(int64_t after_us);
/* Ends the lines and their thread.  Call it before curses takes the screen, and before exit. */
void waiting_stop_telling(void);
/* For a process whose parent shows its progress: from now on nothing is printed, and `take` gets
 * the words of each wait that begins or changes, and "" when one ends. */
void waiting_hand_over(void (*take)(const char *what, bool is_urgent));
/* Returns after how long a wait is told, or TIME_NEVER. */
int64_t waiting_notice_us(void);
/* Adds "still waiting after 20 s (at most 60 s) for WHAT".  limit_us may be TIME_NEVER. */
void waiting_describe(const char *what, int64_t waited_us, int64_t limit_us, struct text *out);

/* Begins a wait.  `what` is copied, and completes "waiting for ...".  The waiter gives up after
 * limit_us, which may be TIME_NEVER. */
struct wait_handle waiting_begin(const char *what, int64_t limit_us);
/* Begins a part of a command's work, such as a row of a table, that prints nothing until it ends.
 * The lines of other waits name it.  On a terminal they replace each other, and go with it. */
struct wait_handle waiting_begin_part(const char *what);

/* Replaces the words and the limit of a wait that goes on.  An urgent one is told at once. */
void waiting_update(struct wait_handle self, const char *what, int64_t limit_us, bool is_urgent);
/* There was progress, so the time of the wait counts from now. */
void waiting_progress(struct wait_handle self);
/* Ends the wait, and sets *self to none.  It leaves errno as it is. */
void waiting_end(struct wait_handle *self);
