/* Serializes results as JSON.  The same field tables drive writing and reading.  Users store these
 * files: before you change a key, see results_upgrade.h. */
#include "campaign/results_json.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/results.h"
#include "campaign/results_upgrade.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "runtime/io/print.h"
#include "runtime/io/file_type.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "runtime/threads/memory.h"

#define NUMBER_MAX (INT64_C(1) << 53) /* the largest integer that all JSON parsers read exactly */

enum { STRING_BYTES = 32768, EXIT_MAX = 255 };

/* ---- the fields ---- */

enum saved_type {
    SAVED_FLAG,
    SAVED_EXIT,
    SAVED_ENUM,     /* written as one of `names` */
    SAVED_COUNT,    /* non-negative 64-bit integer */
    SAVED_MEASURED, /* like SAVED_COUNT; SUMMARY_UNMEASURED is null */
    SAVED_SEED,     /* uint64_t, written as a string because it may exceed NUMBER_MAX */
    SAVED_NODES,    /* struct node_set, as letters */
    SAVED_STRING,
    SAVED_LINES, /* a string, as a list of its lines */
};

struct saved_field {
    const char *key; /* NULL ends a table */
    enum saved_type type;
    size_t offset;
    bool is_optional;         /* omitted if false, 0 or empty */
    const char *const *names; /* NULL-terminated */
};

#define X(symbol, name) name,
static const char *const cause_names[] = { RUN_CAUSES(X) NULL };
#undef X

static const char *const expectation_names[] = { "none", "xpass", "xfail", NULL };
static const char *const ending_names[] = { "complete", "time-up", "interrupted",
                                            "no-start", "error",   NULL };
static const char *const leadership_names[] = { "unknown", "never",  "stayed", "vacant",
                                                "moved",   "shared", NULL };

#define ALWAYS(owner, member) .offset = offsetof(struct owner, member)
#define IF_SET(owner, member) ALWAYS(owner, member), .is_optional = true

static const struct saved_field head_fields[] = {
    { "program", SAVED_STRING, ALWAYS(results, version) },
    { "command", SAVED_STRING, ALWAYS(results, command) },
    { "subject", SAVED_STRING, ALWAYS(results, subject) },
    { "scenarios_hash", SAVED_SEED, IF_SET(results, scenarios_hash) },
    { "shard", SAVED_COUNT, ALWAYS(results, shard.index) },
    { "shards", SAVED_COUNT, ALWAYS(results, shard.count) },
    { "ending", SAVED_ENUM, ALWAYS(results, ending), .names = ending_names },
    { "executed", SAVED_COUNT, ALWAYS(results, runs_executed) },
    { "remaining", SAVED_COUNT, IF_SET(results, runs_remaining) },
    { "missing", SAVED_STRING, IF_SET(results, missing_shards) },
    { "unread", SAVED_LINES, IF_SET(results, unread) },
    { "setup", SAVED_LINES, IF_SET(results, setup) },
    { "altered_settings", SAVED_LINES, IF_SET(results, altered_settings) },
    { "notes", SAVED_LINES, IF_SET(results, notes) },
    { "saved", SAVED_LINES, IF_SET(results, saved_dirs) },
    { "show", SAVED_STRING, IF_SET(results, show_command) },
    {},
};

static const struct saved_field entry_fields[] = {
    { "name", SAVED_STRING, ALWAYS(entry, name) },
    { "group", SAVED_STRING, ALWAYS(entry, group) },
    { "position", SAVED_COUNT, ALWAYS(entry, order.position) },
    { "part", SAVED_COUNT, IF_SET(entry, order.part) },
    { "repetition", SAVED_COUNT, IF_SET(entry, order.repeat) },
    { "seed", SAVED_SEED, ALWAYS(entry, seed) },
    { "exit", SAVED_EXIT, ALWAYS(entry, exit_code) },
    { "cause", SAVED_ENUM, ALWAYS(entry, cause), .names = cause_names },
    { "expectation", SAVED_ENUM, IF_SET(entry, expectation), .names = expectation_names },
    { "skipped", SAVED_FLAG, IF_SET(entry, is_skipped) },
    { "t_us", SAVED_COUNT, ALWAYS(entry, duration_us) },
    { "fault_us", SAVED_COUNT, IF_SET(entry, fault_duration_us) },
    { "repeat", SAVED_STRING, IF_SET(entry, repeat_command) },
    { "reason", SAVED_STRING, ALWAYS(entry, reason) },
    { "failure_kinds", SAVED_LINES, IF_SET(entry, failure_kinds) },
    { "expected_kinds", SAVED_LINES, IF_SET(entry, expected_kinds) },
    { "altered_settings", SAVED_LINES, IF_SET(entry, altered_settings) },
    {},
};

