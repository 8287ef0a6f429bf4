/* Each kind of text file gives the same result with CRLF, a byte order mark and extra blanks, and
 * an error if it is not UTF-8. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/trace/jsonl.h"
#include "harness/survey/expected_file.h"
#include "logs/read/log_rules.h"
#include "runtime/io/builtin.h"
#include "runtime/io/text_file.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/setup.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/adapter_metadata.h"
#include "systems/subject/system_subjects.h"
#include "tui/model/progress.h"
#include "tui/model/user_config.h"
#include "tui/script.h"

#include "unit/scenario_print.h"
#include "unit/test.h"

enum { TEXT_BYTES = 8192 };

static char directory[PATH_MAX], path[PATH_MAX];

/* The file is where the dashboard looks for its settings, below a name that a shell would split. */
static void save(const char *text, size_t length) {
    if (path[0] == '\0') {
        const char *temporary = getenv("TMPDIR");
        text_format(directory, sizeof directory, "%s/Bob's $files; XXXXXX",
                    temporary != NULL ? temporary : "/tmp");
        assert_non_null(mkdtemp(directory));
        assert_int_equal(setenv("XDG_CONFIG_HOME", directory, 1), 0);
        assert_int_equal(mkdir(text_temp("%s/ringleader", directory), 0700), 0);
        text_format(path, sizeof path, "%s/ringleader/config", directory);
    }

    FILE *file = fopen(path, "we");
    REQUIRE(file != NULL);
    assert_int_equal(fwrite(text, 1, length, file), length);
    assert_int_equal(fclose(file), 0);
}

AFTER_EACH_TEST {
    (void)unlink(path);
    (void)rmdir(text_temp("%s/ringleader", directory));
    (void)rmdir(directory);
    path[0] = '\0';
}

static void append_blanks(struct rng *rng, uint32_t at_least, struct text *out) {
    for (uint32_t count = at_least + rng_below(rng, 3); count > 0; count--)
        text_append_char(out, rng_below(rng, 3) == 0 ? '\t' : ' ');
}

/* In a sample, `^` is a space that may be any blanks, and `~` is where blanks may be.  So is the
 * end of each line.  Without `rng`, this appends the clean file. */
static void append_variant(const char *sample, struct rng *rng, struct text *out) {
    const uint32_t crlf_ppm = rng != NULL ? 500000 * rng_below(rng, 3) : 0;
    if (rng != NULL && rng_below(rng, 2) == 0)
        text_append(out, BYTE_ORDER_MARK);

    for (const char *at = sample; *at != '\0'; at++) {
        const bool is_blank = *at == '~' || *at == '^';
        if (rng != NULL && (is_blank || *at == '\n'))
            append_blanks(rng, *at == '^', out);
        else if (*at == '^')
            text_append_char(out, ' ');

        if (*at == '\n' && rng != NULL && at[1] == '\0' && rng_below(rng, 2) == 0)
            break;
        if (*at == '\n' && rng != NULL && rng_chance_ppm(rng, crlf_ppm))
            text_append_char(out, '\r');
        if (!is_blank)
            text_append_char(out, *at);
    }
}

/* `describe` reads the file at `path`, and appends all that it means, or the error. */
static void check_variants(const char *sample, void (*describe)(struct text *out),
                           const char *expected) {
    struct rng rng;
    rng_init(&rng, 118);
    for (int i = 0; i <= case_count(25, 2000); i++) {
        struct text file = text_local(TEXT_BYTES), result = text_local(TEXT_BYTES);
        append_variant(sample, i > 0 ? &rng : NULL, &file);
        save(file.data, file.length);
        describe(&result);
        assert_true(compare_text(file.data, result.data, expected, __FILE__, __LINE__));
    }
}

static void check_bytes(const char *bytes, size_t length, void (*describe)(struct text *out),
                        const char *expected) {
    struct text result = text_local(TEXT_BYTES);
    save(bytes, length);
    describe(&result);
    EXPECT_TEXT(result.data, expected);
}

