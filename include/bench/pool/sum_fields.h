/* Reads the members of a sum: the line of JSON that a shard prints, and --merge takes.  Its syntax
 * must have been checked. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"

#define SUM_OF_ANOTHER_SWEEP "this is the sum of another sweep: seeds or options differ"
#define SUM_COUNT_MAX (INT64_C(1) << 53) /* what every reader of JSON keeps exactly */

/* Takes an object whose syntax is checked. */
typedef enum err sum_taker(void *context, const char *object, struct err_info *info);

/* Passes the sum on each line of stdin to `take`.  Lines of progress are skipped, since the log of
 * a container has stderr, too.  `command` is "sweep" or "survey".  Returns ERR_USAGE, with the line
 * and column in *info, if one is not valid or there is none; or another error of `take` or of
 * reading. */
enum err sum_read_lines(const char *command, sum_taker *take, void *context, struct err_info *info);

/* The first problem is kept in *info, whose text is empty until then.  Reading goes on with empty
 * values. */
#define sum_refuse(info, ...)                                                                      \
    ((info)->text[0] == '\0' ? err_info_describe(info, __VA_ARGS__) : (void)0)

/* Returns the value of `key` in a JSON object.  If it is missing, that is noted in *info and the
 * result is a JSON null. */
const char *sum_member(const char *object, const char *key, struct err_info *info);

/* Returns the JSON list under `key`.  If there is none, that is noted in *info and the result is
 * an empty list. */
const char *sum_read_list(const char *object, const char *key, struct err_info *info);

/* Returns a JSON value as a count.  If it is not one, that is noted in *info under the name
 * `key`. */
uint64_t sum_count_in(const char *value, const char *key, struct err_info *info);

/* Likewise, for the value under `key`. */
uint64_t sum_read_count(const char *object, const char *key, struct err_info *info);

/* Copies the string under `key` to `out`, which has `bytes` of space; null gives "".  Another
 * type, or a string that is too long, is noted in *info. */
void sum_read_text(const char *object, const char *key, char *out, size_t bytes,
                   struct err_info *info);

/* Returns the seed under `key`.  Seeds are written as strings, because not every reader of JSON
 * keeps 64 bits of a number. */
uint64_t sum_read_seed(const char *object, const char *key, struct err_info *info);

/* Returns the truth value under `key`.  Another type is noted in *info. */
bool sum_read_bool(const char *object, const char *key, struct err_info *info);

/* Adds a shard to a list such as "2/8 5/8".  If space runs out, it adds "..." and returns false. */
bool sum_name_missing(uint64_t shard, uint64_t shards, struct text *out);
