/* Matches a line against the rules of all systems at once. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/error.h"
#include "logs/read/fact.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

struct matcher;

/* A matcher without rules.  Returns NULL if memory runs out. */
struct matcher *matcher_open(void);

/* NULL is allowed. */
void matcher_close(struct matcher *self);

/* Call before matching; afterwards no rules can be added.  Returns false if memory runs out. */
bool matcher_compile(struct matcher *self);

/* Frees the tables that matching needs, until matcher_compile() is called again.  The rules of all
 * facts stay valid. */
void matcher_free_tables(struct matcher *self);

/* Starts on the `text` of a parsed line. */
void matcher_begin(struct matcher *self, struct slice line);

/* The part of the line that the next rule matches, or NULL.  Per system only the first matching
 * rule counts, plus all that only declare something.  `same` counts as often as it matches. */
const struct slice *matcher_next(struct matcher *self);

/* Sets the rule and the fields of the fact for that match.  Returns false if memory runs
 * out.  Its names are interned in `pool`. */
bool matcher_fill_fact(const struct matcher *self, struct pool *pool, struct fact *out);

/* Has memory run out in matcher_next(), so that a match may have been missed? */
bool matcher_has_failed(const struct matcher *self);

/* The keys of all `= writer in` settings, for line_read().  The list grows as rules are added, and
 * lives as long as the matcher. */
const char *matcher_writer_keys(const struct matcher *self);

/* The rules that were added last, which live as long as the matcher.  There must be some. */
const struct rule_file *matcher_last_rules(const struct matcher *self);

/* Do some rules answer to this name? */
bool matcher_has_system(const struct matcher *self, const char *system);

/* Adds the rules of one system, replacing any with the same name.  The path and the text are
 * copied.  Errors as of rules_read(). */
enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           struct err_info *info);