/* The fields written by write_summary(). */
static const struct saved_field summary_fields[] = {
    { "failover_us", SAVED_MEASURED, ALWAYS(summary, failover_us) },
    { "downtime_us", SAVED_MEASURED, ALWAYS(summary, downtime_us) },
    { "split_brain_us", SAVED_MEASURED, ALWAYS(summary, split_brain_us) },
    { "lost_writes", SAVED_MEASURED, ALWAYS(summary, lost_writes) },
    { "repeated_writes", SAVED_MEASURED, IF_SET(summary, repeated_writes) },
    { "repeated_jobs", SAVED_MEASURED, IF_SET(summary, jobs.repeated) },
    { "skipped_jobs", SAVED_MEASURED, IF_SET(summary, jobs.skipped) },
    { SUMMARY_APP_KEY, SAVED_COUNT, IF_SET(summary, app.downtime_us) },
    { "lost_jobs", SAVED_MEASURED, IF_SET(summary, app.lost_jobs) },
    { "duplicate_jobs", SAVED_COUNT, IF_SET(summary, app.duplicate_jobs) },
    { "app_downtime_goes_on", SAVED_FLAG, IF_SET(summary, app.is_ongoing) },
    { "app_downtime_is_lower_bound", SAVED_FLAG, IF_SET(summary, app.is_lower_bound) },
    { "app_downtime_is_upper_bound", SAVED_FLAG, IF_SET(summary, app.is_upper_bound) },
    { "downtime_goes_on", SAVED_FLAG, IF_SET(summary, is_ongoing[SUMMARY_DOWNTIME]) },
    { "downtime_is_lower_bound", SAVED_FLAG, IF_SET(summary, is_lower_bound) },
    { "downtime_is_upper_bound", SAVED_FLAG, IF_SET(summary, is_upper_bound) },
    { "split_brain_goes_on", SAVED_FLAG, IF_SET(summary, is_ongoing[SUMMARY_SPLIT_BRAIN]) },
    { "machine_busy", SAVED_FLAG, IF_SET(summary, machine_busy) },
    {},
};

/* Additional fields needed to display a loaded summary or entry. */
static const struct saved_field display_summary_fields[] = {
    { "leadership", SAVED_ENUM, ALWAYS(summary, leadership), .names = leadership_names },
    { "failover_due_us", SAVED_COUNT, IF_SET(summary, failover_pending_us) },
    { "many_leaders", SAVED_FLAG, IF_SET(summary, is_multi_primary) },
    { "counts_writes", SAVED_FLAG, IF_SET(summary, counts_writes) },
    { "stores_nothing", SAVED_FLAG, IF_SET(summary, stores_nothing) },
    { "acknowledged_writes", SAVED_COUNT, IF_SET(summary, acknowledged_writes) },
    { "claimed_us", SAVED_COUNT, IF_SET(summary, claim_overlap_us) },
    { "split_nodes", SAVED_NODES, IF_SET(summary, split_brain_nodes) },
    { "split_instantaneous", SAVED_FLAG, IF_SET(summary, is_split_instantaneous) },
    { "failover_busy", SAVED_FLAG, IF_SET(summary, is_busy[SUMMARY_FAILOVER]) },
    { "downtime_busy", SAVED_FLAG, IF_SET(summary, is_busy[SUMMARY_DOWNTIME]) },
    { "split_brain_busy", SAVED_FLAG, IF_SET(summary, is_busy[SUMMARY_SPLIT_BRAIN]) },
    { "has_jobs", SAVED_FLAG, IF_SET(summary, jobs.applies) },
    { "has_app", SAVED_FLAG, IF_SET(summary, app.is_measured) },
    { "has_app_jobs", SAVED_FLAG, IF_SET(summary, app.has_jobs) },
    { "app_downtime_busy", SAVED_FLAG, IF_SET(summary, app.is_busy) },
    { "cpu_wait_us", SAVED_COUNT, IF_SET(summary, cpu_wait_us) },
    {},
};

static const struct saved_field display_flags[] = {
    { "measured", SAVED_FLAG, IF_SET(entry, is_measured) },
    {},
};

