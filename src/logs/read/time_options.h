/* Completes timestamps with what the user has said about months, zones and the order of dates. */
#pragma once

#include "logs/read/list.h"
#include "logs/read/string_pool.h"
#include "logs/read/timestamp.h"

enum date_order { DATE_ORDER_DAY_FIRST, DATE_ORDER_MONTH_FIRST };

struct named_value {
    const char *name; /* interned */
    int32_t value;
};

typedef LIST(struct named_value) named_values;

/* Zeroed if there are none.  The owner frees the lists. */
struct time_options {
    named_values dates; /* months from 1; the name "" has an enum date_order */
    named_values zones; /* seconds east of UTC; the name "" is for timestamps without a zone */
};

/* These parse a list such as "loka=10,day-first" or "PST=-08:00,+01:00", and return false if it is
 * invalid. */
bool time_options_add_dates(struct time_options *self, const char *list, struct pool *names);
bool time_options_add_zones(struct time_options *self, const char *list, struct pool *names);

/* Fills in the timestamps of one line.  What the options do not settle stays unknown. */
void time_options_apply(const struct time_options *self, struct timestamp *timestamps, int count);
