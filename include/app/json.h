/* app/json.h - results as JSON, written as they are told: nothing is kept, nothing can fail.
 *
 * Reading is base/json.h's.
 */
#ifndef APP_JSON_H
#define APP_JSON_H

#include <stdio.h>

#include "election/rules.h"
#include "trace/property.h"

struct json {
    FILE *out;
    bool follows; /* something stands before: a comma is due */
};

/* An object ('{') or a list ('[').
 *   key  NULL: it stands in a list, or is the whole; the same below */
void json_begin(struct json *self, const char *key, char bracket);
void json_end(struct json *self, char bracket);

/* A number, a truth value or a string (NULL: null). */
#define json_put(self, key, value)                                                                 \
    _Generic((value),                                                                              \
        char *: json_put_text,                                                                     \
        const char *: json_put_text,                                                               \
        double: json_put_double,                                                                   \
        bool: json_put_truth,                                                                      \
        default: json_put_number)(self, key, value)

void json_put_text(struct json *self, const char *key, const char *string);
void json_put_double(struct json *self, const char *key, double value);
void json_put_number(struct json *self, const char *key, int64_t value);
void json_put_truth(struct json *self, const char *key, bool value);
/* Microseconds as seconds, to the millisecond: 2.301; the rest is cut off. */
void json_put_seconds(struct json *self, const char *key, int64_t us);
/* A string: 64 bits are more than every reader keeps of a number. */
void json_put_seed(struct json *self, const char *key, uint64_t seed);
void json_put_rules(struct json *self, const char *key, struct rule_set broken);
/* [{"property":"S2","why":"no node tells a lease"}] */
void json_put_unjudged(struct json *self, const char *key, const struct unjudged *unjudged);

/* In quotes; what is no UTF-8 becomes U+FFFD. */
void json_print_string(FILE *out, const char *string);

#endif
