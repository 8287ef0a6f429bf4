/* tui/time.h - the cluster's clock and the playhead, as far as they are not keys. */
#ifndef TUI_TIME_H
#define TUI_TIME_H

#include "tui/dashboard.h"

enum { SPEED_MIN_PERMILLE = 10, SPEED_MAX_PERMILLE = 10000 };

/* Of the cluster's clock, or in the past of playing it; 0: it follows the story (tui/view/pace.h).
 * False: there is no such speed. */
bool set_speed(struct dashboard *d, uint32_t permille);
/* Of what the screen shows, 10..10,000. */
uint32_t speed_now(const struct dashboard *d);
/* The same for a title: "slow 0.1×", "1×", "fast 2×". */
void add_speed_words(const struct dashboard *d, struct text *out);
/* The engine is another, or has not been told yet. */
void tell_pace(struct dashboard *d);
/* Something has happened, or time has passed: tell the engine if it is to go on otherwise. */
void keep_pace(struct dashboard *d);
void set_paused(struct dashboard *d, bool paused);
/* Look at the ring as it was then. */
void go_to(struct dashboard *d, int64_t t_us);
/* Says so, if the playhead does not stand at t_us because that is forgotten. */
void say_forgotten(struct dashboard *d, int64_t t_us);

#endif
