/* Prints `list settings` and `list statements` from the tables that define their rows. */
#include "cli/topic_list.h"

#include "cli/option_help.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/text.h"
#include "core/base/topic.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/scenario/condition.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/subject_trace.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"

static const struct {
    const char *name, *heading;
} topics[] = {
#define X(symbol, name, heading) { name, heading },
    TOPICS(X)
#undef X
};

/* The rows of one topic. */
struct section {
    enum topic topic;
    bool is_brief;      /* only the common rows */
    struct manual *out; /* NULL: the rows are only counted */
    int row_count;
};

struct topic_list {
    const char *name;
    void (*print_introduction)(struct manual *out);
    /* Calls add_row() for each row of the list, whatever its topic. */
    void (*add_rows)(struct section *section);
};

static void add_row(struct section *self, struct listing listing, const char *syntax,
                    const char *help) {
    if (listing.topic != self->topic || (self->is_brief && !listing.is_common))
        return;

    if (self->out != NULL && self->row_count == 0)
        manual_print_heading(self->out, topics[self->topic].heading);
    if (self->out != NULL)
        manual_print_row(self->out, syntax, help);
    self->row_count++;
}

/* ---- settings ---- */

static void introduce_settings(struct manual *out) {
    manual_print_paragraphs(
        out,
        "One --set accepts several settings: --set lease=2s,unsafe. DUR is " DURATION_SYNTAX ".\n");
}

static void add_setting(struct section *section, const struct option_row *row) {
    struct text syntax = text_local(60), help = text_local(OPTION_HELP_BYTES);
    option_row_append_syntax(row, &syntax);
    option_help_append(NULL, row, &help);
    add_row(section, row->listing, syntax.data, help.data);
}

/* Returns true if no command before command_set.list[command] shares the row. */
static bool is_first_use(int command, const struct option_row *row) {
    while (command-- > 0) {
        if (subcommand_find_row(command_set.list[command], row->name) == row)
            return false;
    }

    return true;
}

static void print_election_notes(struct manual *out) {
    manual_print_heading(out, "POLICY: the votes that a leader needs");
    for (enum quorum_policy i = 0; i < QUORUM_COUNT; i++)
        manual_print_row(out, quorum_table[i].name, quorum_table[i].help);

    manual_print_heading(out, "Timer constraints (R is one round of the ring)");
#define X(symbol, formula, why) manual_print_row(out, formula, why);
    TIMER_INEQUALITIES(X)
#undef X
}

static void add_settings(struct section *section) {
    for (enum setting i = 0; i < settings_count(); i++) {
        if ((ALL_SETTINGS >> i & 1) != 0 && setting_info_of(i)->listing.topic == section->topic)
            add_setting(section, option_of_setting(i));
    }

    for (int command = 0; command_set.list[command] != NULL; command++) {
        const struct option_row *rows[OPTIONS_MAX];
        const int count = subcommand_get_options(command_set.list[command], rows);
        for (int i = 0; i < count; i++) {
            if (rows[i]->is_setting && rows[i]->type != TAKES_SETTING &&
                rows[i]->listing.topic == section->topic && is_first_use(command, rows[i]))
                add_setting(section, rows[i]);
        }
    }

    if (section->topic == TOPIC_ELECTION && !section->is_brief && section->out != NULL)
        print_election_notes(section->out);
}

const struct topic_list settings_list = { "settings", introduce_settings, add_settings };

/* ---- statements ---- */

static void introduce_statements(struct manual *out) {
    manual_print_paragraphs(out, help_text("statements"));
}

/* Conditions and selectors are labelled, except where the heading says what they are. */
static void add_statements(struct section *section) {
    const struct command_info *command;
    for (int i = 0; (command = subjects_command_at(i)) != NULL; i++)
        add_row(section, command->listing, command->syntax, command->help);
    for (const struct syntax_help *row = statement_help; row->syntax != NULL; row++)
        add_row(section, row->listing, row->syntax, row->help);

    const struct condition_info *condition;
    const char *label = section->topic == TOPIC_CONDITIONS ? "" : "CONDITION: ";
    for (int i = 0; (condition = subjects_condition_at(i)) != NULL; i++)
        add_row(section, condition->listing, condition->syntax,
                text_temp("%s%s", label, condition->help));

    label = section->topic == TOPIC_SELECTORS ? "" : "WHO: ";
    for (const struct syntax_help *row = selector_help; row->syntax != NULL; row++)
        add_row(section, row->listing, row->syntax, text_temp("%s%s", label, row->help));
}

const struct topic_list statements_list = { "statements", introduce_statements, add_statements };

/* ---- both ---- */

bool topic_list_get_topic(const struct topic_list *self, int nth, const char **name,
                          const char **heading) {
    for (enum topic i = 0; i < TOPIC_COUNT; i++) {
        struct section section = { .topic = i };
        self->add_rows(&section);
        if (section.row_count > 0 && nth-- == 0) {
            *name = topics[i].name;
            *heading = topics[i].heading;
            return true;
        }
    }

    *name = ALL_TOPICS;
    *heading = "Every topic";
    return nth == 0;
}

void topic_list_append_topics(const struct topic_list *self, struct text *out) {
    const char *name, *heading;
    for (int i = 0; topic_list_get_topic(self, i, &name, &heading); i++)
        text_appendf(out, "%s%s", i == 0 ? "" : text_equal(name, ALL_TOPICS) ? " or " : ", ", name);
}

void topic_list_print(const struct topic_list *self, const char *topic, struct manual *out) {
    self->print_introduction(out);
    for (enum topic i = 0; i < TOPIC_COUNT; i++) {
        if (topic == NULL || text_equal(topic, ALL_TOPICS) || text_equal(topic, topics[i].name))
            self->add_rows(&(struct section){ i, .is_brief = topic == NULL, .out = out });
    }
    if (topic != NULL)
        return;

    struct text names = text_local(300);
    topic_list_append_topics(self, &names);
    manual_print_heading(out, text_temp("More, with `ringleader list %s TOPIC`", self->name));
    manual_print_wrapped(out, "  ", names.data);
}