static const struct saved_field display_fields[] = {
    { "label", SAVED_STRING, IF_SET(entry, label) },
    { "notes", SAVED_LINES, IF_SET(entry, notes) },
    { "details", SAVED_LINES, IF_SET(entry, details) },
    { "advice", SAVED_LINES, IF_SET(entry, advice) },
    { "log_excerpts", SAVED_LINES, IF_SET(entry, log_excerpts) },
    { "log_advice", SAVED_LINES, IF_SET(entry, log_advice) },
    { "setup", SAVED_LINES, IF_SET(entry, setup) },
    { "lines", SAVED_LINES, IF_SET(entry, incident) },
    {},
};

/* ---- writing ---- */

static bool is_set(enum saved_type type, const void *member) {
    if (type == SAVED_FLAG)
        return *(const bool *)member;
    if (type == SAVED_ENUM)
        return *(const unsigned *)member != 0;
    if (type == SAVED_SEED)
        return *(const uint64_t *)member != 0;
    if (type == SAVED_NODES)
        return !set_is_empty(*(const struct node_set *)member);

    return type == SAVED_COUNT ? *(const int64_t *)member != 0
                               : **(const char *const *)member != '\0';
}

static void write_lines(struct writer *out, const char *key, const char *lines) {
    struct text line = text_local(STRING_BYTES);

    writer_begin(out, key, '[');
    while (results_next_line(&lines, &line))
        writer_put(out, NULL, line.data);
    writer_end(out);
}

static void write_field(struct writer *out, const struct saved_field *field, const void *member) {
    switch (field->type) {
    case SAVED_FLAG:
        writer_put(out, field->key, *(const bool *)member);
        break;
    case SAVED_EXIT:
        writer_put(out, field->key, *(const int *)member);
        break;
    case SAVED_ENUM:
        writer_put(out, field->key, field->names[*(const unsigned *)member]);
        break;
    case SAVED_COUNT:
    case SAVED_MEASURED:
        writer_measured(out, field->key, *(const int64_t *)member);
        break;
    case SAVED_SEED:
        writer_put(out, field->key, short_format("%" PRIu64, *(const uint64_t *)member).data);
        break;
    case SAVED_NODES:
        writer_put(out, field->key, short_letters(*(const struct node_set *)member).data);
        break;
    case SAVED_STRING:
        writer_put(out, field->key, *(const char *const *)member);
        break;
    case SAVED_LINES:
        write_lines(out, field->key, *(const char *const *)member);
        break;
    }
}

static void write_fields(struct writer *out, const struct saved_field *field, const void *owner) {
    for (; field->key != NULL; field++) {
        const void *member = (const char *)owner + field->offset;
        if (!field->is_optional || is_set(field->type, member))
            write_field(out, field, member);
    }
}

/* Writes preformatted JSON values or members of any length. */
static void write_verbatim(struct writer *out, const char *key, const char *json) {
    if (json[0] == '\0')
        return;

    /* It may come from the results of an earlier release, which hid fewer secrets. */
    char *redacted = xstrdup(json);
    for (char *at = redacted; (at = strchr(at, '"')) != NULL;) {
        const size_t length = json_length(at);
        redact_in_place(at + 1, length - 2);
        at += length;
    }

    writer_literal(out, key, redacted);
    free(redacted);
}

/* Writes the "summary" object, followed by any extra members from summary->source. */
static void write_summary(struct writer *out, const struct summary *summary) {
    writer_begin(out, "summary", '{');
    for (enum summary_metric number = 0; number < SUMMARY_METRIC_COUNT; number++)
        writer_measured(out, summary_info[number].key, summary_value(summary, number));
    if (summary->counts_writes)
        writer_measured(out, "repeated_writes", summary->repeated_writes);
    if (summary->jobs.applies) {
        writer_measured(out, "repeated_jobs", summary->jobs.repeated);
        writer_measured(out, "skipped_jobs", summary->jobs.skipped);
    }

    if (summary->app.is_measured)
        writer_measured(out, SUMMARY_APP_KEY, summary->app.downtime_us);
    if (summary->app.has_jobs) {
        writer_measured(out, "lost_jobs", summary->app.lost_jobs);
        writer_measured(out, "duplicate_jobs", summary->app.duplicate_jobs);
    }
    if (summary->app.is_ongoing)
        writer_bool(out, "app_downtime_goes_on", true);
    if (summary->app.is_lower_bound)
        writer_bool(out, "app_downtime_is_lower_bound", true);
    if (summary->app.is_upper_bound)
        writer_bool(out, "app_downtime_is_upper_bound", true);
    if (summary->is_ongoing[SUMMARY_DOWNTIME])
        writer_bool(out, "downtime_goes_on", true);
    if (summary->is_lower_bound)
        writer_bool(out, "downtime_is_lower_bound", true);
    if (summary->is_upper_bound)
        writer_bool(out, "downtime_is_upper_bound", true);
    if (summary->is_ongoing[SUMMARY_SPLIT_BRAIN])
        writer_bool(out, "split_brain_goes_on", true);

    if (summary->has_load_data)
        writer_bool(out, "machine_busy", summary->machine_busy);
    else
        writer_literal(out, "machine_busy", "null");
    writer_end(out);

    if (summary->source != NULL && summary->source->write_json != NULL)
        summary->source->write_json(out, summary);
}

