/* Implements --dates and --zone. */
#include "logs/read/time_options.h"

#include <string.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

/* ---- parsing ---- */

/* Parses the list NAME=VALUE,... with `parse`.  A value alone gets the name "". */
static bool add_values(named_values *values, const char *list, struct pool *names,
                       bool (*parse)(struct slice name, struct slice value, int32_t *out)) {
    for (const char *end = list;; list = end + 1) {
        end = strchrnul(list, ',');
        const char *equals = memchr(list, '=', (size_t)(end - list));
        const struct slice name = slice_between(list, equals != NULL ? equals : list);
        struct named_value entry = { .name = pool_intern(names, name) };
        if (!parse(name, slice_between(equals != NULL ? equals + 1 : list, end), &entry.value))
            return false;

        list_add(values, entry);
        if (*end == '\0')
            return true;
    }
}

static bool parse_date(struct slice name, struct slice value, int32_t *out) {
    if (name.length == 0) {
        const bool is_day_first = slice_equals_string(value, "day-first");
        *out = is_day_first ? DATE_ORDER_DAY_FIRST : DATE_ORDER_MONTH_FIRST;
        return is_day_first || slice_equals_string(value, "month-first");
    }

    uint64_t month = 0;
    const bool is_valid =
        text_parse_uint(value.data, value.length, &month) && month >= 1 && month <= 12;
    *out = (int32_t)month;
    return is_valid;
}

static bool parse_zone(struct slice, struct slice value, int32_t *out) {
    struct timestamp timestamp = {};
    const char *end = timestamp_parse_zone(value.data, &timestamp);
    *out = timestamp.utc_offset_s;
    return timestamp.has_zone && end == value.data + value.length;
}

bool time_options_add_dates(struct time_options *self, const char *list, struct pool *names) {
    return add_values(&self->dates, list, names, parse_date);
}

bool time_options_add_zones(struct time_options *self, const char *list, struct pool *names) {
    return add_values(&self->zones, list, names, parse_zone);
}

/* ---- applying ---- */

static const struct named_value *find(const named_values *values, struct slice name) {
    LIST_EACH (const struct named_value, entry, values) {
        if (slice_equals_string(name, entry->name))
            return entry;
    }

    return NULL;
}

static void set_zone(struct timestamp *timestamp, const struct named_value *zone) {
    if (zone == NULL || timestamp->has_zone)
        return;
    timestamp->has_zone = true;
    timestamp->utc_offset_s = zone->value;
}

static void set_order(struct timestamp *timestamp, const struct named_value *order) {
    if (!timestamp->is_order_ambiguous || order == NULL)
        return;

    const int day = timestamp->day;
    timestamp->is_order_ambiguous = false;
    if (order->value == DATE_ORDER_DAY_FIRST && day <= 12) {
        timestamp->day = timestamp->month;
        timestamp->month = day;
    }
}

void time_options_apply(const struct time_options *self, struct timestamp *timestamps, int count) {
    bool has_zone = false;
    for (struct timestamp *timestamp = timestamps; timestamp < timestamps + count; timestamp++) {
        const struct named_value *month = find(&self->dates, timestamp->month_name);
        if (month != NULL && timestamp->month_name.length > 0)
            timestamp->month = month->value;
        if (timestamp->zone_name != NULL)
            set_zone(timestamp, find(&self->zones, slice_of(timestamp->zone_name)));
        set_order(timestamp, find(&self->dates, (struct slice){}));
        has_zone |= timestamp->has_zone;
    }

    /* The zones of a line's other timestamps follow from that of one. */
    if (count > 0 && !has_zone)
        set_zone(timestamps, find(&self->zones, (struct slice){}));
}
