/* Writes the values, objects and lists of JSON. */
#include "runtime/io/writer.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/rules.h"
#include "core/judge/unjudged.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "runtime/io/print.h"

/* Prints what comes before a JSON value: a comma if it is not the first, and its key if it has
 * one. */
static void begin_value(struct writer *self, const char *key) {
    if (self->needs_comma)
        fputc(',', self->out);
    self->needs_comma = true;
    if (key != NULL)
        print(self->out, "\"%s\":", key);
}

void writer_begin(struct writer *self, const char *key, char bracket) {
    REQUIRE(self->depth < (int)sizeof self->closing);

    begin_value(self, key);
    print(self->out, "%c", bracket);
    self->closing[self->depth++] = bracket == '{' ? '}' : ']';
    self->needs_comma = false;
}

void writer_end(struct writer *self) {
    REQUIRE(self->depth > 0);

    print(self->out, "%c", self->closing[--self->depth]);
    self->needs_comma = self->depth > 0;
    if (self->depth == 0)
        fputc('\n', self->out);
}

void writer_new_line(struct writer *self) {
    fputs(self->needs_comma ? ",\n" : "\n", self->out);
    self->needs_comma = false;
}

void writer_literal(struct writer *self, const char *key, const char *value) {
    begin_value(self, key);
    print(self->out, "%s", value);
}

void writer_string(struct writer *self, const char *key, const char *value) {
    begin_value(self, key);
    if (value == NULL)
        fputs("null", self->out);
    else
        print_quoted(self->out, value);
}

void writer_number(struct writer *self, const char *key, int64_t value) {
    writer_literal(self, key, short_format("%" PRId64, value).data);
}

void writer_double(struct writer *self, const char *key, double value) {
    writer_literal(self, key, short_format("%.6g", value).data);
}

void writer_bool(struct writer *self, const char *key, bool value) {
    writer_literal(self, key, value ? "true" : "false");
}

void writer_seed(struct writer *self, const char *key, uint64_t seed) {
    writer_string(self, key, short_format("%" PRIu64, seed).data);
}

void writer_measured(struct writer *self, const char *key, int64_t value) {
    if (value == SUMMARY_UNMEASURED)
        writer_literal(self, key, "null");
    else
        writer_put(self, key, value);
}

void writer_summary(struct writer *self, const char *key, const struct summary *summary) {
    writer_begin(self, key, '{');
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
        writer_measured(self, summary_info[number].key, summary_value(summary, number));
    if (summary->counts_writes)
        writer_measured(self, "repeated_writes", summary->repeated_writes);
    if (summary->jobs.applies) {
        writer_measured(self, "repeated_jobs", summary->jobs.repeated);
        writer_measured(self, "skipped_jobs", summary->jobs.skipped);
    }

    if (summary->app.is_measured)
        writer_measured(self, SUMMARY_APP_KEY, summary->app.downtime_us);
    if (summary->app.goes_on)
        writer_bool(self, "app_downtime_goes_on", true);
    if (summary->goes_on[SUMMARY_DOWNTIME])
        writer_bool(self, "downtime_goes_on", true);
    if (summary->goes_on[SUMMARY_SPLIT_BRAIN])
        writer_bool(self, "split_brain_goes_on", true);

    if (summary->knows_machine)
        writer_bool(self, "machine_busy", summary->machine_busy);
    else
        writer_literal(self, "machine_busy", "null");
    writer_end(self);

    if (summary->source != NULL && summary->source->write_json != NULL)
        summary->source->write_json(self, summary);
}

void writer_unjudged(struct writer *self, const char *key, const struct unjudged *unjudged) {
    writer_begin(self, key, '[');

    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        if (unjudged->why[property] == UNJUDGED_NOT)
            continue;
        writer_begin(self, NULL, '{');
        writer_put(self, "property", property_name(property));
        writer_put(self, "why", unjudged_words(unjudged, unjudged->why[property]));
        writer_end(self);
    }

    writer_end(self);
}