static void write_store(struct writer *out, const struct summary *store) {
    writer_begin(out, "store", '{');
    write_summary(out, store);
    writer_begin(out, "display", '{');
    write_fields(out, display_summary_fields, store);
    writer_end(out);
    writer_end(out);
}

static void write_entry(struct writer *out, const struct results_kind *kind,
                        const struct entry *entry) {
    if (entry->loaded_json[0] != '\0') {
        write_verbatim(out, NULL, entry->loaded_json);
        return;
    }

    writer_begin(out, NULL, '{');
    write_fields(out, entry_fields, entry);
    write_summary(out, &entry->summary);
    if (entry->has_store_summary)
        write_store(out, &entry->store_summary);
    for (int i = 0; i < ENTRY_METRICS_MAX && kind->metric_keys[i] != NULL; i++)
        writer_measured(out, kind->metric_keys[i], entry->metrics[i]);
    write_verbatim(out, NULL, entry->extra_json);

    writer_begin(out, "display", '{');
    write_fields(out, display_flags, entry);
    write_fields(out, display_summary_fields, &entry->summary);
    write_fields(out, display_fields, entry);
    writer_end(out);
    writer_end(out);
}

static void write_totals(struct writer *out, const struct results *results) {
    writer_begin(out, "totals", '{');
    for (int i = 0; i < RESULTS_TOTALS_MAX && results->kind->totals[i].key != NULL; i++)
        writer_put(out, results->kind->totals[i].key, results->totals[i]);
    writer_end(out);
    if (!results->has_checked)
        return;

    writer_begin(out, "never_checked", '{');
    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        if (results->unchecked_reasons[property][0] != '\0')
            writer_put(out, property_info(property)->title, results->unchecked_reasons[property]);
    }
    writer_end(out);
}

static void write_counts(struct writer *out, const struct results *results) {
    size_t counts[EXPECTATION_XFAIL + 1] = {};
    for (size_t i = 0; i < results->count; i++)
        counts[results->entries[i]->expectation]++;

    const size_t xfailed = counts[EXPECTATION_XFAIL], xpassed = counts[EXPECTATION_XPASS];
    writer_put(out, "passed", results_count_exit(results, EXIT_PASS) - xfailed - xpassed);
    writer_put(out, "failed", results_count_exit(results, EXIT_VIOLATED));
    if (xfailed + xpassed > 0) {
        writer_put(out, "xfailed", xfailed);
        writer_put(out, "xpassed", xpassed);
    }
}

void results_json_write(const struct results *results, FILE *file) {
    struct writer out = { .out = file };

    writer_begin(&out, NULL, '{');
    writer_put(&out, RESULTS_KEY, results->kind->name);
    writer_put(&out, RESULTS_FORMAT_KEY, RESULTS_FORMAT);
    write_fields(&out, head_fields, results);
    writer_put(&out, "complete", results_are_complete(results));
    writer_put(&out, "verdict", verdict_label(results->exit_code));
    writer_put(&out, "exit", results->exit_code);
    writer_put(&out, "conclusion", results->reason);
    write_counts(&out, results);
    write_totals(&out, results);
    write_verbatim(&out, "inputs", results->inputs_json);

    writer_begin(&out, "runs", '[');
    for (size_t i = 0; i < results->count; i++)
        write_entry(&out, results->kind, results->entries[i]);
    writer_end(&out);
    writer_end(&out);
}

