/* `list`: every table of the program that people may want to read. */
#include <stdio.h>
#include <string.h>

#include "commands.h"

/* A row for each value of an enum. */
#define ROWS(type, count, name, help)                                                              \
    for (unsigned i = 0; i < (count); i++) manual_row(out, name((type)i), help((type)i))

/* Which nodes can play it? */
static const char *nodes_of(const struct builtin *builtin) {
    static struct scenario scenario; /* large */
    struct scenario_error error;
    return scenario_parse(builtin->bytes, builtin->length, "", &scenario, &error, 1) == 0 &&
                   scenario_suits(&scenario, &(struct elect_config){ .programs = true }, &error,
                                  1) == 0
               ? "any"
               : "built-in";
}

static void list_scenarios(struct manual *out) {
    for (int i = 0; i < builtin_count; i++)
        manual_row(out, builtins[i].name, nodes_of(&builtins[i]), builtins[i].section,
                   builtins[i].title);
}

static void list_nodes(struct manual *out) {
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++) {
        manual_row(out, gallery[i].name, gallery[i].title);
    }
}

static void list_themes(struct manual *out) {
#define X(symbol, name, help) manual_row(out, name, help);
    THEMES(X)
#undef X
}

static void list_properties(struct manual *out) {
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        const enum property property = (enum property)i;
        manual_row(out, property_name(property), property_info[property].title,
                   property_info[property].help);
    }
}

static void list_rules(struct manual *out) {
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        manual_row(out, rule_name(rule), rule_change(rule), rule_caught(rule));
    }
}

static void list_policies(struct manual *out) {
    ROWS(enum quorum_policy, QUORUM_COUNT, quorum_name, quorum_help);
}

static void list_drops(struct manual *out) {
    ROWS(enum drop_reason, DROP_COUNT, drop_reason_name, drop_reason_words);
}

static void list_events(struct manual *out) {
    for (unsigned i = 0; i < EVENT_COUNT; i++) {
        const enum event_kind kind = (enum event_kind)i;
        struct text fields = text_local(400);
        for (int k = 0; event_field_name(kind, k) != NULL; k++) {
            text_addf(&fields, "%s%s", k > 0 ? " " : "", event_field_name(kind, k));
        }
        manual_row(out, event_name(kind), event_info[kind].help, fields.at);
    }
}

static void list_timers(struct manual *out) {
#define X(symbol, field, word, help) manual_row(out, word, help);
    TIMERS(X)
#undef X
    manual_head(out, "Inequalities that must hold (--unsafe allows others)");
#define X(symbol, formula, why) manual_row(out, formula, why);
    TIMER_INEQUALITIES(X)
#undef X
}

static void list_protocol(struct manual *out) {
    for (unsigned i = 0; i < PROTOCOL_COUNT; i++) {
        const enum protocol_rule rule = (enum protocol_rule)i;
        struct text number = text_local(12), place = text_local(80);
        text_add_uint(&number, i);
        text_addf(&place, "src/election/elect.c, %s()", protocol_function(rule));
        manual_row(out, number.at, protocol_name(rule), protocol_when(rule), protocol_what(rule),
                   place.at);
    }
    manual_lines(out, PROTOCOL_ORDER "\n");
}

/* The columns of a table. */
#define AS(...) ((const struct column[]){ __VA_ARGS__ })
#define NAME_AND_HELP(width) AS({ "name", width }, { "help", 0 })

