#include "logs/teller.h"

#include <string.h>

void teller_init(struct teller *self, const struct account *account, struct listener *to) {
    *self = (struct teller){ .account = account, .to = to, .day_us = account->logs.from_us };
    self->line = text_in(self->buffer, sizeof self->buffer);
}

void teller_end_line(struct teller *self) {
    self->to->hear(self->to, self->buffer);
    self->line = text_in(self->buffer, sizeof self->buffer);
}

const char *teller_name(const struct teller *self, uint8_t member) {
    return self->account->member[member].name;
}

void say_names(struct teller *self, struct node_set set) {
    const int count = set_count(set);
    for (int i = 0; i < count; i++) {
        SAY(self, "%s%s",
            i == 0           ? ""
            : i + 1 == count ? " and "
                             : ", ",
            teller_name(self, set_first(set)));
        set = set_without(set, set_first(set));
    }
}

int64_t teller_local_us(const struct teller *self, int64_t t_us) {
    return t_us + (self->account->zoned ? self->account->zone_s * US_PER_S : 0);
}

static void say_instant(struct teller *self, int64_t utc_us, int digits) {
    const int64_t t_us = teller_local_us(self, utc_us),
                  day_us = teller_local_us(self, self->day_us);
    if (t_us - calendar_time_of_day(t_us) != day_us - calendar_time_of_day(day_us)) {
        const bool year = calendar_date(t_us).year != calendar_date(day_us).year;
        calendar_add_date(&self->line, t_us, year && self->account->dated);
        SAY(self, " ");
    }
    calendar_add_time(&self->line, t_us, digits);
    self->day_us = utc_us;
}

void say_time(struct teller *self, struct span at) {
    enum { ABOUT_US = 20000000 }; /* the middle of more than that is no time to name */
    const int64_t wide_us = at.to_us - at.from_us;
    if (wide_us > ABOUT_US) {
        SAY(self, "some time between ");
        say_instant(self, at.from_us, 0);
        SAY(self, " and ");
        say_instant(self, at.to_us, 0);
        return;
    }
    if (wide_us > US_PER_S) SAY(self, "about ");
    say_instant(self, wide_us <= US_PER_MS ? at.from_us : span_middle(at), wide_us <= 2 * TENTH_US);
}

void say_moment(struct teller *self, int64_t t_us) {
    say_time(self, (struct span){ t_us - US_PER_S / 4, t_us + US_PER_S / 4 });
}

void say_length(struct teller *self, struct length length) {
    duration_range_say((struct duration_range){ length.least_us, length.most_us, length.assumed },
                       &self->line);
    if (length.assumed) SAY(self, "*");
}

void say_duration(struct teller *self, int64_t us) {
    say_length(self, (struct length){ us, us, false });
}

void say_place(struct teller *self, const struct entry *entry) {
    const char *slash = strrchr(entry->log->path, '/');
    const bool enough = slash != NULL && text_starts(slash + 1, entry->log->stem);
    SAY(self, "%s:%lu", enough ? slash + 1 : entry->log->path, (unsigned long)entry->fact->line_no);
}
