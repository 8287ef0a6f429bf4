/* Writes and reads the part of a survey that printing needs.  One table of fields serves both. */
#include "bench/survey/survey_shard.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/sum_fields.h"
#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_links.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/setup.h"

/* ---- the fields ---- */

enum shard_field_type { FIELD_FLAG, FIELD_NUMBER, FIELD_WORDS };

struct field {
    const char *key; /* NULL ends a table */
    size_t offset, bytes;
    enum shard_field_type type;
    int count;        /* above 0: a list of so many, each of `bytes` */
    int64_t min, max; /* of a number */
};

#define OF_SURVEY(member) offsetof(struct survey, member), sizeof((struct survey *)0)->member
#define OF_SETUP(member)                                                                           \
    offsetof(struct survey, header) + offsetof(struct trace_header, programs.own) +                \
        offsetof(struct system_setup, member),                                                     \
        sizeof((struct system_setup *)0)->member
#define OF_ROW(member) offsetof(struct survey_row, member), sizeof((struct survey_row *)0)->member

static const struct field survey_fields[] = {
    { "index", OF_SURVEY(shard), FIELD_NUMBER, .min = 1, .max = SURVEY_SHARDS_MAX },
    { "count", OF_SURVEY(shards), FIELD_NUMBER, .min = 1, .max = SURVEY_SHARDS_MAX },
    { "command", OF_SURVEY(command), .type = FIELD_WORDS },
    { "chosen", OF_SURVEY(is_chosen[0]), FIELD_FLAG, .count = SURVEY_FAULT_COUNT },
    { "program", OF_SURVEY(header.programs.command), .type = FIELD_WORDS },
    { "system", OF_SETUP(system), .type = FIELD_WORDS },
    { "timeouts", OF_SETUP(timeouts), .type = FIELD_WORDS },
    { "leaders", OF_SURVEY(header.programs.leaders), .type = FIELD_WORDS },
    { "works", OF_SETUP(works), .type = FIELD_WORDS },
    { "nodes", OF_SURVEY(header.elect.nodes), FIELD_NUMBER, .max = NODES_MAX },
    { "store_nodes", OF_SETUP(store_nodes), FIELD_NUMBER, .max = NODES_MAX },
    { "clients", OF_SETUP(has_clients), .type = FIELD_FLAG },
    { "outside_client", OF_SETUP(has_outside_client), .type = FIELD_FLAG },
    { "fault_us", OF_SURVEY(fault_us), FIELD_NUMBER, .max = SUM_COUNT_MAX },
    { "for_us", OF_SURVEY(times.for_us), FIELD_NUMBER, .max = SUM_COUNT_MAX },
    { "began_us", OF_SURVEY(day_us), FIELD_NUMBER, .max = SUM_COUNT_MAX },
    { "repeats", OF_SURVEY(repeats), FIELD_NUMBER, .max = SURVEY_REPEATS_MAX },
    { "strict", OF_SURVEY(strict), .type = FIELD_FLAG },
    { 0 },
};

