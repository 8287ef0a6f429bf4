/* The man page.  What several commands take is told once, under OPTIONS. */
#include <string.h>

#include "commands.h"

/* When this version was made; a man page has to say. */
#define PAGE_DATE "2026-12-23"

/* What no table has, in roff. */
#define SYNOPSIS                                                                                   \
    ".SH SYNOPSIS\n"                                                                               \
    ".B ringleader\n.RI [ OPTIONS ]\n.RI [ SCENARIO ]\n.RB [ \\-\\-\n.IR PROGRAM ...]\n.br\n"      \
    ".B ringleader\n.I COMMAND\n.RI [ OPTIONS ]\n.RI [ FILE ...]\n.br\n"                           \
    ".B ringleader help\n.RI [ TOPIC ]\n"                                                          \
    ".SH DESCRIPTION\n"                                                                            \
    "Two to ten nodes on a ring elect a leader, while you kill it, cut it off, and ask why.\n"     \
    "Without a command\n.B ringleader\nopens the dashboard with five nodes:\n"                     \
    ".B K\nkills the leader,\n.B ?\\&\nshows the other keys,\n.B q\nquits.\n"                      \
    "The other commands need no screen: they play scenarios, search random runs or all runs for\n" \
    "failures, and judge what was recorded.\n"                                                     \
    ".PP\n"                                                                                        \
    "Nodes can run a program of yours instead of the built-in election. It comes after\n"          \
    ".BR \\-\\- ,\nand reads and writes lines of JSON; see\n.BR \"ringleader help nodes\" .\n"

#define ENVIRONMENT                                                                                \
    ".TP\n.B NO_COLOR\nIf it is set and not empty, nothing is drawn or printed in colour.\n"       \
    ".TP\n.B TMPDIR\nWhere nodes that run programs get their folders; without it\n.IR /tmp .\n"    \
    ".TP\n.B XDG_CONFIG_HOME\nWhere choices are remembered; without it\n.IR \\(ti/.config .\n"     \
    ".SH FILES\n"                                                                                  \
    ".TP\n.I $XDG_CONFIG_HOME/ringleader/config\n"                                                 \
    "Theme and speed of the dashboard, written by its command\n.BR :remember .\n"                  \
    "No other command depends on it.\n"                                                            \
    ".TP\n.I /usr/local/share/ringleader\n"                                                        \
    "The built-in scenarios, programs and pages of the manual as files, to copy from; in\n"        \
    ".I /usr/share\nwhen a package brought them. The program itself does not need them.\n"

static const struct {
    const char *command, *help;
} examples[] = {
    { "ringleader -n 3 --quorum majority", "The dashboard, with three nodes and another policy." },
    { "ringleader run leader-dies --engine sim --seed 7",
      "A scenario as a test: done at once, and the same each time." },
    { "ringleader sweep --seeds 1..500 --format junit > report.xml",
      "Five hundred runs with random faults, and a report for CI." },
    { "ringleader check -n 3 --partitions 1 --quorum none",
      "All that can happen to three nodes that count no votes, and the shortest way to two "
      "leaders." },
    { "ringleader new raft.py && ringleader -n 3 -- python3 raft.py",
      "A program of your own in each node." },
};

/* Two columns, the left one so wide.  What is wider stands above its text. */
static const struct column indented[] = { { "", 4 }, { "", 0 } };
static const struct column narrow[] = { { "", 13 }, { "", 0 } };
static const struct column middle[] = { { "", 22 }, { "", 0 } };
static const struct column wide[] = { { "", 28 }, { "", 0 } };

/* Each command has its own formats. */
static bool is_shared(int option) {
    const int on = option_rows[option].on;
    return (on & (on - 1)) != 0 && option != OPTION_FORMAT;
}

/* Those of several commands, by name; not help and version, which all have. */
static void put_shared(struct manual *self, int command) {
    struct text names = text_local(1000);
    for (int i = 0; i < OPTION_COUNT; i++) {
        if (!is_shared(i) || option_rows[i].on == ON_ALL || !option_belongs(i, command)) continue;
        text_addf(&names, "%s --%s", names.length > 0 ? "," : "Also, as described under OPTIONS:",
                  option_rows[i].name);
    }
    if (names.length == 0) return;
    text_add(&names, ".\n");
    manual_lines(self, names.at);
}

static void put_command(struct manual *self, int command) {
    const struct command_row *row = &command_rows[command];
    struct text usage = text_local(100);
    text_addf(&usage, "ringleader %s %s", row->name, row->syntax);
    manual_head(self, usage.at);
    manual_lines(self, row->help);
    print(self->out, "\n");
    for (int i = 0; i < OPTION_COUNT; i++) {
        if (i == OPTION_KILLS && command == APP_CHECK) manual_lines(self, MANUAL_BOUNDS ":\n");
        if (option_belongs(i, command) && !is_shared(i)) manual_option(self, i, command);
    }
    put_shared(self, command);
    if (manual_notes(command) != NULL) manual_lines(self, manual_notes(command));
    if (command == APP_LIST) {
        manual_lines(self, "WHAT is one of these:\n");
        manual_lists(self);
    } else if (command == APP_SWEEP) {
        manual_lines(self, MANUAL_FAULTS ":\n");
        manual_faults(self);
    }
}

static void put_options(struct manual *self) {
    manual_section(self, "OPTIONS");
    for (int i = 0; i < OPTION_COUNT; i++) {
        int command = 0;
        while (command < APP_COMMAND_COUNT && !option_belongs(i, command)) command++;
        if (is_shared(i)) manual_option(self, i, command);
    }
    manual_lines(self, "DUR is " DURATION_SYNTAX ".\n");
    manual_head(self, "POLICY, whose votes a leader needs");
    manual_policies(self);
}

static void put_examples(struct manual *self) {
    manual_section(self, "EXAMPLES");
    self->columns = indented;
    for (size_t i = 0; i < sizeof examples / sizeof examples[0]; i++) {
        manual_row(self, examples[i].command, examples[i].help);
    }
}

static void put_topics(struct manual *self) {
    manual_section(self, "SEE ALSO");
    manual_lines(self, "The pages of the manual, by ringleader help PAGE:\n");
    self->columns = narrow;
    manual_topics(self);
}

void manual_page(struct manual *self, const struct manual_of_dashboard *dashboard) {
    self->form = MANUAL_ROFF;
    self->columns = middle;
    print(self->out, ".TH RINGLEADER 1 " PAGE_DATE " \"%s\"\n.ad l\n.nh\n", program_version);
    print(self->out, ".SH NAME\nringleader \\- %s\n" SYNOPSIS, manual_title);
    manual_section(self, "COMMANDS");
    for (int i = 0; i < APP_COMMAND_COUNT; i++) put_command(self, i);
    put_options(self);
    manual_section(self, "SCENARIOS");
    manual_lines(self, "A scenario has one statement per line. Those that set something come "
                       "first: the names of options\nwithout their dashes (nodes 5, lease 2s). "
                       "Then come lines with a time, 2s from the start or +200ms\nfrom the line "
                       "before, and what is to happen or is expected.\n");
    self->columns = wide;
    manual_statements(self);
    manual_section(self, "KEYS");
    self->columns = narrow;
    dashboard->keys(self);
    self->columns = middle;
    dashboard->scripts(self);
    manual_section(self, "EXIT STATUS");
    self->columns = narrow;
    manual_exit_codes(self);
    manual_section(self, "ENVIRONMENT");
    print(self->out, ENVIRONMENT);
    put_examples(self);
    put_topics(self);
}
