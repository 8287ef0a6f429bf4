/* The `list` command: prints the built-in scenarios, systems, settings and other tables. */
#include <stdio.h>
#include <pthread.h>
#include <stdlib.h>

#include "cli/full/commands.h"
#include "cli/help.h"
#include "cli/options.h"
#include "cli/pager.h"
#include "cli/subcommands.h"
#include "cli/topic_list.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/topic.h"
#include "core/election/protocol.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_program.h"
#include "runtime/threads/memory.h"
#include "systems/adapters.h"
#include "systems/subject/session/stores.h"
#include "systems/subject/session/systems.h"
#include "runtime/threads/sys.h"
#include "core/base/require.h"
#include "tui/reference.h"

/* Returns the footnote marker for a scenario that a correct election may fail, or "".  Uses
 * *scenario as scratch space. */
static const char *footnote_marker(const struct builtin *row, struct scenario *scenario) {
    const struct trace_header programs = { .subject = &subject_program,
                                           .cluster.node_count = NODES_MAX };
    struct statement_error error;

    /* With NODES_MAX nodes, the lines may name any node. */
    if (scenario_parse(row->contents, row->length, "", scenario, &error, 1) > 0 ||
        scenario_validate(scenario, &programs, &error, 1) > 0)
        return " *";
    if (scenario->extra_count > 0 || scenario->intended_for[0] != '\0')
        return " +";
    return "";
}

static void list_scenarios(struct manual *out) {
    struct scenario *scenario = xcalloc(1, sizeof *scenario);
    for (const struct builtin *row = builtins; row->name != NULL; row++) {
        if (row == builtins || !text_equal(row->section, row[-1].section))
            manual_print_heading(out, row->section);
        manual_print_row(out, text_temp("%s%s", row->name, footnote_marker(row, scenario)),
                         row->title);
    }

    free(scenario);
    manual_print_paragraphs(
        out, "* needs the built-in election. + requires more than a correct election "
             "guarantees. The other scenarios work with any nodes.\n");
}

/* Lists the example node programs, except the last entries, which are internal. */
static void list_nodes(struct manual *out) {
    for (int i = 0; i < example_program_count - HIDDEN_EXAMPLE_PROGRAMS; i++)
        manual_print_row(out, example_programs[i].name, example_programs[i].title);
}

static void list_stores(struct manual *out) {
    manual_print_heading(out, "Stores for the lock of your service (--store)");
    for (const char *const *name = stores_common; *name != NULL; name++) {
        struct text version = text_local(300), install = text_local(300),
                    variables = text_local(600);
        stores_describe(*name, &version, &install, &variables);
        manual_print_row(out, *name, version.data);
        manual_print_wrapped(out, "   variables: ", variables.data);
        print(out->out, "   install: %s\n", install.data);
    }
}

/* A query for a system's version and install command.  Queries are slow, so each runs in a
 * thread. */
struct system_query {
    const struct builtin *system;
    char version[300], install[300];
    pthread_t thread;
    bool has_thread;
};

static void *run_query(void *argument) {
    struct system_query *self = argument;
    struct text version = text_init(self->version, sizeof self->version);
    struct text install = text_init(self->install, sizeof self->install);
    systems_describe(self->system->name, &version, &install);
    return NULL;
}

static void start_query(struct system_query *self, const struct builtin *system) {
    self->system = system;
    self->has_thread = sys_start_thread(&self->thread, run_query, self);
}

static void print_query_result(struct manual *out, struct system_query *query) {
    if (query->has_thread)
        ENSURE(pthread_join(query->thread, NULL) == 0);
    else
        (void)run_query(query);

    manual_print_row(out, query->system->name, query->system->title);
    manual_print_wrapped(out, "   version: ", query->version);

    /* Not wrapped, so that the command can be pasted. */
    print(out->out, "   install: %s\n", query->install);
}

static void list_systems(struct manual *out) {
    enum { PARALLEL_QUERIES = 6 };
    struct system_query queries[PARALLEL_QUERIES];
    for (int listed = 0, started = 0; listed < system_count; listed++) {
        for (; started < system_count && started < listed + PARALLEL_QUERIES; started++)
            start_query(&queries[started % PARALLEL_QUERIES], &systems[started]);
        print_query_result(out, &queries[listed % PARALLEL_QUERIES]);
    }

    list_stores(out);
    manual_print_heading(out, "Scenarios for real systems");
    for (const struct builtin *row = system_scenarios; row->name != NULL; row++) {
        const char *command = strchr(row->contents, '\n') + strlen("\n# ");
        manual_print_wrapped(out, "   ", row->title);
        print(out->out, "      %.*s\n", (int)strcspn(command, "\n"), command);
    }
}

static void list_break_hints(struct manual *out) {
    manual_print_heading(out, "Finding the bug");
    manual_print_wrapped(
        out, "",
        "`ringleader test --break RULE` stops at the first violation, which may be of "
        "another property. These rules rarely matter, so they need extra options:");
    manual_print_row(out, "extinction",
                     "--only model -n 2 --quorum majority --break direct-messages+give-way");
    manual_print_row(out, "higher-term-when-free", "--only model --quorum majority");
    manual_print_row(out, "give-way",
                     "--only model -n 4 --quorum majority --set kills=2,between-ticks,liveness");
    manual_print_row(out, "immediate-term", "--only random -n 4 --quorum majority");
}

