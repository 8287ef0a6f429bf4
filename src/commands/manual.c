#include "commands.h"

#include <string.h>

const char manual_title[] = "a leader election you can watch, break and prove, in a terminal";

/* What options do not say, below them. */
static const char *const notes[APP_COMMAND_COUNT] = {
    [APP_TUI] =
        "Several scenarios are the acts of a lecture; `course` opens the first lesson that is\n"
        "not done yet (ringleader help teaching).\n",
    [APP_SWEEP] =
        "Each seed switches some kinds of faults on; when they stop, a leader must emerge in "
        "time.\n"
        "What shards print with --format json is added up by: cat FILE... | ringleader sweep "
        "--merge\n",
    [APP_COMPARE] =
        "SETTINGS is SETTING=VALUE,... or as-is: the scenario with another header (ringleader\n"
        "list statements); name=WORD heads its row. --SETTING VALUE is for all worlds.\n"
        "Without any engine it is sim, without any seed 1:\n\n"
        "  ringleader compare leader-dies\n"
        "  ringleader compare leader-dies --with as-is --with lease=2s\n"
        "  ringleader compare lossy-ring --seeds 1..20\n\n"
        "The table: when somebody first led, how long nobody did and how long two at once, how\n"
        "often a node came to lead, messages on all hops, writes of a leader refused for an old\n"
        "fencing token. CSV and JSON have a row for every run.\n",
    [APP_GRADE] =
        "The program stands behind --. Any scenario is an exercise; a sweep and `check` always\n"
        "belong to it. Exit code 0 for full points, else 1; 3 and no points if it is too slow.\n"
        "To build Raft's election in four steps (ringleader help teaching):\n\n"
        "  ringleader new build-raft.ring\n"
        "  ringleader grade build-raft -- python3 node.py\n",
    [APP_NEW] = "NAME.ring is a copy of the built-in scenario of that name: new build-raft.ring\n",
    [APP_CHECK] =
        "Times are in ticks: a message arrives within its tick, or up to --hop later, in any\n"
        "order with everything else.\n",
};

const char *manual_notes(int command) {
    return notes[command];
}

/* ---- one table, three forms ----------------------------------------------------------- */

static const struct column two_columns[] = { { "name", 28 }, { "help", 0 } };

/* In roff a character that is an order is written as what it looks like, and a hyphen can be
 * copied; no line is an order by accident. */
static void put_roff(FILE *out, const char *text) {
    static const char signs[] = "-\\\"'`^~";
    static const char *const escaped[] = {
        "\\-", "\\e", "\\(dq", "\\(aq", "\\(ga", "\\(ha", "\\(ti"
    };
    if (*text == '.') fputs("\\&", out);
    for (; *text != '\0'; text++) {
        const char *sign = strchr(signs, *text);
        if (sign != NULL) fputs(escaped[sign - signs], out);
        else fputc(*text, out);
        if (text[0] == '\n' && text[1] == '.') fputs("\\&", out);
    }
}

/* The rows of a table stand close together. */
static void end_table(struct manual *self) {
    if (self->rows > 1) fputs(".PD\n", self->out);
    self->rows = 0;
}

void manual_section(struct manual *self, const char *title) {
    end_table(self);
    print(self->out, ".SH \"%s\"\n", title);
    self->begun = false;
}

void manual_head(struct manual *self, const char *text) {
    self->section = text;
    if (self->form == MANUAL_TEXT && self->begun) print(self->out, "\n");
    const bool asks = text[strlen(text) - 1] == '?';
    if (self->form == MANUAL_TEXT) print(self->out, asks ? "%s\n" : "%s:\n", text);
    self->begun = self->form != MANUAL_ROFF;
    if (self->form != MANUAL_ROFF) return;
    end_table(self);
    fputs(".SS \"", self->out);
    put_roff(self->out, text);
    fputs("\"\n", self->out);
}