#define CHECK_BYTES(bytes, describe, expected)                                                     \
    check_bytes(bytes, sizeof(bytes) - 1, describe, expected)

static void check_other_encodings(void (*describe)(struct text *out)) {
    CHECK_BYTES("\xff\xfe#\0\r\0\n\0#\0\r\0\n\0", describe, "[...]1:[...]not UTF-8: byte 0xff");
    CHECK_BYTES("#\0\n\0#\0\n\0", describe, "[...]1:[...]not UTF-8: byte 0x00");
    CHECK_BYTES("#\n# M\xfcller\n", describe, "[...]2:[...]not UTF-8: byte 0xfc");
}

static size_t read_saved(char out[TEXT_BYTES]) {
    size_t length;
    assert_int_equal(text_file_read(path, out, TEXT_BYTES, &length, &(struct err_info){}),
                     ERR_NONE);
    return length;
}

static void describe_scenario(struct text *out) {
    struct diagnostics diagnostics;
    struct scenario *scenario = setup_load(path, &diagnostics);
    if (scenario != NULL)
        scenario_print(scenario, out);
    else
        text_append_n(out, diagnostics.lines, strlen(diagnostics.lines) - 1);
    free(scenario);
}

TEST(a_scenario_is_read_as_saved) {
    check_variants("~nodes^3\n~lease^1h~#~why\n\n~1.5s^cut^A~>~B\n~repeat^2\n~+1h^note^a #1 b^# c\n"
                   "~done\n~say^One.\n~say^Two; three.\n~expect^leader^within^2P\n",
                   describe_scenario,
                   "nodes 3\nlease 3600s\n1500ms cut A > B\n+3600s note \"a #1 b\"\n"
                   "+3600s note \"a #1 b\"\nsay One.\nsay Two; three.\n"
                   "+0s expect leader within 2P\n");
    check_other_encodings(describe_scenario);
    CHECK_BYTES("kill\xc2\xa0"
                "A\n",
                describe_scenario, "[...]has a no-break space[...]");
    CHECK_BYTES("# old\rkill A\r", describe_scenario, "[...]1:6: a carriage return[...]");
}

static void describe_keys(struct text *out) {
    char text[TEXT_BYTES];
    struct statement_error error;
    const uint32_t line = script_parse(text, read_saved(text), true, &error);
    text_appendf(out, "%u: %s", (unsigned)line, error.message);
}

/* The last line is an error only if its word is exactly `-`. */
TEST(a_key_script_is_read_as_saved) {
    check_variants("~wait^\"A leads\"^1h\n\n~key^k^Enter~#~why\n~resize^80x24\n~screen^-#1\n"
                   "~screen^-\n",
                   describe_keys, "6: the dashboard uses stdout[...]");
    check_other_encodings(describe_keys);
}

static void describe_expected(struct text *out) {
    static struct expected_file file;
    const struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
    assert_int_equal(expected_file_read(&file, path, &header, false), EXIT_PASS);
    for (const struct expected_row *row = file.rows; row < file.rows + file.row_count; row++) {
        text_appendf(out, "%u %.4s ", (unsigned)row->line, file.text + row->name_at);
        expected_row_format_terms(row, out);
        text_appendf(out, " up to %c;", file.text[row->end_at - 1]);
    }
}

TEST(expected_failures_are_read_as_saved) {
    check_variants("~kill^downtime~<=~1h^split-brain~#~why\n\n~pause^downtime~<=~1.5s\n",
                   describe_expected,
                   "1 kill split-brain  downtime<=3600s up to n;3 paus downtime<=1.5s up to s;");
}