static const struct {
    const char *what, *help;
    const struct column *columns;      /* NULL: it is a text, not a table */
    void (*print)(struct manual *out); /* NULL: the dashboard's, which app may not know */
} lists[] = {
    { "scenarios", "built-in scenarios, run by name, and whether nodes can be programs",
      AS({ "name", 32 }, { "nodes", 9 }, { "section", 14 }, { "help", 0 }), list_scenarios },
    { "nodes", "programs that nodes can run: ringleader -- NAME", NAME_AND_HELP(32), list_nodes },
    { "systems", "real systems for ringleader -- NAME, and how to install them",
      AS({ "name", 15 }, { "help", 0 }, { "version", COLUMN_BELOW }, { "install", COLUMN_BELOW }),
      systems_list },
    { "themes", "looks of the dashboard, for --theme NAME and :theme", NAME_AND_HELP(26),
      list_themes },
    { "keys", "keys of the dashboard", AS({ "key", 13 }, { "help", 0 }), NULL },
    { "properties", "what is judged in every run",
      AS({ "name", 4 }, { "title", 22 }, { "help", 0 }), list_properties },
    { "protocol", "the rules of the protocol by number, in words",
      AS({ "number", 2 }, { "name", 0 }, { "on", COLUMN_BELOW }, { "do", COLUMN_BELOW },
         { "see", COLUMN_BELOW }),
      list_protocol },
    { "rules", "rules that --break NAME breaks, and who catches it",
      AS({ "name", 22 }, { "change", 50 }, { "caught", 0 }), list_rules },
    { "statements", "the scenario language; its settings are those of compare --with, too",
      AS({ "syntax", 40 }, { "help", 0 }), manual_statements },
    { "policies", "quorum policies", NAME_AND_HELP(26), list_policies },
    { "events", "events of a trace, each with its fields",
      AS({ "name", 26 }, { "help", 0 }, { "fields", COLUMN_WORDS }), list_events },
    { "drops", "reasons why a message had no effect", NAME_AND_HELP(26), list_drops },
    { "timers", "timers and their inequalities", NAME_AND_HELP(26), list_timers },
    { "man", "the man page: ringleader list man | man -l -", NULL, NULL },
    { "completion-bash", "what bash completes: . <(ringleader list completion-bash)", NULL,
      completion_bash },
    { "completion-fish", "the same for fish: ringleader list completion-fish | source", NULL,
      completion_fish },
    { "completion-zsh", "the same for zsh, after compinit: . <(ringleader list completion-zsh)",
      NULL, completion_zsh },
};
enum { LIST_COUNT = sizeof lists / sizeof lists[0] };

int list_names(const char **names, int max) {
    int count = 0;
    for (; count < LIST_COUNT && count < max; count++) names[count] = lists[count].what;
    return count;
}

void manual_lists(struct manual *self) {
    for (int i = 0; i < LIST_COUNT; i++) manual_row(self, lists[i].what, lists[i].help);
}

static void print_table(struct manual *out, const struct column *columns,
                        void (*rows)(struct manual *out)) {
    const bool json = out->form == MANUAL_JSON;
    out->columns = columns;
    if (json) json_begin(&out->json, NULL, '[');
    rows(out);
    if (json) json_end(&out->json, ']');
    if (json) print(out->out, "\n");
}

int list_main(const struct options *options, const struct manual_of_dashboard *dashboard) {
    const char *names[LIST_COUNT], *what = options->operand_count > 0 ? options->operands[0] : NULL;
    const bool json = options_format(options) == REPORT_JSON;
    struct manual manual = { .out = stdout, .form = json ? MANUAL_JSON : MANUAL_TEXT };
    int i = 0;
    manual.json.out = stdout;
    if (what == NULL) {
        print_table(&manual, NAME_AND_HELP(26), manual_lists);
        return EXIT_HOLDS;
    }
    while (i < LIST_COUNT && strcmp(lists[i].what, what) != 0) i++;
    if (i == LIST_COUNT) {
        return setup_refuse("list: there is no `%.60s`%s (`ringleader list` says what there is)",
                            what, did_you_mean(what, names, list_names(names, LIST_COUNT)));
    }
    if (lists[i].columns != NULL) {
        print_table(&manual, lists[i].columns,
                    lists[i].print != NULL ? lists[i].print : dashboard->keys);
        return EXIT_HOLDS;
    }
    if (json) return setup_refuse("list %s: it is no table, so there is no JSON of it", what);
    if (lists[i].print != NULL) lists[i].print(&manual);
    else manual_page(&manual, dashboard);
    return EXIT_HOLDS;
}
