/* tui/view/until.h - a breakpoint: a condition at which the clock is to stop.
 *
 * Judged on the state of the ring, so it is the same in the present, in the past and in a
 * recording.  It stops at the moment it becomes true; being true already, it has
 * to become false first.
 */
#ifndef TUI_VIEW_UNTIL_H
#define TUI_VIEW_UNTIL_H

#include "scenario.h"

struct until {
    bool active;
    struct condition condition;
    struct condition_watch watch;
    int64_t looked_us;  /* when it was last looked at */
    int64_t already_us; /* it was true since then when it was set, and still is; or TIME_NEVER */
    int64_t true_us;    /* since then it is true: until_hit() */
};

/* Watch from this state on. */
void until_set(struct until *self, const struct condition *condition, const struct state *state,
               int64_t now_us);
/* Has it just become true?  It is then no longer active. */
bool until_hit(struct until *self, const struct state *state, int64_t now_us);

/* What is being watched for; that it has happened. */
void until_say(const struct until *self, struct text *out);
void until_say_hit(const struct until *self, struct text *out);

#endif