static void describe_rules(struct text *out) {
    char text[TEXT_BYTES];
    struct err_info info;
    struct rule_file *file = xcalloc(1, sizeof *file);
    if (rules_parse(file, slice_of("a.logs"), (struct slice){ text, read_saved(text) }, &info) !=
        ERR_NONE)
        text_append(out, info.text);
    else
        text_appendf(out, "%s, %s", file->system.title, file->system.term_word);

    for (const struct log_rule *rule = file->rules.data;
         file->rules.count > 0 && rule < file->rules.data + file->rules.count; rule++)
        text_appendf(out, ";%d `%s` %s %u", rule->line_no, rule->pattern,
                     short_duration(rule->min_duration_us).data, (unsigned)rule->min_count);
    rules_free(file);
}

TEST(log_rules_are_read_as_saved) {
    check_variants("~#~logs~:~My store\n~=~term^epoch\n\n~leads  ~I hold {term}\n~cause^slow\n"
                   "~message^it waited\n~min^1h\n~min^3^times\n~line^took {long}\n~advice^Look.\n",
                   describe_rules,
                   "My store, epoch;4 `I hold {term}` 0s 0;9 `took {long}` 3600s 3");
    check_other_encodings(describe_rules);
}

static void describe_metadata(struct text *out) {
    char text[TEXT_BYTES];
    struct text warnings = text_local(1000);
    struct buffer lines = {};
    struct err_info info;
    if (adapter_metadata_of_script("a", text, read_saved(text), &lines, &warnings, &info) !=
        ERR_NONE)
        text_append(out, info.text);

    for (const char *at = lines.data; *at != '\0'; at += strlen(at) + 1)
        text_appendf(out, "%s;", at);
    for (const char *at = warnings.data; *at != '\0'; at++)
        text_append_char(out, *at == '\n' ? ';' : *at);
    free(lines.data);
}

static void describe_adapter(struct text *out) {
    struct text command = text_local(2 * PATH_MAX);
    struct adapter_file file;
    text_append_posix_quoted(&command, path);
    text_append(&command, " size=1");
    assert_true(adapter_file_find(command.data, &file));
    text_appendf(out, "%s%s;", file.is_class ? "class" : "script", file.options);
    describe_metadata(out);
}

TEST(an_adapter_is_read_as_saved) {
    check_variants("~#~system~:~My^store\n\n~#~failover~:~4s^1h\n~#~advice^downtime:~Wait.\n"
                   "echo\n#~preempts~:~yes\n",
                   describe_adapter,
                   "script size=1;# system: My store;# failover: 4s 1h;# advice downtime: Wait.;"
                   "# preempts: yes;");
    check_variants("from ringleader import System\n", describe_adapter, "class size=1;");
}

/* `|` is a newline. */
static void metadata(const char *line, struct text *out) {
    struct text text = text_local(TEXT_BYTES);
    for (const char *at = line; *at != '\0'; at++)
        text_append_char(&text, *at == '|' ? '\n' : *at);
    save(text.data, text.length);
    describe_metadata(out);
}

TEST(metadata_is_never_dropped_silently) {
    SCRIPT(metadata,
           "#\xc2\xa0"
           "failover:\xc2\xa0"
           "45s => # failover: 45s;\n"
           "# preempts: yes # it does      => # preempts: yes;\n"
           "#secret:  a  b                 => # secret: a  b;\n"
           "# preempts: true               => a:1: `# preempts: true`: expected `yes` or `no`\n"
           "# settings: see below          => a:1: `# settings: see below` is only a comment[...]\n"
           "# failover:                    => a:1: [...]it has no value;\n"
           "# failover: 5s|# failover: 45s => # failover: 5s;a:2: [...]is ignored[...]\n"
           "# Failover: 45s                => a:1: [...]did you mean `# failover:`?;\n"
           "# failover = 45s               => a:1: this is only a comment[...]\n"
           "## failover: 45s               => a:1: this is only a comment[...]\n"
           "echo|  # failover: 45s         => a:2: this is only a comment[...]\n"
           "# Verbs:|#   server: starts it => a:2: this is only a comment[...]\n"
           "#left-out:x                    => a: [...]`# dropped:`[...]\n"
           "# M\xfcller|# nodes: 5         => # nodes: 5;a:1: not UTF-8: byte 0xfc;\n");
}