static void row_json(struct manual *self, const char *const *cells) {
    struct json *json = &self->json;
    json_begin(json, NULL, '{');
    if (self->section != NULL) json_put(json, "section", self->section);
    for (int i = 0; cells[i] != NULL; i++) {
        const char *cell = cells[i];
        if (self->columns[i].width != COLUMN_WORDS) {
            json_put(json, self->columns[i].name, cell);
            continue;
        }
        json_begin(json, self->columns[i].name, '[');
        while (*cell != '\0') {
            char word[60];
            const size_t length = strcspn(cell, " ");
            snprintf(word, sizeof word, "%.*s", (int)length, cell);
            json_put(json, NULL, (const char *)word);
            cell += length + strspn(cell + length, " ");
        }
        json_end(json, ']');
    }
    json_end(json, '}');
}

static void row_text(struct manual *self, const char *const *cells) {
    const int indented = self->section != NULL ? 2 : 0;
    print(self->out, "%*s", indented, "");
    for (int i = 0; cells[i] != NULL; i++) {
        const struct column *column = &self->columns[i];
        const bool last = cells[i + 1] == NULL || column[1].width < 0;
        const int width = last ? 0 : column->width - (i == 0 ? indented : 0);
        char label[20];
        snprintf(label, sizeof label, "%s:", column->name);
        if (column->width < 0) print(self->out, "   %-4s %s", label, cells[i]);
        else print(self->out, "%-*s", width, cells[i]);
        print(self->out, last ? "\n" : " ");
    }
}

static void row_roff(struct manual *self, const char *const *cells) {
    if (++self->rows == 2) fputs(".PD 0\n", self->out);
    print(self->out, ".TP %d\n", self->columns[0].width);
    fputs(".B \"", self->out);
    put_roff(self->out, cells[0] + strspn(cells[0], " "));
    fputs("\"\n", self->out);
    for (int i = 1; cells[i] != NULL; i++) {
        put_roff(self->out, cells[i]);
        fputc('\n', self->out);
    }
}

void manual_cells(struct manual *self, const char *const *cells) {
    switch (self->form) {
    case MANUAL_TEXT: row_text(self, cells); break;
    case MANUAL_ROFF: row_roff(self, cells); break;
    case MANUAL_JSON: row_json(self, cells); break;
    }
    self->begun = true;
}

void manual_lines(struct manual *self, const char *text) {
    if (self->form == MANUAL_JSON) return;
    end_table(self);
    if (self->begun) fputs(self->form == MANUAL_ROFF ? ".PP\n" : "\n", self->out);
    self->begun = true;
    if (self->form == MANUAL_ROFF) put_roff(self->out, text);
    else fputs(text, self->out);
}

/* ---- --help ------------------------------------------------------------------------- */

void manual_option(struct manual *self, int option, int command) {
    const struct option_row *row = &option_rows[option];
    char left[60], letter[8] = "    ", formats[80];
    const char *words[OPTION_WORDS_MAX];
    if (row->letter != '\0') snprintf(letter, sizeof letter, "-%c, ", row->letter);
    snprintf(left, sizeof left, "%s--%s %s", letter, row->name, row->argument);
    struct text text = text_in(formats, sizeof formats);
    if (option == OPTION_FORMAT) words_join(words, option_words(option, command, words), &text);
    manual_row(self, left, option == OPTION_FORMAT ? formats : row->help);
}

void manual_policies(struct manual *self) {
    for (unsigned i = 0; i < QUORUM_COUNT; i++) {
        const enum quorum_policy policy = (enum quorum_policy)i;
        manual_row(self, quorum_name(policy), quorum_help(policy));
    }
}

void manual_faults(struct manual *self) {
#define X(symbol, name, policies, help)                                                            \
    manual_row(self, (policies) == BY_ALL ? name : name " *", help);
    FAULT_KINDS(X)
#undef X
}

void manual_exit_codes(struct manual *self) {
#define X(symbol, number, help) manual_row(self, #number, help);
    EXIT_CODES(X)
#undef X
    manual_row(self, "128+n", "ended by signal n");
}

