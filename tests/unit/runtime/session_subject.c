/* Tests how a run is set up, started and read back for a subject that is defined only by its
 * `struct subject`. */
#include <stdlib.h>
#include <unistd.h>

#include "cli/subject_unavailable.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/scenario/setting.h"
#include "core/scenario/subject_scenario.h"
#include "core/scenario/subject_settings.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "runtime/session/engine.h"
#include "runtime/session/comparison.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/cluster.h"

#include "unit/test.h"

struct toy_setup {
    int64_t nap_us;
    bool is_complete; /* not a setting */
};
#define toy_setup(holder) PRIVATE_DATA(struct toy_setup, &(holder)->programs)

static void complete(struct run_draft *draft) {
    toy_setup(&draft->settings)->is_complete = true;
}

static enum err simulate(const struct trace_header *run, struct event_sink *sink, struct sim **out,
                         struct err_info *info) {
    return subject_builtin.session->simulate(run, sink, out, info);
}

static const struct setting_info toy_rows[] = {
    { "nap", "DUR", "how long it sleeps", VALUE_TIMER,
      SETTING_PRIVATE_MEMBER(struct toy_setup, nap_us) },
    { .name = NULL },
};
static const struct subject_settings toy_settings = { .entries = toy_rows };

/* The nodes that never finish their last command. */
static struct node_set stuck;

static void find_unfinished(const struct state *state, struct pending_work *out) {
    out->busy_nodes = stuck;
    out->busy_description = "the end of the nap";
}

/* `poke` needs a response, which only B gives. */
static struct node_set responders(const struct command *command, const struct state *state) {
    return command->kind == COMMAND_CUSTOM ? command->nodes : SET_EMPTY;
}

static bool is_response(const struct command *command, const struct event *event) {
    return event->node == 1;
}

static const struct subject_scenario toy_scenario = { .responding_nodes = responders,
                                                      .is_response = is_response };
static const struct subject_session toy_session = { .apply_defaults = complete,
                                                    .simulate = simulate,
                                                    .find_pending_work = find_unfinished };
static const struct command_info toy_commands[] = { { "poke", .shape = SHAPE_NODES }, {} };
static const struct subject_trace toy_trace = { .commands = toy_commands };
static const struct subject toy = {
    .trace = &toy_trace,
    .name = "toy",
    .scenario = &toy_scenario,
    .session = &toy_session,
    .settings = &toy_settings,
    .has_known_rules = true,
};

static struct trace_header header;
static struct diagnostics diagnostics;

static bool set_up(const char *options, const char *lines) {
    static const struct subject *const list[] = { &subject_builtin, &subject_program,
                                                  &subject_unavailable, &toy, NULL };
    subjects_register(list);

    struct settings over;
    struct statement_error error;
    assert_true(settings_parse(&over, options, &error));

    struct scenario *scenario = setup_load_inline(lines, &diagnostics);
    assert_non_null(scenario);
    const bool is_good = run_header_build(&over, scenario, NULL, &header, &diagnostics);
    free(scenario);
    return is_good;
}

TEST(a_subject_is_chosen_by_its_name_and_starts_on_the_engines_that_it_has) {
    const struct session_options options = { .header = &header, .min_duration_us = US_PER_S };
    struct session *session = malloc(sizeof *session);
    struct event event;
    assert_true(set_up("engine=sim,program=toy", "end"));
    assert_ptr_equal(header.subject, &toy);

    assert_int_equal(session_open(session, &options), ERR_NONE);
    while (session_next(session, ENGINE_BLOCK, &event) == ENGINE_EVENT)
        continue;
    assert_int_equal(state_leader(&session->monitor.state, session->now_us), 0);
    assert_int_equal(session_close(session), ERR_NONE);

    header.engine = ENGINE_THREADS;
    assert_int_equal(session_open(session, &options), ERR_USAGE);
    free(session);
}

TEST(an_adapter_with_a_long_comment_needs_the_full_build) {
    char path[] = "/tmp/adapter.XXXXXX";
    assert_int_equal(close(mkstemp(path)), 0);
    assert_int_equal(system(text_temp("printf '#%%3000s\\n# system: Toy\\n' > %s", path)), 0);
    const bool is_good = set_up(text_temp("program=%s", path), "end");
    assert_int_equal(unlink(path), 0);

    assert_false(is_good);
    EXPECT_TEXT(diagnostics.first_error.text, "[...]` needs the full build[...]");
}

