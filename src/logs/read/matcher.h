/* Matches a line against the rules of all systems at once. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"
#include "logs/read/fact.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

struct matcher;

/* Returns a matcher without rules. */
struct matcher *matcher_open(void);

/* NULL is allowed. */
void matcher_close(struct matcher *self);

/* Builds the matching tables.  Call before matching.  No rules can be added afterwards. */
void matcher_compile(struct matcher *self);

/* Frees the matching tables until the next matcher_compile().  The rules that facts point to stay
 * valid. */
void matcher_free_tables(struct matcher *self);

/* Starts matching `line`, the `text` of a parsed line. */
void matcher_begin(struct matcher *self, struct slice line);

/* Advances to the next matching rule and returns the part of the line that it matches, or NULL if
 * there are no more.  For each system, only the first matching rule counts, plus all rules that
 * only declare names.  A rule with the keyword `same` can match repeatedly. */
const struct slice *matcher_next(struct matcher *self);

/* Sets the rule and captured fields of `out` from the current match, interning names in `pool`. */
void matcher_fill_fact(const struct matcher *self, struct pool *pool, struct fact *out);

/* Returns the JSON keys from the `= writer in` settings of all rule files, for line_parse().  The
 * list grows as rules are added, and lives as long as the matcher. */
const char *matcher_writer_keys(const struct matcher *self);

/* Returns the most recently added rule file, which must exist.  It lives as long as the matcher. */
const struct rule_file *matcher_last_rule_file(const struct matcher *self);

/* Returns true if a rule file has the name or alias `system`. */
bool matcher_has_system(const struct matcher *self, const char *system);

/* Adds the rules of one system, replacing any with the same name.  Copies `path` and `text`.
 * Returns the errors of rules_parse(). */
enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           struct err_info *info);