static void put_options(struct manual *self, int command) {
    bool times = false;
    if (command == APP_CHECK) manual_head(self, MANUAL_BOUNDS);
    for (int i = OPTION_KILLS; i < OPTION_COUNT; i++) {
        if (option_belongs(i, command)) manual_option(self, i, command);
    }
    manual_head(self, "Options");
    for (int i = 0; i < OPTION_KILLS; i++) {
        if (!option_belongs(i, command)) continue;
        manual_option(self, i, command);
        times |= strcmp(option_rows[i].argument, "DUR") == 0;
    }
    if (times) manual_lines(self, "DUR is " DURATION_SYNTAX ".\n");
    if (!option_belongs(SETTING_QUORUM, command)) return;
    manual_head(self, "POLICY, whose votes a leader needs");
    manual_policies(self);
}

void manual_topics(struct manual *self) {
    for (int i = 0; i < manual_page_count; i++) {
        manual_row(self, manual_pages[i].name, manual_pages[i].title);
    }
}

static void put_command(struct manual *self, int command) {
    const struct command_row *row = &command_rows[command];
    print(self->out, "Usage: ringleader %s %s\n\n  %s\n", row->name, row->syntax, row->help);
    self->begun = true;
    put_options(self, command);
    if (strstr(row->syntax, "SCENARIO") != NULL) {
        manual_lines(self, "SCENARIO is a file, or a built-in one: ringleader list scenarios.\n");
    }
    if (notes[command] != NULL) manual_lines(self, notes[command]);
    if (command == APP_LIST) {
        manual_head(self, "WHAT");
        manual_lists(self);
    } else if (command == APP_HELP) {
        manual_head(self, "TOPIC, or the name of a command");
        manual_topics(self);
    }
    if (command == APP_GRADE) {
        manual_head(self, "PROPERTY, as in `points 5 sweep`");
#define X(symbol, word, title) manual_row(self, word, title);
        CRITERIA(X)
#undef X
    }
    if (command == APP_SWEEP) {
        manual_head(self, MANUAL_FAULTS);
        manual_faults(self);
    }
    if ((ON_EXAMINES >> command & 1) == 0) return;
    manual_head(self, "Exit codes");
    manual_exit_codes(self);
}

static void put_overview(struct manual *self) {
    const struct column wide[] = { { "command", 32 }, { "help", 0 } };
    const struct column narrow[] = { { "command", 24 }, { "help", 0 } };
    struct text left = text_local(80);
    print(self->out, "ringleader - %s\n", manual_title);
    self->begun = true;
    self->columns = wide;
    manual_head(self, "Begin here");
    manual_row(self, "ringleader", "five nodes: K kills the leader, ? helps, q quits");
    manual_row(self, "ringleader tui first-election", "a five-minute lesson");
    manual_row(self, "ringleader run leader-dies", "a failure as a test, without a screen");
    self->columns = narrow;
    manual_head(self, "Commands (ringleader COMMAND --help tells more)");
    for (int i = 0; i < APP_COMMAND_COUNT; i++) {
        const char *operands = strchr(command_rows[i].syntax, ' ');
        if (operands == NULL) operands = command_rows[i].syntax;
        if (strcmp(operands, "[OPTIONS]") == 0) operands = "";
        left = text_in(left.at, left.bytes);
        text_addf(&left, "%-8s %s", command_rows[i].name, operands + strspn(operands, " "));
        manual_row(self, left.at, command_rows[i].help);
    }
    manual_head(self, "The manual (ringleader help PAGE)");
    manual_topics(self);
}

void manual_help(FILE *out, int command, const struct manual_of_dashboard *dashboard) {
    struct manual manual = { .out = out, .columns = two_columns };
    if (command == APP_COMMAND_COUNT) put_overview(&manual);
    else put_command(&manual, command);
    if (command == APP_TUI || command == APP_REPLAY) dashboard->scripts(&manual);
}

void manual_statements(struct manual *self) {
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        const enum setting setting = (enum setting)i;
        char syntax[40];
        snprintf(syntax, sizeof syntax, "%s %s", setting_word(setting), setting_argument(setting));
        if (self->form == MANUAL_ROFF && option_rows[i].on != 0) continue; /* told as an option */
        manual_row(self, syntax, setting_help(setting));
    }
    const char *syntax, *help;
    for (int i = 0; statement_help(i, &syntax, &help); i++) manual_row(self, syntax, help);
}