static const struct field row_fields[] = {
    { "name", OF_ROW(name), .type = FIELD_WORDS },
    { "link", OF_ROW(link_index), FIELD_NUMBER, .max = SURVEY_LINKS_MAX },
    { "status", OF_ROW(status), FIELD_NUMBER, .max = SURVEY_MEASURED },
    { "runs", OF_ROW(line.runs), FIELD_NUMBER, .max = SURVEY_REPEATS_MAX },
    { "failed_runs", OF_ROW(line.failed_runs), FIELD_NUMBER, .max = SURVEY_REPEATS_MAX },
    { "took_us", OF_ROW(line.took_us), FIELD_NUMBER, .max = SUM_COUNT_MAX },
    { "exit", OF_ROW(line.exit), FIELD_NUMBER, .max = EXIT_ENVIRONMENT },
    { "median", OF_ROW(line.median[0]), FIELD_WORDS, .count = SURVEY_COLUMNS },
    { "worst", OF_ROW(line.worst[0]), FIELD_WORDS, .count = SURVEY_COLUMNS },
    { "values", OF_ROW(line.value[0]), FIELD_NUMBER, SUMMARY_NUMBERS, SUMMARY_UNMEASURED,
      SUM_COUNT_MAX },
    { "void", OF_ROW(line.is_void), .type = FIELD_FLAG },
    { "timeless", OF_ROW(line.is_split_timeless), .type = FIELD_FLAG },
    { "in_doubt", OF_ROW(line.is_in_doubt), .type = FIELD_FLAG },
    { "busy", OF_ROW(line.is_busy), .type = FIELD_FLAG },
    { "gave_up", OF_ROW(line.gave_up), .type = FIELD_FLAG },
    { "unread", OF_ROW(line.is_unread), .type = FIELD_FLAG },
    { "stale_reads", OF_ROW(line.has_stale_reads), .type = FIELD_FLAG },
    { "proves_little", OF_ROW(line.proves_little), .type = FIELD_FLAG },
    { "proof", OF_ROW(line.proof), .type = FIELD_WORDS },
    { "remark", OF_ROW(line.remark), .type = FIELD_WORDS },
    { "phases", OF_ROW(line.phase[0]), FIELD_WORDS, .count = SURVEY_TOLD_PHASES },
    { "numbers", OF_ROW(line.numbers), .type = FIELD_WORDS },
    { "reason", OF_ROW(line.reason), .type = FIELD_WORDS },
    { "measure", OF_ROW(line.measure), .type = FIELD_WORDS },
    { "again", OF_ROW(line.again), .type = FIELD_WORDS },
    { 0 },
};

/* ---- writing ---- */

static void put_value(struct writer *out, const char *key, const struct field *field,
                      const void *at) {
    if (field->type == FIELD_WORDS)
        writer_put(out, key, (const char *)at);
    else if (field->type == FIELD_FLAG)
        writer_put(out, key, *(const bool *)at);
    else if (field->bytes == sizeof(uint8_t))
        writer_put(out, key, *(const uint8_t *)at);
    else if (field->bytes == sizeof(int))
        writer_put(out, key, *(const int *)at);
    else
        writer_put(out, key, *(const int64_t *)at);
}

static void put_fields(struct writer *out, const struct field *field, const void *whole) {
    for (; field->key != NULL; field++) {
        const char *at = (const char *)whole + field->offset;
        if (field->count == 0) {
            put_value(out, field->key, field, at);
            continue;
        }

        writer_begin(out, field->key, '[');
        for (int i = 0; i < field->count; i++, at += field->bytes)
            put_value(out, NULL, field, at);
        writer_end(out);
    }
}

void survey_shard_put(struct writer *out, const struct survey *survey) {
    writer_begin(out, "shard", '{');
    writer_put(out, "subject", survey->header.subject->name);
    put_fields(out, survey_fields, survey);

    writer_begin(out, "rows", '[');
    for (const struct survey_row *row = survey->row; row < survey->row + survey->row_count; row++) {
        writer_begin(out, NULL, '{');
        writer_put(out, "fault", row->fault->name);
        put_fields(out, row_fields, row);
        writer_end(out);
    }

    writer_end(out);
    writer_end(out);
}

/* ---- reading one shard ---- */

static enum err refuse_member(const char *key, struct err_info *info) {
    return err_describe(info, ERR_USAGE, "`%s` is missing, or is not what a shard writes", key);
}

/* Returns the member of a value if that is an object, and the member has this type; else NULL. */
static const char *member_of(const char *value, const char *key, enum json_type type) {
    const char *found = json_type_of(value) == JSON_OBJECT ? json_find(value, key) : NULL;
    return found != NULL && json_type_of(found) == type ? found : NULL;
}

/* The words may be anybody's, so their control characters are made visible. */
static bool read_words(const char *value, char *out, size_t bytes) {
    struct text raw = text_local(SURVEY_WORDS_BYTES), visible = text_in(out, bytes);
    if (value == NULL || json_type_of(value) != JSON_STRING)
        return false;

    json_string(value, &raw);
    text_addf(&visible, "%s", raw.data);
    return true;
}

static bool read_value(const char *value, const struct field *field, void *at) {
    int64_t number;
    if (field->type == FIELD_WORDS)
        return read_words(value, at, field->bytes);
    if (field->type == FIELD_FLAG) {
        *(bool *)at = value[0] == 't';
        return json_type_of(value) == JSON_BOOL;
    }

    if (!json_integer(value, field->min, field->max, &number))
        return false;
    if (field->bytes == sizeof(uint8_t))
        *(uint8_t *)at = (uint8_t)number;
    else if (field->bytes == sizeof(int))
        *(int *)at = (int)number;
    else
        *(int64_t *)at = number;
    return true;
}

