/* logs/teller.h - the lines of an account in words: names, times and lengths in them. */
#ifndef LOGS_TELLER_H
#define LOGS_TELLER_H

#include "logs/inquiry.h"

enum { TELLER_LINE_BYTES = 480, TENTH_US = 100000 };

struct teller {
    const struct account *account;
    struct listener *to;
    int64_t day_us; /* of the last time that was told; another day is named */
    char buffer[TELLER_LINE_BYTES];
    struct text line;
};

void teller_init(struct teller *self, const struct account *account, struct listener *to);
#define SAY(self, ...) text_addf(&(self)->line, __VA_ARGS__)
void teller_end_line(struct teller *self);

const char *teller_name(const struct teller *self, uint8_t member);
void say_names(struct teller *self, struct node_set set);         /* "A, B and C" */
int64_t teller_local_us(const struct teller *self, int64_t t_us); /* in the logs' zone */
/* With no more digits than are known: "22:03:11.4", "22:03:11", "about 22:03:11", "some time
 * between …". */
void say_time(struct teller *self, struct span at);
void say_moment(struct teller *self, int64_t t_us); /* to the second */
/* As duration_range_say(), and "*" if clocks are assumed to agree. */
void say_length(struct teller *self, struct length length);
void say_duration(struct teller *self, int64_t us);
void say_place(struct teller *self, const struct entry *entry); /* "A.log:57" */

#endif