static void list_rules(struct manual *out) {
    help_print_rules(out);
    list_break_hints(out);

    manual_print_heading(out, "The protocol, rule by rule");
    for (enum protocol_rule i = 0; i < PROTOCOL_COUNT; i++) {
        manual_print_wrapped(out, text_temp("%-2d ", (int)i), protocol_table[i].name);
        manual_print_wrapped(out, "   on:  ", protocol_table[i].condition);
        manual_print_wrapped(out, "   do:  ", protocol_table[i].action);
        manual_print_wrapped(
            out,
            "   see: ", text_temp("src/core/election/elect.c, %s()", protocol_table[i].function));
    }

    manual_print_wrapped(out, "   ", PROTOCOL_ORDER);
}

static void list_events(struct manual *out) {
    const struct event_info *kind;
    for (int i = 0; (kind = subjects_event_at(i)) != NULL; i++) {
        manual_print_row(out, kind->name, kind->help);
        struct text fields = text_local(500);
        for (int k = 0; event_field_name(kind, k) != NULL; k++)
            text_appendf(&fields, " %s", event_field_name(kind, k));
        manual_print_wrapped(out, fields.length > 0 ? "   fields: " : "   fields:", fields.data);
    }
}

static const struct list {
    const char *name, *help;
    /* If `print` and `topics` are NULL, the list is the file of its name in assets/help. */
    void (*print)(struct manual *out);
    int width; /* of manual_print_row()'s first column */
    const struct topic_list *topics;
} lists[] = {
    { "scenarios", "built-in scenarios, which can be run by name", list_scenarios, .width = 34 },
    { "nodes", "example node programs (run one with: ringleader NAME)", list_nodes, .width = 22 },
    { "systems", "real systems and stores, and how to install them", list_systems, .width = 15 },
    { "faults", "the rows of `survey`, for real systems and for services", help_print_faults,
      .width = 21 },
    { "settings", "settings for --set and scenarios, with their defaults", .topics = &settings_list,
      .width = 28 },
    { "keys", "keys of the dashboard", reference_print_keys, .width = 13 },
    { "properties", "the properties that are checked in every run", help_print_properties,
      .width = 26 },
    { "rules", "rules that --break can disable, and the full protocol", list_rules, .width = 22 },
    { "statements", "statements of the scenario language", .topics = &statements_list,
      .width = 28 },
    { "events", "trace events and their fields", list_events, .width = 20 },
    { "reference", "all commands, statements and keys as Markdown", .print = help_print_reference },
    { "completion-bash", .help = "for bash: `. <(ringleader list completion-bash)`" },
    { "completion-fish", .help = "for fish: `ringleader list completion-fish | source`" },
    { "completion-zsh", .help = "for zsh, after compinit: `. <(ringleader list completion-zsh)`" },
    {},
};

/* Gets the name and summary of lists[index].  Returns false past the last list. */
static bool get_list_name(int index, const char **word, const char **help) {
    *word = lists[index].name;
    *help = lists[index].help;
    return *word != NULL;
}

static const struct list *find_list(const char *name) {
    const struct list *list = lists;
    while (list->name != NULL && !text_equal(list->name, name))
        list++;
    return list->name != NULL ? list : NULL;
}

static bool get_topic(const char *list_name, int nth, const char **word, const char **help) {
    const struct list *list = find_list(list_name);
    return list != NULL && list->topics != NULL &&
           topic_list_get_topic(list->topics, nth, word, help);
}

/* Returns EXIT_PASS if the list has the topic.  Otherwise prints an error. */
static int check_topic(const struct list *list, const char *topic) {
    if (list->topics == NULL)
        return diagnostics_usage_error("list: unexpected argument `%s`: `%s` has no topics",
                                       text_excerpt(topic, 60), list->name);

    const char *names[TOPIC_COUNT + 1], *name, *heading;
    int count = 0;
    for (; topic_list_get_topic(list->topics, count, &name, &heading); count++) {
        if (text_equal(name, topic))
            return EXIT_PASS;
        names[count] = name;
    }

    struct text expected = text_local(300);
    topic_list_append_topics(list->topics, &expected);
    return diagnostics_usage_error("list %s: unknown topic `%s`; expected %s%s", list->name,
                                   text_excerpt(topic, 60), expected.data,
                                   did_you_mean(topic, names, count).data);
}

static int list_main(const struct options *options) {
    struct pager pager;
    if (options->operand_count == 0) {
        pager_open(&pager);
        pager.manual.name_width = 16;
        for (const struct list *list = lists; list->name != NULL; list++)
            manual_print_row(&pager.manual, list->name, list->help);
        pager_close(&pager);
        return EXIT_PASS;
    }

    const char *name = options->operands[0];
    const char *topic = options->operand_count > 1 ? options->operands[1] : NULL;
    const struct list *list = find_list(name);
    if (list == NULL)
        return diagnostics_usage_error(
            "list: unknown list `%s`%s (`ringleader list` shows them all)", text_excerpt(name, 60),
            subcommand_suggest(&cmd_list, name).data);
    if (topic != NULL && check_topic(list, topic) != EXIT_PASS)
        return EXIT_USAGE;
    if (list->print == NULL && list->topics == NULL) {
        print_lines(stdout, help_text(name));
        return EXIT_PASS;
    }

    pager_open(&pager);
    pager.manual.name_width = list->width;
    if (list->topics != NULL)
        topic_list_print(list->topics, topic, &pager.manual);
    else
        list->print(&pager.manual);
    pager_close(&pager);
    return EXIT_PASS;
}

const struct subcommand cmd_list = {
    .name = "list",
    .operands = "[WHAT [TOPIC]]",
    .operand_traits = OPERANDS_TWO,
    .summary = "list the built-in scenarios, systems, settings, keys and more",
    .operand_choice = get_list_name,
    .second_operand_choice = get_topic,
    .main = list_main,
};