static bool read_list(const char *list, const struct field *field, char *at) {
    struct json_member item;
    bool is_read = json_type_of(list) == JSON_LIST;
    for (int i = 0; is_read && i < field->count; i++, at += field->bytes)
        is_read = json_next(&list, &item) && read_value(item.value, field, at);
    return is_read;
}

static enum err read_fields(const char *object, const struct field *field, void *whole,
                            struct err_info *info) {
    for (; field->key != NULL; field++) {
        const char *value = json_find(object, field->key);
        char *at = (char *)whole + field->offset;
        if (value == NULL ||
            !(field->count > 0 ? read_list(value, field, at) : read_value(value, field, at)))
            return refuse_member(field->key, info);
    }

    return ERR_NONE;
}

/* Returns the fault that a JSON string names, if it is one of this shard; else NULL. */
static const struct survey_fault *read_fault(const char *value, const struct survey *shard) {
    char name[NAME_BYTES];
    const struct survey_fault *fault =
        read_words(value, name, sizeof name) ? survey_fault_find(name, &shard->header) : NULL;
    return fault != NULL && survey_shard_of(shard, fault) == shard->shard ? fault : NULL;
}

/* Does the last row stand where the table has it?  That also bounds the number of rows. */
static bool is_in_order(const struct survey *shard) {
    const struct survey_row *row = &shard->row[shard->row_count - 1];
    if (shard->row_count == 1 || row->fault > row[-1].fault)
        return row->link_index == 0;
    return row->fault == row[-1].fault && row->fault->course == COURSE_EACH_LINK &&
           row->link_index == row[-1].link_index + 1;
}

/* Adds a row.  If it is measured, it takes the next of the `entries` of the list `faults`. */
static enum err read_row(const char *value, const char **entries, struct survey *shard,
                         struct err_info *info) {
    const struct survey_fault *fault = read_fault(member_of(value, "fault", JSON_STRING), shard);
    if (fault == NULL)
        return refuse_member("fault", info);

    struct survey_row *row = survey_add_row(shard, fault);
    const enum err err = read_fields(value, row_fields, row, info);
    if (err == ERR_NONE && !is_in_order(shard))
        return refuse_member("rows", info);
    if (err != ERR_NONE || row->status != SURVEY_MEASURED)
        return err;

    struct json_member entry;
    if (!json_next(entries, &entry) || json_length(entry.value) >= sizeof row->line.json)
        return refuse_member("faults", info);

    memcpy(row->line.json, entry.value, json_length(entry.value));
    return ERR_NONE;
}

static enum err read_left_out(const char *object, struct survey *shard, struct err_info *info) {
    struct json_member item;
    while (object != NULL && json_next(&object, &item)) {
        struct survey_left_out *left_out = &shard->left_out[shard->left_out_count++];
        left_out->fault = read_fault(item.name, shard);
        if (left_out->fault == NULL || shard->left_out_count == SURVEY_FAULT_COUNT ||
            !read_words(item.value, left_out->why, sizeof left_out->why))
            return refuse_member("left_out", info);
    }

    return ERR_NONE;
}

static enum err read_shard(const char *whole, struct survey *out, struct err_info *info) {
    const char *shard = member_of(whole, "shard", JSON_OBJECT);
    const char *entries = member_of(whole, "faults", JSON_LIST);
    char version[NAME_BYTES];
    if (shard == NULL || entries == NULL ||
        !read_words(json_find(whole, "version"), version, sizeof version))
        return err_describe(info, ERR_USAGE, "this is not the JSON of a `survey --shard`");
    if (!text_equal(version, program_version))
        return err_describe(info, ERR_USAGE, "this shard is of %s, and only that can merge it",
                            version);

    char subject[NAME_BYTES];
    const bool has_subject = read_words(json_find(shard, "subject"), subject, sizeof subject);
    out->header.subject = has_subject ? subject_by_name(subject) : NULL;
    if (out->header.subject == NULL)
        return refuse_member("subject", info);

