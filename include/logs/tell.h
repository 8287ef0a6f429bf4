/* logs/tell.h - an account in words, for somebody who has been up all night.
 *
 * Times are those of the reference member's log.  What is inferred has "probably" or "about" before
 * it, and a length that is not known exactly is a range.
 */
#ifndef LOGS_TELL_H
#define LOGS_TELL_H

#include "logs/account.h"

enum { STORY_LINES_MAX = 10 };

/* Hears the lines one by one, without their line breaks; what is a stranger's is made visible. */
struct listener {
    void (*hear)(struct listener *self, const char *line);
};

/* The story, in STORY_LINES_MAX lines at most unless `all` reigns are wanted. */
void account_tell(const struct account *account, bool all, struct listener *to);
/* What these logs cannot tell and which further log would, and what was read. */
void account_tell_limits(const struct account *account, struct listener *to);

#endif