/* Appends what `write` produces to *member, a string of the results. */
static void append_json(struct results *results, const char **member,
                        void (*write)(const void *context, struct writer *out),
                        const void *context) {
    struct memory_stream stream;
    struct writer out = { .out = memory_stream_open(&stream), .depth = 1 };

    write_verbatim(&out, NULL, *member);
    write(context, &out);

    char *json = memory_stream_close(&stream);
    *member = results_copy_string(results, json);
    free(json);
}

void results_json_set_inputs(struct results *results,
                             void (*write)(const void *context, struct writer *out),
                             const void *context) {
    append_json(results, &results->inputs_json, write, context);
}

void results_json_add_members(struct results *results, struct entry *entry,
                              void (*write)(const void *context, struct writer *out),
                              const void *context) {
    append_json(results, &entry->extra_json, write, context);
}

/* ---- reading ---- */

struct results_reader {
    struct results *results;
    const char *invalid_key;
};

static void check_key(struct results_reader *self, const char *key, bool is_valid) {
    if (!is_valid && self->invalid_key == NULL)
        self->invalid_key = key;
}

/* A member that may be null must still be there: otherwise a renamed one would read as null. */
static void require_key(struct results_reader *self, const char *object, const char *key) {
    check_key(self, key, json_type_of(object) == JSON_OBJECT && json_find(object, key) != NULL);
}

static bool string_equals(const char *value, const char *expected) {
    return json_type_of(value) == JSON_STRING && json_string_equals(value, expected);
}

/* Reads an untrusted string, making its control characters visible. */
static bool read_string(const char *value, struct text *out) {
    if (json_type_of(value) != JSON_STRING)
        return false;

    struct text raw = text_local(STRING_BYTES);
    json_decode_string(value, &raw);
    text_appendf(out, "%s", raw.data);
    return true;
}

static bool read_lines(const char *list, struct text *out) {
    bool is_read = json_type_of(list) == JSON_ARRAY;
    for (struct json_member line; is_read && json_next(&list, &line); text_append_char(out, '\n'))
        is_read = read_string(line.value, out);

    return is_read;
}

static bool read_text_field(struct results *results, enum saved_type type, const char *value,
                            void *member) {
    struct text string = text_local(STRING_BYTES);
    if (!(type == SAVED_LINES ? read_lines(value, &string) : read_string(value, &string)))
        return false;

    if (type == SAVED_SEED)
        return text_parse_uint(string.data, string.length, member);
    if (type != SAVED_NODES) {
        *(const char **)member = results_copy_string(results, string.data);
        return true;
    }

    struct node_set *nodes = member;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (strstr(string.data, node_name(node)) != NULL)
            *nodes = set_with(*nodes, node);
    }
    return true;
}

static bool read_enum(const char *value, const char *const names[], unsigned *out) {
    for (*out = 0; names[*out] != NULL; ++*out) {
        if (string_equals(value, names[*out]))
            return true;
    }

    return false;
}

static bool read_measured(const char *value, int64_t max, int64_t *out) {
    *out = SUMMARY_UNMEASURED;
    return json_type_of(value) == JSON_NULL || json_parse_integer(value, 0, max, out);
}

static bool read_field(struct results *results, const struct saved_field *field, const char *value,
                       void *member) {
    int64_t exit = -1;

    switch (field->type) {
    case SAVED_FLAG:
        *(bool *)member = value[0] == 't';
        return json_type_of(value) == JSON_BOOL;
    case SAVED_EXIT:
        (void)json_parse_integer(value, 0, EXIT_MAX, &exit);
        *(int *)member = (int)exit;
        return (exit >= EXIT_PASS && exit <= EXIT_ENVIRONMENT) || exit > EXIT_SIGNAL_BASE;
    case SAVED_ENUM:
        return read_enum(value, field->names, member);
    case SAVED_COUNT:
        return json_parse_integer(value, 0, NUMBER_MAX, member);
    case SAVED_MEASURED:
        return read_measured(value, NUMBER_MAX, member);
    default:
        return read_text_field(results, field->type, value, member);
    }
}

static void read_fields(struct results_reader *self, const char *object,
                        const struct saved_field *field, void *owner) {
    for (; field->key != NULL; field++) {
        const char *value = json_member_or_null(object, field->key);
        if (!field->is_optional)
            require_key(self, object, field->key);
        if (!field->is_optional || field->type == SAVED_MEASURED ||
            json_type_of(value) != JSON_NULL)
            check_key(self, field->key,
                      read_field(self->results, field, value, (char *)owner + field->offset));
    }
}

