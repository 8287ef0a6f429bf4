/* Rounds ranges of durations, and puts them into words. */
#include "base/duration_range.h"

#include "base/text.h"
#include "base/time.h"

#define TENTH_US (US_PER_S / 10)

int64_t duration_grain_us(int64_t us) {
    if (us < TENTH_US)
        return US_PER_MS;
    if (us < 100 * US_PER_S)
        return TENTH_US;
    return us < 3600 * US_PER_S ? US_PER_S : 60 * US_PER_S;
}

/* Writes a duration that is a multiple of grain_us: "40 ms", "5.4 s", "3 min 38 s".  Without
 * `unit`, the first two forms leave out their unit, as the lower end of "5.4 to 7.3 s" does. */
static void add_amount(struct text *out, int64_t us, int64_t grain_us, bool unit) {
    const long seconds = (long)(us / US_PER_S);
    if (grain_us == US_PER_MS)
        text_addf(out, "%ld%s", (long)(us / US_PER_MS), unit ? " ms" : "");
    else if (grain_us == TENTH_US)
        text_addf(out, "%ld.%ld%s", seconds, (long)(us / TENTH_US % 10), unit ? " s" : "");
    else if (seconds < 100)
        text_addf(out, "%ld s", seconds);
    else if (seconds < 3600)
        text_addf(out, "%ld min %ld s", seconds / 60, seconds % 60);
    else
        text_addf(out, "%ld h %ld min", seconds / 3600, seconds / 60 % 60);
}

void duration_range_describe(struct duration_range range, struct text *out) {
    /* An unknown end is TIME_NEVER, or close to it after arithmetic. */
    const bool open = range.most_us > TIME_NEVER / 4;
    const int64_t grain_us = duration_grain_us(open ? range.least_us : range.most_us);
    int64_t least_us = range.least_us / grain_us * grain_us;
    if (open) {
        text_add(out, least_us > 0 ? "at least " : "an unknown time");
        if (least_us > 0)
            add_amount(out, least_us, grain_us, true);
        return;
    }

    int64_t most_us = (range.most_us + grain_us - 1) / grain_us * grain_us;
    /* Ends within half a grain become their middle, rounded to the nearest grain. */
    if (range.most_us - range.least_us <= grain_us / 2) {
        most_us = (range.least_us + range.most_us + grain_us) / 2 / grain_us * grain_us;
        least_us = most_us;
    }
    if (least_us > 0 && least_us < most_us)
        add_amount(out, least_us, grain_us, false);
    if (least_us < most_us)
        text_add(out, least_us > 0 ? " to " : "up to ");

    add_amount(out, most_us, grain_us, true);
}