/* Simulates the scenario for at most an hour, and prints its exit code and the reason. */
static void run_to_end(const char *lines, struct text *out) {
    static struct session session;
    struct event event;
    if (!set_up("engine=sim,nodes=2,program=toy", lines))
        fail_msg("%s", diagnostics.first_error.text);
    struct scenario *scenario = setup_load_inline(lines, &diagnostics);
    const struct session_options options = { .header = &header, .scenario = scenario };

    assert_int_equal(session_open(&session, &options), ERR_NONE);
    while (session_next(&session, ENGINE_BLOCK, &event) == ENGINE_EVENT)
        assert_true(session.now_us < 3600 * US_PER_S);

    const struct verdict verdict = verdict_of(&session.monitor, session.now_us, 0);
    text_appendf(out, "%d (%s)", verdict.exit, verdict_reason(&verdict, "").data);
    assert_int_equal(session_close(&session), ERR_NONE);
    free(scenario);
}

TEST(a_command_that_never_finishes_makes_the_run_inconclusive) {
    SCRIPT(run_to_end,
           "1s poke B => 0 ([...])\n"
           "1s poke A => 3 (timed out after [...] waiting for `poke A` to take effect)\n");
    stuck = set_of(1);
    SCRIPT(run_to_end,
           "1s poke B => 3 (timed out after [...] waiting for the end of the nap on B)\n");
    stuck = SET_EMPTY;
}

TEST(a_subject_setting_is_rejected_as_an_option_of_others_and_ignored_in_their_files) {
    assert_true(set_up("program=toy", "nap 2s"));
    assert_int_equal(toy_setup(&header)->nap_us, 2 * US_PER_S);
    assert_true(set_up("program=/bin/sh", "nap 2s"));
    assert_int_equal(toy_setup(&header)->nap_us, 0);
    assert_false(set_up("nap=2s", "end"));
    EXPECT_TEXT(diagnostics.first_error.text, "--set nap applies only to toy");
}

TEST(another_run_inherits_only_the_settings_that_its_subject_accepts) {
    struct settings settings;
    assert_true(set_up("nap=2s,program=toy", "end"));
    settings_from_header(&header, &settings);
    assert_true(toy_setup(&header)->is_complete && !toy_setup(&settings)->is_complete);

    struct trace_header second;
    struct statement_error error;
    struct err_info reason;
    assert_true(comparison_parse(&settings, "quorum none", &error));
    assert_true(comparison_make_header(&header, &settings, &second, &reason));
    assert_true(second.subject == &toy && toy_setup(&second)->nap_us == 2 * US_PER_S);

    assert_true(comparison_parse(&settings, "/bin/sh", &error));
    assert_true(comparison_make_header(&header, &settings, &second, &reason));
    assert_true(second.subject == &subject_program && toy_setup(&second)->nap_us == 0);
}

/* Writes the header with more fields, and returns the subject that is read back, or NULL. */
static const struct subject *read_back(const char *more) {
    struct text text = text_local(TRACE_LINE_BYTES);
    jsonl_write_header(&header, &text);
    text.length--;
    text_appendf(&text, "%s}", more);

    struct trace_line line;
    struct err_info info;
    int column;
    const enum err err = jsonl_read_line(text.data, text.length, &header, &line, &column, &info);
    return err == ERR_NONE ? line.header.subject : NULL;
}

TEST(a_trace_reads_back_with_the_same_subject) {
    assert_true(set_up("program=toy", "end"));
    assert_ptr_equal(read_back(""), &toy);
}

TEST(a_trace_of_an_unavailable_subject_is_not_read_as_a_program) {
    assert_false(set_up("program=sh", "end"));
    assert_true(set_up("program=/bin/sh", "end"));
    assert_ptr_equal(read_back(""), &subject_program);
    assert_null(read_back(",\"timeouts\":\"short\""));
}

TEST(a_subject_fault_is_rejected_by_other_subjects_with_a_hint) {
    assert_true(set_up("program=toy", "poke A"));
    assert_false(set_up("nodes=3", "poke A"));
    EXPECT_TEXT(diagnostics.lines, "[...]this needs `-- toy`[...]");
}