static const char *copy_object(struct results *results, const char *object) {
    char *json = xstrndup(object, json_length(object));
    const char *copy = results_copy_string(results, json);
    free(json);
    return copy;
}

/* `object` is the JSON object of an entry, or its "store" member. */
static void read_summary(struct results_reader *self, const char *object, struct summary *out) {
    const char *summary = json_member_or_null(object, "summary");
    read_fields(self, json_member_or_null(object, "display"), display_summary_fields, out);
    read_fields(self, summary, summary_fields, out);
    out->has_load_data = json_type_of(json_member_or_null(summary, "machine_busy")) == JSON_BOOL;
}

static void read_entry(struct results_reader *self, const char *object) {
    struct results *results = self->results;
    struct entry *entry = results_add(results, "", "");

    read_fields(self, object, entry_fields, entry);
    check_key(self, "expectation",
              entry->expectation == EXPECTATION_NONE ||
                  (entry->exit_code == EXIT_PASS && !entry->is_skipped));
    read_fields(self, json_member_or_null(object, "display"), display_flags, entry);
    read_fields(self, json_member_or_null(object, "display"), display_fields, entry);
    read_summary(self, object, &entry->summary);
    entry->has_store_summary = json_type_of(json_member_or_null(object, "store")) == JSON_OBJECT;
    if (entry->has_store_summary)
        read_summary(self, json_member_or_null(object, "store"), &entry->store_summary);

    for (int i = 0; i < ENTRY_METRICS_MAX && results->kind->metric_keys[i] != NULL; i++) {
        const char *key = results->kind->metric_keys[i];
        require_key(self, object, key);
        check_key(self, key,
                  read_measured(json_member_or_null(object, key), INT64_MAX, &entry->metrics[i]));
    }

    entry->loaded_json = copy_object(results, object);
}

static void read_totals(struct results_reader *self, const char *object) {
    struct results *results = self->results;
    const char *totals = json_member_or_null(object, "totals");
    const char *unchecked = json_member_or_null(object, "never_checked");

    for (int i = 0; i < RESULTS_TOTALS_MAX && results->kind->totals[i].key != NULL; i++) {
        const char *key = results->kind->totals[i].key;
        check_key(self, key,
                  json_parse_integer(json_member_or_null(totals, key), 0, INT64_MAX,
                                     &results->totals[i]));
    }

    results->has_checked = json_type_of(unchecked) == JSON_OBJECT;
    for (enum property i = 0; i < property_count_in_use(); i++)
        (void)read_text_field(results, SAVED_STRING,
                              json_member_or_null(unchecked, property_info(i)->title),
                              &results->unchecked_reasons[i]);
}

static enum err read_results(const char *object, const struct results_kind *const kinds[],
                             struct results *out, struct err_info *info) {
    while (*kinds != NULL &&
           !string_equals(json_member_or_null(object, RESULTS_KEY), (*kinds)->name))
        kinds++;
    results_init(out, *kinds);
    if (*kinds == NULL)
        return err_describe(info, ERR_USAGE, "the results are from an unknown command");

    struct results_reader self = { .results = out };
    read_fields(&self, object, head_fields, out);
    check_key(&self, "shard", out->shard.index >= 1 && out->shard.index <= out->shard.count);
    read_totals(&self, object);
    if (json_type_of(json_member_or_null(object, "inputs")) == JSON_OBJECT)
        out->inputs_json = copy_object(out, json_member_or_null(object, "inputs"));

    const char *runs = json_member_or_null(object, "runs");
    check_key(&self, "runs", json_type_of(runs) == JSON_ARRAY);
    for (struct json_member run; self.invalid_key == NULL && json_next(&runs, &run);)
        read_entry(&self, run.value);

    if (self.invalid_key != NULL)
        return err_describe(info, ERR_USAGE,
                            "`%s` is missing, or is not in the format that %s writes",
                            self.invalid_key, program_version);
    return ERR_NONE;
}

enum err results_json_read(const char *object, const struct results_kind *const kinds[],
                           struct results *out, struct err_info *info) {
    char *upgraded = NULL;
    results_init(out, NULL);
    enum err err = results_upgrade(object, &upgraded, info);
    if (err == ERR_NONE)
        err = read_results(upgraded, kinds, out, info);

    free(upgraded);
    return err;
}
