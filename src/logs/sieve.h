/* logs/sieve.h - which rules of all systems fit a line, found in one pass over it. */
#ifndef LOGS_SIEVE_H
#define LOGS_SIEVE_H

#include "logs/rules.h"

struct sieve;

/* The files are borrowed.  NULL: no memory. */
struct sieve *sieve_open(struct rule_file *const *files, size_t count);
void sieve_close(struct sieve *self);

enum { SIEVE_SLACK_BYTES = 8 };

/* Is told of a rule that counts.  False: no more are wanted. */
typedef bool sieve_hears(void *context, const struct log_rule *rule, const struct pattern_fit *fit);

/* Of each system the first rule that fits counts, and beside it all that only declare something;
 * `same` counts as often as it fits.  False: `hears` has said so.
 *   line  as for pattern_find(), and SIEVE_SLACK_BYTES behind its end can be read */
bool sieve_sift(struct sieve *self, struct piece line, sieve_hears *hears, void *context);

#endif
