/* logs/stamp.h - time stamps as programs write them, and the moment that those of a line tell. */
#ifndef LOGS_STAMP_H
#define LOGS_STAMP_H

#include "logs.h"

enum stamp_form {
    STAMP_PLAIN,
    STAMP_SYSLOG, /* one that syslog and journalctl write: a host's name may follow */
    STAMP_CLOCK,  /* a time of day alone */
};

struct stamp {
    enum stamp_form form;
    int year;         /* 0: it does not say */
    int month, day;   /* from 1; 0 with STAMP_CLOCK */
    int64_t day_us;   /* since midnight; of a count since 1970 all of it, on the first day */
    int32_t grain_us; /* what its last digit is worth, 1 to a million */
    bool zoned;
    int32_t zone_s; /* east of UTC */
};

/* Reads the stamp that begins exactly at `at`, in a text that ends with a NUL.  Returns what stands
 * behind it; NULL: there is none. */
const char *stamp_read(const char *at, struct stamp *out);
/* The same of seconds, milli-, micro- or nanoseconds since 1970, from 2001 on: "1709622489.25",
 * "1.70962248925e+09". */
const char *stamp_read_count(const char *at, struct stamp *out);

/* What the earlier lines of one writer tell about those that lack a year, a date or a zone.  It
 * begins as all 0 but for `written_us`. */
struct dating {
    int64_t written_us; /* when the file was last written to, or now */
    bool begun, has_days, dated, zoned;
    int32_t zone_s;
    int64_t last_us; /* of the line before */
    bool last_zoned;
    bool knows_bare; /* … the zone of the stamps that have none, beside others that have one */
    int32_t bare_zone_s;
    int64_t bare_lead; /* so many more lines are without a zone than with one */
};

enum { STAMPS_MAX = 4 };

/* When a line was written.  False: its stamps do not tell.
 *   stamps    1 to STAMPS_MAX, the outermost first
 *   moved_us  what has to be added to all earlier answers, now that a year or a zone is known */
bool dating_place(struct dating *self, const struct stamp *stamps, int count, struct span *out,
                  int64_t *moved_us);

/* The zone in which most of its stamps are written. */
static inline int32_t dating_zone_s(const struct dating *self) {
    return self->bare_lead > 0 ? self->bare_zone_s : self->zone_s;
}
/* The whole years, in microseconds, that bring a time nearest to another. */
int64_t dating_years_us(int64_t time_us, int64_t near_us);

#endif
