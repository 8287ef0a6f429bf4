/* `list`: the tables of the program that people may want to read.
 *
 * manual_row() prints a name and its help in two columns.  setup_fail() prints an error and
 * returns its exit code, or EXIT_HOLDS (0) for ERR_NONE; setup_refuse() prints a usage error and
 * returns EXIT_USAGE. */
#include <stdio.h>

#include "base/error.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "commands/help.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "election/protocol.h"
#include "election/reasons.h"
#include "election/rules.h"
#include "election/timers.h"
#include "io/builtin.h"
#include "io/manual.h"
#include "io/print.h"
#include "run/setup.h"
#include "run/systems.h"
#include "scenario/scenario.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/jsonl.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "tui/reference.h"
#include "tui/themes.h"

/* Lists the built-in scenarios.  The second column is "any" if a scenario also works with
 * programs as nodes, and "built-in" if it needs the built-in election. */
static void list_scenarios(struct manual *out) {
    static struct scenario scenario; /* large */
    const struct trace_header programs = { .subject = SUBJECT_PROGRAM, .elect.nodes = NODES_MAX };
    struct statement_error error;

    for (const struct builtin *row = builtins; row->name != NULL; row++) {
        /* Both return their number of errors, of which they store at most 1 in `error`.  The
         * second tests the lines against this header, whose NODES_MAX lets them name any node.
         * "" is the name for a scenario that gives none. */
        const bool any = scenario_parse(row->bytes, row->length, "", &scenario, &error, 1) == 0 &&
                         scenario_suits(&scenario, &programs, &error, 1) == 0;
        print(out->out, "%-32s %-9s %-14s %s\n", row->name, any ? "any" : "built-in", row->section,
              row->title);
    }
}

/* Lists the example programs for nodes.  The last rows of the gallery are for internal use. */
static void list_nodes(struct manual *out) {
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
        print(out->out, "%-32s %s\n", gallery[i].name, gallery[i].title);
}

/* Lists the real systems that can be run, each with its version and how to install it. */
static void list_systems(struct manual *out) {
    for (const struct builtin *row = systems; row->name != NULL; row++) {
        struct text version = text_local(300), install = text_local(300);
        systems_describe(row->name, &version, &install);
        print(out->out, "%-15s %s\n   version: %s\n   install: %s\n", row->name, row->title,
              version.data, install.data);
    }
}

/* Lists the colour themes of the dashboard. */
static void list_themes(struct manual *out) {
#define X(symbol, name, help) manual_row(out, name, help);
    THEMES(X)
#undef X
}

/* Lists the properties that are judged, each with its name, title and meaning. */
static void list_properties(struct manual *out) {
    for (enum property i = 0; i < PROPERTY_COUNT; i++)
        print(out->out, "%-4s %-22s %s\n", property_name(i), property_info[i].title,
              property_info[i].help);
}

/* Lists the rules of the built-in election: when each applies, what it does, and where it is in
 * the source. */
static void list_protocol(struct manual *out) {
    for (enum protocol_rule i = 0; i < PROTOCOL_COUNT; i++)
        print(out->out, "%-2d %s\n   on:  %s\n   do:  %s\n   see: src/election/elect.c, %s()\n",
              (int)i, protocol_table[i].name, protocol_table[i].when, protocol_table[i].what,
              protocol_table[i].function);
    print(out->out, "\n%s\n", PROTOCOL_ORDER);
}

/* Lists the rules that --break can break on purpose: what changes, and what catches it. */
static void list_rules(struct manual *out) {
    for (enum rule i = 0; i < RULE_COUNT; i++)
        print(out->out, "%-22s %-50s %s\n", rule_table[i].name, rule_table[i].change,
              rule_table[i].caught);
}

/* Lists the kinds of event in a trace, each with the names of its fields. */
static void list_events(struct manual *out) {
    for (enum event_kind i = 0; i < EVENT_COUNT; i++) {
        manual_row(out, event_name(i), event_info[i].help);
        fputs("   fields:", out->out);
        /* event_field_name() returns NULL after the last field. */
        for (int k = 0; event_field_name(i, k) != NULL; k++)
            print(out->out, " %s", event_field_name(i, k));
        fputc('\n', out->out);
    }
}

