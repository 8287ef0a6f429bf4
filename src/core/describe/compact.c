/* Compact formatting of times, terms and node names. */
#include "core/describe/compact.h"

#include <inttypes.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/state.h"
#include "core/trace/term.h"

struct short_text compact_duration(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS, seconds = ms / 1000, hours = seconds / 3600;
    /* From 100 ms, round down to steps of 10 ms. */
    if (seconds == 0)
        return short_format("%d ms", (int)(ms < 100 ? ms : ms - ms % 10));
    if (seconds < 10)
        return short_format("%d.%d s", (int)seconds, (int)(ms % 1000 / 100));
    if (seconds < 100)
        return short_format("%d s", (int)seconds);
    if (seconds / 60 < 100)
        return short_format("%d min", (int)(seconds / 60));
    if (hours < 100)
        return short_format("%d h", (int)hours);

    return short_format("%d d", (int)time_min(hours / 24, 999));
}

/* Formats hours, minutes and seconds: "1:02:03". */
static struct short_text compact_hours(int64_t us) {
    const int64_t seconds = us / US_PER_S;
    return short_format("%" PRId64 ":%02d:%02d", seconds / 3600, (int)(seconds / 60 % 60),
                        (int)(seconds % 60));
}

struct short_text compact_clock(int64_t us) {
    const int64_t seconds = time_max(us, 0) / US_PER_S;
    const int tenths = (int)(time_max(us, 0) % US_PER_S / (US_PER_S / 10));
    if (seconds >= 3600)
        return short_format("%s.%d", compact_hours(us).data, tenths);
    if (seconds >= 60)
        return short_format("%d:%02d.%d", (int)(seconds / 60), (int)(seconds % 60), tenths);

    return short_format("%d.%d s", (int)seconds, tenths);
}

struct short_text compact_term(uint32_t term) {
    if (term_is_named(term) || term < 100000)
        return short_term(term);
    if (term < 10000000)
        return short_format("%uk", term / 1000);
    return short_format("%uM", term / 1000000);
}

struct short_text compact_ago(int64_t us) {
    if (us < US_PER_MS / 10)
        return short_format("just now");
    return short_format("%s ago", short_time(us).data);
}

struct short_text compact_timestamp(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS;
    return short_format("%" PRId64 ".%03d s", ms / 1000, (int)(ms % 1000));
}

struct short_text compact_bare_timestamp(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS;
    if (ms >= 10000000)
        return compact_hours(us);
    return short_format("%d.%03d", (int)(ms / 1000), (int)(ms % 1000));
}

struct short_text compact_votes(const struct state *state, struct node_set set) {
    return short_format("%u of %u", state_count_votes(state, set), set_count(state_voters(state)));
}

struct short_text compact_node_names(struct node_set set) {
    return set_count(set) > 5 ? short_format("%u nodes", set_count(set)) : short_names(set);
}