TEST(ordinary_comments_and_repeated_keys_get_no_warning) {
    SCRIPT(metadata, "# EDIT: the name|# see http://a|x=1 # nodes: 2 =>\n"
                     "## nodes: 4|# nodes: 5|# nodes: 5  => # nodes: 5;\n"
                     "# variables: A=1|# variables: B=2  => # variables: A=1;# variables: B=2;\n");
}

static void describe_config(struct text *out) {
    struct tui_options options = {};
    char warning[STATUS_MESSAGE_BYTES];
    config_read(&options, warning);
    text_appendf(out, "%s %u%s", theme_names[options.theme], (unsigned)options.speed_permille,
                 warning);
}

TEST(the_settings_of_the_dashboard_are_read_as_saved) {
    check_variants("~theme^mono\n\n~speed^0.5~#~why\n", describe_config, "mono 500");
    check_other_encodings(describe_config);
    CHECK_BYTES("speed 0,5\n", describe_config, "[...]`0,5`: a number has no decimal comma[...]");
}

static void describe_progress(struct text *out) {
    char warning[STATUS_MESSAGE_BYTES] = "";
    progress_read(&(struct tui_options){ .progress_path = path }, warning);
    text_append(out, warning);
}

/* Progress only grows, so each variant names another scenario. */
TEST(the_progress_is_read_as_saved) {
    struct rng rng;
    rng_init(&rng, 118);
    for (const struct builtin *done = builtins; done < builtins + builtin_count; done++) {
        struct text file = text_local(TEXT_BYTES);
        append_variant(text_temp("~%s\n", done->name), &rng, &file);
        assert_false(progress_is_finished(done));
        check_bytes(file.data, file.length, describe_progress, "");
        assert_true(progress_is_finished(done));
    }

    check_other_encodings(describe_progress);
}

static void describe_trace(struct text *out) {
    static struct trace_source source;
    struct err_info info;
    struct event event;
    enum err err = trace_source_open(&source, path, &info);
    if (err == ERR_NONE) {
        while (trace_source_next(&source, &event, &err, &info) == ENGINE_EVENT)
            command_print(&event.command, out);
        trace_source_close(&source);
    }

    text_append(out, err == ERR_TRUNCATED ? ", no verdict" : info.text);
}

#define TRACE_HEADER                                                                               \
    "{\"type\":\"header\",\"v\":2,\"program\":\"ringleader 0.3.0\",\"engine\":\"sim\","            \
    "\"scenario\":\"t\",\"nodes\":[\"A\",\"B\"],\"ring\":[\"A\",\"B\"],\"quorum\":\"majority\","   \
    "\"seed\":\"1\",\"timers_us\":{\"hop\":1000,\"hop_timeout\":25000,\"heartbeat\":106000,"       \
    "\"lease\":265000,\"vote_timeout\":270354,\"pre_vote_interval\":106000},"                      \
    "\"drift_ppm\":10000,\"broken\":[]}\n"
#define TRACE_NOTE(text)                                                                           \
    "{\"type\":\"event\",\"t_us\":1,\"seq\":1,\"event\":\"command\",\"text\":\"note " text "\"}\n"

TEST(a_trace_is_read_as_saved) {
    check_variants("~\n~\n~" TRACE_HEADER "\n~" TRACE_NOTE("a; b # c"), describe_trace,
                   "note a; b # c, no verdict");
    CHECK_BYTES(TRACE_HEADER TRACE_NOTE("\xfc"), describe_trace,
                "[...]:2:[...]not UTF-8: byte 0xfc");
    CHECK_BYTES("\xff\xfe{\0\"\0t\0", describe_trace, "[...]:1:[...]not UTF-8: byte 0xff");
}