/* Lists the reasons for which a message can be dropped. */
static void list_drops(struct manual *out) {
    for (enum drop_reason i = 0; i < DROP_COUNT; i++)
        manual_row(out, drop_table[i].name, drop_table[i].words);
}

/* Lists the timers of the built-in election, and the inequalities that must hold between them. */
static void list_timers(struct manual *out) {
#define X(symbol, field, word, help) manual_row(out, word, help);
    TIMERS(X)
#undef X
    manual_head(out, "Inequalities that must hold (--unsafe allows others)");
#define X(symbol, formula, why) manual_row(out, formula, why);
    TIMER_INEQUALITIES(X)
#undef X
}

static const struct list {
    const char *name, *help;
    void (*print)(struct manual *out); /* NULL: it is a file of assets/help */
    int width;                         /* of manual_row()'s first column */
} lists[] = {
    { "scenarios", "built-in scenarios, run by name, and whether nodes can be programs",
      .print = list_scenarios },
    { "nodes", "programs that nodes can run: ringleader -- NAME", .print = list_nodes },
    { "systems", "real systems for ringleader -- NAME, and how to install them",
      .print = list_systems },
    { "themes", "looks of the dashboard, for --theme NAME and :theme", list_themes, .width = 26 },
    { "keys", "keys of the dashboard", reference_keys, .width = 13 },
    { "properties", "what is judged in every run", .print = list_properties },
    { "protocol", "the rules of the protocol by number, in words", .print = list_protocol },
    { "rules", "rules that --break NAME breaks, and who catches it", .print = list_rules },
    { "statements", "the scenario language; its settings are those of compare --with, too",
      help_statements, .width = 40 },
    { "policies", "quorum policies", help_policies, .width = 26 },
    { "events", "events of a trace, each with its fields", list_events, .width = 26 },
    { "drops", "reasons why a message had no effect", list_drops, .width = 26 },
    { "timers", "timers and their inequalities", list_timers, .width = 26 },
    { "reference", "all commands, statements and keys as Markdown, as in the man page",
      .print = help_reference },
    { "completion-bash", .help = "what bash completes: . <(ringleader list completion-bash)" },
    { "completion-fish", .help = "the same for fish: ringleader list completion-fish | source" },
    { "completion-zsh",
      .help = "the same for zsh, after compinit: . <(ringleader list completion-zsh)" },
    { 0 },
};

/* Gives the name and summary of the nth list, from 0.  Returns false after the last. */
static bool list_name(int nth, const char **word, const char **help) {
    *word = lists[nth].name;
    *help = lists[nth].help;
    return *word != NULL;
}

/* Prints the list that the operand names, or the names of all lists if there is no operand.
 * Returns the exit code. */
static int list_main(const struct options *options) {
    const struct list *list = lists;
    if (options->operand_count == 0) {
        for (; list->name != NULL; list++)
            print(stdout, "%-26s %s\n", list->name, list->help);
        return EXIT_HOLDS;
    }

    const char *name = options->operands[0];
    while (list->name != NULL && !text_equal(list->name, name))
        list++;
    /* subcommand_suggest() words a hint at a similar name, if there is one. */
    if (list->name == NULL)
        return setup_refuse("list: there is no `%.60s`%s (`ringleader list` says what there is)",
                            name, subcommand_suggest(&cmd_list, name));
    if (list->print == NULL)
        print_lines(stdout, help_text(name));
    else
        list->print(&(struct manual){ .out = stdout, .width = list->width });

    return EXIT_HOLDS;
}

const struct subcommand cmd_list = {
    .name = "list",
    .operands = "[WHAT]",
    .summary = "scenarios, properties, rules, keys, ...",
    .operand_word = list_name,
    .main = list_main,
};
