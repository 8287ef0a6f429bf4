/* Reads the files of tests/data/releases, and writes them again from what was understood.  A key
 * that is renamed without a conversion is then missing.  tests/cli/explain/releases.txt compares
 * the verdicts. */
#include <glob.h>
#include <zlib.h>

#include "campaign/results_json.h"
#include "campaign/results_upgrade.h"
#include "core/base/json.h"
#include "core/trace/jsonl.h"
#include "core/trace/trace_upgrade.h"
#include "harness/survey/expected_verdict.h"
#include "harness/survey/survey_evidence.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "runtime/threads/memory.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/header_fields.h"

#include "unit/test.h"

#define RELEASES "tests/data/releases/"
enum { FILE_BYTES = 1 << 16 };

/* The result is valid until the next call. */
static const char *text_of(const char *path) {
    static char text[FILE_BYTES];
    gzFile file = gzopen(path, "r");
    assert_non_null(file);
    const int bytes = gzread(file, text, sizeof text - 1);
    assert_true(bytes > 0 && gzeof(file));
    assert_int_equal(gzclose(file), Z_OK);
    text[bytes] = '\0';
    return text;
}

static void for_each_file(const char *pattern, void (*check)(const char *path)) {
    glob_t found;
    assert_int_equal(glob(pattern, 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++)
        check(found.gl_pathv[i]);
    globfree(&found);
}

enum comparison { KEYS_ONLY, KEYS_AND_VALUES };

/* Fails unless `written` has all that `stored` has.  `where` names the value in messages. */
static void expect_within(const char *stored, const char *written, enum comparison comparison,
                          const char *where) {
    const enum json_type type = json_type_of(stored);
    if (type != JSON_OBJECT && type != JSON_ARRAY) {
        if (comparison == KEYS_AND_VALUES && (json_length(stored) != json_length(written) ||
                                              memcmp(stored, written, json_length(stored)) != 0))
            fail_msg("%s is now %.*s", where, (int)json_length(written), written);
        return;
    }
    if (json_type_of(written) != type)
        fail_msg("%s has another type", where);

    const char *items = written;
    for (struct json_member member, item; json_next(&stored, &member);) {
        struct text key = text_local(NAME_BYTES);
        const char *value = NULL;
        if (type == JSON_OBJECT) {
            json_decode_string(member.name, &key);
            value = json_find(written, key.data);
        } else if (json_next(&items, &item)) {
            value = item.value;
        }

        if (value == NULL)
            fail_msg("%s/%s is lost", where, key.data);
        else
            expect_within(member.value, value, comparison, text_temp("%s/%s", where, key.data));
    }
}

/* ---- results ---- */

/* Returns the file in the current format, to be freed. */
static char *upgraded_text_of(const char *path) {
    char *upgraded = NULL;
    assert_int_equal(results_upgrade(text_of(path), &upgraded, &(struct err_info){}), ERR_NONE);
    return upgraded;
}

static void read_survey(const char *path, struct results *out) {
    const struct results_kind *const kinds[] = { &survey_results, NULL };
    struct err_info info;
    if (results_json_read(text_of(path), kinds, out, &info) != ERR_NONE)
        fail_msg("%s: %s", path, info.text);
}

static void write_results_again(const char *path) {
    struct results results;
    read_survey(path, &results);
    results.reason = "";
    for (size_t i = 0; i < results.count; i++)
        results.entries[i]->loaded_json = "";

    struct memory_stream stream;
    results_json_write(&results, memory_stream_open(&stream));
    char *written = memory_stream_close(&stream), *stored = upgraded_text_of(path);
    expect_within(stored, written, KEYS_AND_VALUES, path);

    free(stored);
    free(written);
    results_free(&results);
}

TEST(every_member_of_stored_results_is_understood) {
    for_each_file(RELEASES "constructed/every-member-*.json", write_results_again);
}

/* Only scripts read these, and only a survey of a real cluster writes them. */
static void write_phases_again(const char *path) {
    static struct survey_row row;
    const struct trace_header header = { .subject = &subject_system };
    row.plan.fault = survey_fault_find("partition", &header);
    for (struct phase_evidence *phase = row.phase; phase <= &row.phase[PHASE_RECOVERY]; phase++) {
        *phase = (struct phase_evidence){ .until_us = 1, .checked_nodes = set_all(3) };
        for (uint8_t node = 0; node < 3; node++)
            phase->node_health[node] = (struct member_health){ .method = HEALTH_BY_LOCAL_READ,
                                                               .result = COMPARISON_EQUAL };
    }
    row.targets = set_of(0);

    struct memory_stream stream;
    struct writer out = { .out = memory_stream_open(&stream) };
    writer_begin(&out, NULL, '{');
    evidence_write_json(&row, &out);
    writer_end(&out);

    char *written = memory_stream_close(&stream), *stored = upgraded_text_of(path);
    const char *runs = json_find(stored, "runs");
    struct json_member run;
    assert_true(json_next(&runs, &run));
    expect_within(json_find(run.value, "phases"), json_member_or_null(written, "phases"), KEYS_ONLY,
                  path);
    free(stored);
    free(written);
}

TEST(the_phases_of_a_row_keep_their_members) {
    for_each_file(RELEASES "*/results/survey.json", write_phases_again);
}

/* ---- expected failures ---- */

/* Applies the file to the measurements in the results that it gave. */
static void expect_same_verdict(const char *expected_path, const char *results_path) {
    static const struct trace_header header = { .subject = &subject_system,
                                                .cluster.node_count = 3 };
    static struct expected_file file;
    static struct survey_row row = { .phase[PHASE_BASELINE].result = PHASE_PASSED };
    static struct campaign_run run = { .private_data = &row };
    struct results results;
    read_survey(results_path, &results);
    assert_int_equal(expected_file_read(&file, expected_path, &header, false), EXIT_PASS);

    const struct entry *stored = results.entries[0];
    const struct expected_row line = expected_file_find(&file, stored->group);
    struct entry entry = *stored;
    entry.exit_code = EXIT_PASS;
    entry.expectation = EXPECTATION_NONE;
    entry.expected_kinds = "";
    run.spec.header = header;
    expected_check_run(&line, false, 0, &run, &results, &entry);

    assert_string_equal(entry_verdict_word(&entry), entry_verdict_word(stored));
    assert_string_equal(entry.failure_kinds, stored->failure_kinds);
    assert_string_equal(entry.expected_kinds, stored->expected_kinds);
    results_free(&results);
}

TEST(stored_expected_failures_give_the_same_verdicts) {
    expect_same_verdict(RELEASES "9582690f5/inputs/failover.expected",
                        RELEASES "9582690f5/results/survey-update.json");
    expect_same_verdict(RELEASES "9582690f5/inputs/manual.expected",
                        RELEASES "9582690f5/results/survey-expected.json");
}

/* ---- traces ---- */

static void write_trace_again(const char *path) {
    static char line[TRACE_LINE_BYTES];
    static struct trace_line record;
    static struct trace_header header;
    header = (struct trace_header){ .cluster.node_count = NODES_MAX };
    gzFile file = gzopen(path, "r");
    assert_non_null(file);

    while (gzgets(file, line, sizeof line) != NULL) {
        struct text written = text_local(TRACE_LINE_BYTES);
        struct text upgraded = text_local(TRACE_LINE_BYTES);
        struct err_info info;
        int column;
        if (jsonl_read_line(line, strlen(line), &header, &record, &column, &info) != ERR_NONE)
            fail_msg("%s: %s", path, info.text);

        if (record.kind == LINE_HEADER) {
            header = record.header;
            jsonl_write_header(&header, &written);
        } else if (record.kind == LINE_EVENT) {
            jsonl_write_event(&record.event, &header, &written);
        } else {
            jsonl_write_verdict(&record.verdict, &header, &written);
        }

        const char *stored = trace_upgrade_event(&header, line, &upgraded) ? upgraded.data : line;
        expect_within(stored, written.data, KEYS_AND_VALUES, path);
    }

    assert_int_equal(record.kind, LINE_VERDICT);
    assert_int_equal(gzclose(file), Z_OK);
}

TEST(every_field_of_a_stored_trace_is_understood) {
    for_each_file(RELEASES "*/traces/*.jsonl.gz", write_trace_again);
}

static bool has_field(const struct json_field *field, const char *name) {
    for (; field->name != NULL; field++) {
        if (text_equal(field->name, name) ||
            (field->type == FIELD_OBJECT && has_field(field->inner, name)))
            return true;
    }

    return false;
}

/* Most of these are optional, so that no small set of traces has them all. */
TEST(the_header_of_a_real_system_keeps_its_fields) {
    struct text key = text_local(NAME_BYTES);
    const char *keys = text_of(RELEASES "constructed/trace-header-keys-2.txt");
    while (results_next_line(&keys, &key)) {
        if (!has_field(system_setup_fields, key.data))
            fail_msg("`%s` is lost", key.data);
    }
}
