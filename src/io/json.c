#include "io.h"

#include <inttypes.h>

void json_print_string(FILE *out, const char *string) {
    fputc('"', out);
    while (*string != '\0') {
        if (*string == '"' || *string == '\\') fputc('\\', out);
        string += print_character(out, string);
    }
    fputc('"', out);
}

static void begin_value(struct json *self, const char *key) {
    if (self->follows) fputc(',', self->out);
    self->follows = true;
    if (key == NULL) return;
    json_print_string(self->out, key);
    fputc(':', self->out);
}

void json_begin(struct json *self, const char *key, char bracket) {
    begin_value(self, key);
    print(self->out, "%c", bracket);
    self->follows = false;
}

void json_end(struct json *self, char bracket) {
    print(self->out, "%c", bracket);
    self->follows = true;
}

void json_put_text(struct json *self, const char *key, const char *string) {
    begin_value(self, key);
    if (string == NULL) fputs("null", self->out);
    else json_print_string(self->out, string);
}

void json_put_double(struct json *self, const char *key, double value) {
    char digits[32];
    snprintf(digits, sizeof digits, "%.6g", value);
    begin_value(self, key);
    print(self->out, "%s", digits);
}

void json_put_number(struct json *self, const char *key, int64_t value) {
    begin_value(self, key);
    print(self->out, "%" PRId64, value);
}

void json_put_seconds(struct json *self, const char *key, int64_t us) {
    const int64_t ms = us / US_PER_MS;
    struct text digits = text_local(32);
    text_add_decimal(&digits, ms < 0 ? -ms : ms, 1000);
    begin_value(self, key);
    print(self->out, "%s%s", ms < 0 ? "-" : "", digits.at);
}

void json_put_truth(struct json *self, const char *key, bool value) {
    begin_value(self, key);
    fputs(value ? "true" : "false", self->out);
}

void json_put_seed(struct json *self, const char *key, uint64_t seed) {
    begin_value(self, key);
    print(self->out, "\"%" PRIu64 "\"", seed);
}

void json_put_rules(struct json *self, const char *key, struct rule_set broken) {
    json_begin(self, key, '[');
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        if (rule_broken(broken, (enum rule)i)) json_put(self, NULL, rule_name((enum rule)i));
    }
    json_end(self, ']');
}

void json_put_unjudged(struct json *self, const char *key, const struct unjudged *unjudged) {
    json_begin(self, key, '[');
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        if (unjudged->why[i] == UNJUDGED_NOT) continue;
        json_begin(self, NULL, '{');
        json_put(self, "property", property_name((enum property)i));
        json_put(self, "why", unjudged_reason(unjudged->why[i]));
        json_end(self, '}');
    }
    json_end(self, ']');
}