    struct json_member row;
    const char *rows = member_of(shard, "rows", JSON_LIST);
    out->row_count = out->left_out_count = 0;
    enum err err =
        rows != NULL ? read_fields(shard, survey_fields, out, info) : refuse_member("rows", info);
    if (err == ERR_NONE && out->shard > out->shards)
        err = refuse_member("index", info);
    while (err == ERR_NONE && json_next(&rows, &row))
        err = read_row(row.value, &entries, out, info);

    return err == ERR_NONE ? read_left_out(member_of(whole, "left_out", JSON_OBJECT), out, info)
                           : err;
}

/* ---- merging ---- */

static enum err check_same(const struct survey *self, const struct survey *shard,
                           struct err_info *info) {
    const char *ours = system_setup(&self->header)->system,
               *theirs = system_setup(&shard->header)->system;
    if (!text_equal(self->command, shard->command) || self->shards != shard->shards ||
        self->header.subject != shard->header.subject ||
        memcmp(self->is_chosen, shard->is_chosen, sizeof self->is_chosen) != 0)
        return err_describe(info, ERR_USAGE,
                            "this is a shard of another survey: one of %d of `%.180s`, and the "
                            "first is one of %d of `%.180s`",
                            shard->shards, shard->command, self->shards, self->command);
    if (!text_equal(ours, theirs))
        return err_describe(info, ERR_USAGE, "this shard has measured %s, but the first one %s",
                            theirs, ours);
    return ERR_NONE;
}

/* Of a row that arrives twice, a failure counts before a pass, and more runs before fewer. */
static bool says_more(const struct survey_row *row, const struct survey_row *other) {
    if (row->line.failed_runs != other->line.failed_runs)
        return row->line.failed_runs > other->line.failed_runs;
    if (row->line.runs != other->line.runs)
        return row->line.runs > other->line.runs;
    return row->status > other->status || (other->line.is_busy && !row->line.is_busy);
}

static bool is_left_out(const struct survey *self, const struct survey_fault *fault) {
    for (int i = 0; i < self->left_out_count; i++) {
        if (self->left_out[i].fault == fault)
            return true;
    }

    return false;
}

static void add_shard(struct survey *self, const struct survey *shard) {
    for (const struct survey_row *row = shard->row; row < shard->row + shard->row_count; row++) {
        struct survey_row *known = survey_find_row(self, row->fault, row->link_index);
        if (known == NULL)
            *survey_add_row(self, row->fault) = *row;
        else if (says_more(row, known))
            *known = *row;
    }

    for (int i = 0; i < shard->left_out_count; i++) {
        if (!is_left_out(self, shard->left_out[i].fault))
            self->left_out[self->left_out_count++] = shard->left_out[i];
    }

    self->day_us = time_min(self->day_us, shard->day_us);
}

static enum err merge_line(void *context, const char *line, struct err_info *info) {
    struct survey *self = context;
    if (self->shards == 0)
        return read_shard(line, self, info);

    struct survey *shard = calloc(1, sizeof *shard);
    if (shard == NULL)
        return ERR_NO_MEMORY;

    enum err err = read_shard(line, shard, info);
    if (err == ERR_NONE)
        err = check_same(self, shard, info);
    if (err == ERR_NONE)
        add_shard(self, shard);

    free(shard);
    return err;
}

static int compare_rows(const void *a, const void *b) {
    const struct survey_row *one = a, *other = b;
    return one->fault != other->fault ? (int)(one->fault - other->fault)
                                      : one->link_index - other->link_index;
}

/* Adds the rows that no shard has brought, and puts all into the order of the table. */
static void complete(struct survey *self) {
    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        const struct survey_fault *fault = &survey_faults[i];
        if (!self->is_chosen[i] || survey_find_row(self, fault, 0) != NULL ||
            is_left_out(self, fault))
            continue;

        struct survey_row *row = survey_add_row(self, fault);
        (void)survey_line_make(&row->line, self, row, 1);
    }

    qsort(self->row, (size_t)self->row_count, sizeof self->row[0], compare_rows);
    self->shard = 0;
}

enum err survey_shard_merge(struct survey *out, struct err_info *info) {
    REQUIRE(out->shards == 0);

    const enum err err = sum_read_lines("survey", merge_line, out, info);
    if (err == ERR_NONE)
        complete(out);
    return err;
}
