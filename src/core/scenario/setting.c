/* Table-driven parsing, merging and printing of settings. */
#include "core/scenario/setting.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/scenario/subject_scenario.h"
#include "core/election/timers.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_settings.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/node_names.h"
#include "core/trace/subject.h"

static const struct setting_info common_settings[] = {
#define X(symbol, listed, member, type, word, short_option, argument, help)                        \
    { word,                                                                                        \
      argument,                                                                                    \
      help,                                                                                        \
      VALUE_##type,                                                                                \
      member,                                                                                      \
      .listing = listed,                                                                           \
      .option_letter = (short_option),                                                             \
      .is_option = (SETTINGS_WITHOUT_OPTION >> SETTING_##symbol & 1) == 0 },
#define AT SETTING_MEMBER
    SETTINGS(X)
#undef AT
#undef X
};

/* Returns the subject-defined setting with this number, or NULL after the last.  Sets *end to the
 * number of settings visited, including the common ones. */
static const struct setting_info *find_custom_setting(unsigned number, unsigned *end) {
    const struct setting_info *listed = NULL;
    *end = SETTING_CUSTOM;

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct setting_info *info = subject_settings_of(*each)->entries;
        if (info == NULL || info == listed)
            continue;

        for (listed = info; info->name != NULL; info++) {
            if ((*end)++ == number)
                return info;
        }
    }

    return NULL;
}

unsigned settings_count(void) {
    unsigned count;
    const struct setting_info *one_too_many = find_custom_setting(SETTINGS_MAX, &count);
    REQUIRE(one_too_many == NULL);
    return count;
}

const struct setting_info *setting_info_of(enum setting setting) {
    if (setting < SETTING_CUSTOM)
        return &common_settings[setting];

    unsigned end;
    const struct setting_info *info = find_custom_setting(setting, &end);
    REQUIRE(info != NULL);
    return info;
}

uint64_t settings_supported_by(const struct subject *subject) {
    const struct subject_settings *hooks = subject_settings_of(subject);
    const struct setting_info *next = hooks->entries;
    uint64_t supported = ~SETTINGS_CUSTOM_MASK;
    if (!subject->has_known_rules)
        supported &= ~SETTINGS_BUILT_IN_ONLY | hooks->included;
    if (!subject->runs_command)
        supported &= ~SETTINGS_EXTERNAL_ONLY;
    if (subject->sends_packets)
        supported &= ~SETTING_BIT(RING);
    if (!subject->speaks_node_protocol)
        supported &= ~SETTING_BIT(LEADER_SENDS);

    for (enum setting i = SETTING_CUSTOM; next != NULL && next->name != NULL; i++) {
        if (setting_info_of(i) == next) {
            supported |= UINT64_C(1) << i;
            next++;
        }
    }

    return supported & ~hooks->excluded;
}

/* Returns true if the value is free text that only the command line accepts, and needs quoting. */
static bool is_free_text(enum setting setting) {
    const enum setting_type type = setting_info_of(setting)->type;
    return type == VALUE_COMMAND || type == VALUE_COMMANDS || type == VALUE_PATTERN ||
           type == VALUE_PATHS || type == VALUE_PORTS;
}

bool setting_is_repeatable(enum setting setting) {
    const enum setting_type type = setting_info_of(setting)->type;
    return setting == SETTING_BREAK || type == VALUE_COMMANDS || type == VALUE_PATTERN ||
           type == VALUE_PATHS || type == VALUE_PORTS;
}

uint64_t settings_command_line_only(void) {
    uint64_t bits = 0;
    for (enum setting i = SETTING_CUSTOM; i < settings_count(); i++)
        bits |= (uint64_t)is_free_text(i) << i;
    return bits;
}

const char *setting_name(enum setting setting) {
    return setting_info_of(setting)->name;
}

const char *setting_prefix(enum setting setting) {
    return setting_info_of(setting)->is_option ? "--" : "--set ";
}

int setting_choices(enum setting setting, const char *choices[SETTING_CHOICES_MAX]) {
    const char *const *listed = setting_info_of(setting)->choices;
    int count = 0;
    if (setting == SETTING_QUORUM) {
        for (; count < QUORUM_COUNT; count++)
            choices[count] = quorum_table[count].name;
    } else if (setting == SETTING_ENGINE) {
        /* The engine after ENGINE_SIM is the model checker's, which cannot be chosen. */
        for (; count <= ENGINE_SIM; count++)
            choices[count] = engine_name((enum engine_kind)count);
    } else if (listed != NULL) {
        for (; count < SETTING_CHOICES_MAX && listed[count] != NULL; count++)
            choices[count] = listed[count];
    } else if (setting == SETTING_BREAK) {
        for (; count < RULE_COUNT; count++)
            choices[count] = rule_table[count].name;
        choices[count++] = "none";
    }

    return count;
}

void settings_init(struct settings *self) {
    memset(self, 0, sizeof *self);
    self->nodes = 5;
    self->timers.drift_ppm = DRIFT_PPM_DEFAULT;
}

/* ---- reading --------------------------------------------------------------------------------- */

static const struct removed_word removed_rules[] = {
    { "term-at-once", .new_name = "immediate-term" },
    {},
};

/* Reads the rest of the line as names of rules to break.  `none` restores all rules that were
 * broken before it. */
static bool read_rules(struct reader *in, struct settings *self) {
    const char *choices[SETTING_CHOICES_MAX];
    const int count = setting_choices(SETTING_BREAK, choices);

    for (;;) {
        if (removed_word_reject(in, removed_rules))
            return false;

        const int choice = reader_choice(in, choices, count);
        if (choice < 0)
            break;

        self->break_none |= choice == RULE_COUNT; /* `none` comes after the rules */
        if (choice == RULE_COUNT)
            self->broken_rules = (struct rule_set){};
        else
            self->broken_rules = rule_set_with(self->broken_rules, (enum rule)choice);
        if (!reader_has_word(in))
            return true;
    }

    /* There are too many rules to list them in the message. */
    if (!reader_has_word(in))
        return reader_fail_with(in, "expected a rule (ringleader list rules)");

    struct text word = text_local(40);
    text_append_n(&word, in->text + in->word_start, in->word_end - in->word_start);
    const char *nearest = text_closest_match(word.data, choices, (size_t)count);
    return reader_failf(in, "unknown rule `%s`%s (ringleader list rules)", word.data,
                        nearest != NULL ? text_temp("; did you mean `%s`?", nearest) : "");
}

static bool read_voters(struct reader *in, struct settings *self) {
    uint8_t node;
    self->programs.voters = SET_EMPTY;
    while (reader_node(in, &node))
        self->programs.voters = set_with(self->programs.voters, node);

    memcpy(self->voter_column, in->node_column, sizeof self->voter_column);
    return !set_is_empty(self->programs.voters);
}

/* Reads the value of a setting that has its own syntax. */
static bool read_other(struct reader *in, enum setting setting, struct settings *self) {
    int64_t number;
    uint8_t node;
    switch (setting) {
    case SETTING_NODES:
        if (!reader_int(in, "a number from 2 to 10", NODES_MIN, NODES_MAX, &number))
            return false;
        self->nodes = (uint8_t)number;
        return true;
    case SETTING_DRIFT:
        return reader_int(in, "a number of ppm from 0 to 500000", 0, DRIFT_PPM_MAX,
                          &self->timers.drift_ppm);
    case SETTING_RING:
        self->ring.count = 0;

        /* The reader rejects duplicate nodes, so the array cannot overflow.  It also records the
         * column of each name, for settings_check_ring(). */
        while (reader_node(in, &node))
            self->ring.node[self->ring.count++] = node;
        memcpy(self->ring.column, in->node_column, sizeof self->ring.column);
        /* With too few names, the caller's reader_fail() reports that a node was expected. */
        return self->ring.count >= NODES_MIN;
    case SETTING_VOTERS:
        return read_voters(in, self);
    case SETTING_SEED:
        return reader_seed(in, &self->seed);
    case SETTING_BREAK:
        return read_rules(in, self);
    default:
        return setting_info_of(setting)->read(in, self);
    }
}

/* Reads the rest of the line as the value of this setting, and stores it in *self.  An error about
 * the value points at its beginning. */
static bool read_value(struct reader *in, enum setting setting, struct settings *self) {
    const struct setting_info *info = setting_info_of(setting);
    const struct reader before = *in;
    void *member = (char *)self + info->offset;
    const char *choices[SETTING_CHOICES_MAX], *problem = NULL;
    int choice;

    switch (info->type) {
    case VALUE_FLAG:
        *(bool *)member = true;
        break;
    case VALUE_TIMER:
    case VALUE_LIMIT:
        if (!reader_duration(in, member))
            return reader_fail(in);
        if (info->type == VALUE_LIMIT && *(int64_t *)member == 0)
            *(int64_t *)member = LIMIT_ZERO_US;
        if (*(int64_t *)member <= 0)
            problem = "a timer must be longer than 0";
        break;
    case VALUE_WORD:
        if (!reader_file_name(in, member, info->bytes))
            return reader_fail(in);
        if (setting == SETTING_NAMES)
            problem = node_names_validate(member);
        break;
    case VALUE_COMMAND:
    case VALUE_COMMANDS:
    case VALUE_PATTERN:
    case VALUE_PATHS:
    case VALUE_PORTS:
        problem = info->unsupported_message != NULL
                      ? info->unsupported_message
                      : "what a node runs is chosen on the command line: ringleader ... -- PROGRAM";
        break;
    case VALUE_CHOICE:
        choice = reader_choice(in, choices, setting_choices(setting, choices));
        if (choice < 0)
            return reader_fail(in);
        if (setting == SETTING_QUORUM)
            self->quorum = (enum quorum_policy)choice;
        else if (setting == SETTING_ENGINE)
            self->engine = (enum engine_kind)choice;
        else
            text_copy(member, info->bytes, choices[choice]);
        break;
    case VALUE_OTHER:
    case VALUE_LIST:
        if (!read_other(in, setting, self))
            return reader_fail(in);
    }

    if (problem == NULL)
        return reader_end(in);

    *in = before;
    return reader_fail_with(in, problem);
}

bool settings_read(struct settings *self, struct reader *in, uint32_t line) {
    for (enum setting i = 0; i < settings_count(); i++) {
        const bool is_repeated = settings_have(self, i);
        if (is_repeated && i != SETTING_BREAK && reader_word_equals(in, setting_name(i)))
            return reader_failf(in, "`%s` is specified twice; first on line %u", setting_name(i),
                                self->line[i]);
        if (!reader_word(in, setting_name(i)))
            continue;
        if (!is_repeated)
            self->line[i] = line;

        self->specified_mask |= UINT64_C(1) << i;
        return read_value(in, i, self);
    }

    (void)removed_word_report(
        in, subjects_find_removed_setting(in->text + in->word_start, in->length - in->word_start));
    return reader_fail(in);
}

/* Trims a shell command and stores it in `text`, which is part of the setting's value.  The program
 * `none` is stored as "", the built-in election.  Fails if the command is empty or too long. */
static bool set_command(struct settings *self, enum setting setting, struct text text,
                        const char *command, struct statement_error *error) {
    command += strspn(command, " ");
    size_t length = strlen(command);
    while (length > 0 && command[length - 1] == ' ')
        length--;

    text_append_n(&text, command, length);
    self->specified_mask |= UINT64_C(1) << setting;
    self->line[setting] = 0;
    if (setting == SETTING_PROGRAM && text_equal(text.data, "none"))
        text.data[0] = '\0';
    if (text.truncated)
        return statement_fail(error, 1, "the command is longer than %d bytes", PROGRAM_BYTES - 1);

    if (length == 0 && setting_info_of(setting)->expected != NULL)
        return statement_fail(error, 1, "expected %s", setting_info_of(setting)->expected);

    return length > 0 ||
           statement_fail(error, 1, "expected a program, such as ./raft or python3 raft.py");
}

static bool add_command(struct settings *self, enum setting setting, const char *command,
                        struct statement_error *error) {
    const struct setting_info *info = setting_info_of(setting);
    char *commands = (char *)self + info->offset;
    for (size_t at = 0; at < info->bytes; at += PROGRAM_BYTES) {
        if (commands[at] == '\0')
            return set_command(self, setting, text_init(commands + at, PROGRAM_BYTES), command,
                               error);
    }

    return statement_fail(error, 1, "at most %d are allowed", (int)(info->bytes / PROGRAM_BYTES));
}

static bool add_pattern(struct settings *self, enum setting setting, const char *pattern,
                        struct statement_error *error) {
    const struct setting_info *info = setting_info_of(setting);
    char *stored = (char *)self + info->offset;
    const size_t used = strlen(stored);
    if (pattern[0] == '\0' || strlen(pattern) >= info->bytes || strchr(pattern, '\n') != NULL)
        return statement_fail(error, 1, "expected a part of a line, of 1 to %d bytes",
                              (int)info->bytes - 1);

    self->specified_mask |= UINT64_C(1) << setting;
    return text_format_exact(stored + used, info->bytes - used, "%s%s", used > 0 ? "\n" : "",
                             pattern) ||
           statement_fail(error, 1, "the combined patterns exceed %d bytes", (int)info->bytes - 1);
}

static bool add_path(struct settings *self, enum setting setting, const char *path,
                     struct statement_error *error) {
    const struct setting_info *info = setting_info_of(setting);
    char *paths = (char *)self + info->offset;
    const size_t used = strlen(paths);
    if (path[0] == '\0' || strpbrk(path, "\t\r\n") != NULL)
        return statement_fail(error, 1, "expected the name of a file, without tabs or line breaks");

    struct text rest = text_init(paths + used, info->bytes - used);
    text_append(&rest, used > 0 ? "\n" : "");
    text_append(&rest, path);
    self->specified_mask |= UINT64_C(1) << setting;
    return !rest.truncated || statement_fail(error, 1, "the combined file names exceed %d bytes",
                                             (int)info->bytes - 1);
}

enum { LINE_BYTES = 600 }; /* enough to name all rules */

bool settings_set(struct settings *self, enum setting setting, const char *value,
                  struct statement_error *error) {
    struct text copy = text_local(LINE_BYTES);
    const struct setting_info *info = setting_info_of(setting);
    if (info->type == VALUE_COMMAND)
        return set_command(self, setting, text_init((char *)self + info->offset, info->bytes),
                           value, error);
    if (info->type == VALUE_COMMANDS)
        return add_command(self, setting, value, error);
    if (info->type == VALUE_PATTERN)
        return add_pattern(self, setting, value, error);
    if (info->type == VALUE_PATHS)
        return add_path(self, setting, value, error);

    text_append(&copy, value);
    /* In an option, `+` joins the values that a file separates by blanks: --set ring=A+C+B. */
    for (size_t i = 0; i < copy.length; i++) {
        if (copy.data[i] == '+' && (setting == SETTING_BREAK || setting == SETTING_RING))
            copy.data[i] = ' ';
        if ((copy.data[i] == '+' || copy.data[i] == ',') &&
            setting_info_of(setting)->type == VALUE_LIST)
            copy.data[i] = ' ';
    }

    struct reader in;
    reader_init(&in, copy.data, copy.length, NODES_MAX);

    /* The reader would treat the rest as a comment, and silently ignore it. */
    if (memchr(copy.data, '#', copy.length) != NULL)
        (void)reader_fail_with(&in, "`#` is not allowed here");
    if (copy.truncated)
        (void)reader_failf(&in, "the value is longer than %d bytes", LINE_BYTES - 1);

    if (in.failed ||
        !(info->type == VALUE_PORTS ? info->read(&in, self) : read_value(&in, setting, self))) {
        *error = in.error;
        return false;
    }

    self->specified_mask |= UINT64_C(1) << setting;
    self->line[setting] = 0;
    return true;
}

static bool begins_with_list(const char *item) {
    for (enum setting i = SETTING_CUSTOM; i < settings_count(); i++) {
        if (setting_info_of(i)->type == VALUE_LIST && text_starts_with(item, setting_name(i)))
            return true;
    }

    return false;
}

/* No setting begins with a digit, so such a comma is left for the error about its value. */
static bool is_separator(const char *at) {
    return at[0] == ',' && (at[1] < '0' || at[1] > '9');
}

bool settings_parse(struct settings *self, const char *line, struct statement_error *error) {
    struct text copy = text_local(LINE_BYTES);
    text_append(&copy, line);
    settings_init(self);
    if (copy.truncated)
        return statement_fail(error, 1, "the line is longer than %d bytes", LINE_BYTES - 1);

    for (size_t at = 0, end; at < copy.length; at = end + 1) {
        const char *word = copy.data + at + strspn(copy.data + at, " ");
        const char *after = word + strcspn(word, "= ");
        if (text_starts_with(word, "program") && after == word + strlen("program"))
            return settings_set(self, SETTING_PROGRAM, *after == '\0' ? after : after + 1, error);

        /* Only a list can have a `=` within its value, as in `kinds=D=witness`. */
        const char *value = begins_with_list(word) ? after + 1 : NULL;
        for (end = at; end < copy.length && !is_separator(copy.data + end); end++) {
            const bool is_in_value = value != NULL && copy.data + end >= value;
            if ((copy.data[end] == '=' && !is_in_value) || copy.data[end] == '+')
                copy.data[end] = ' ';
        }

        struct reader in;
        reader_init(&in, copy.data + at, end - at, NODES_MAX);
        /* Empty items are skipped.  Line number 1 is a placeholder, cleared below.  Error columns
         * are relative to the item, so add its offset. */
        if ((in.failed || reader_has_word(&in)) && !settings_read(self, &in, 1))
            return statement_fail(error, in.error.column + (uint32_t)at, "%s", in.error.message);
    }

    memset(self->line, 0, sizeof self->line); /* not from a file */
    return true;
}

/* ---- combining and printing ------------------------------------------------------------------ */

void settings_override(struct settings *self, const struct settings *overrides) {
    const uint32_t broken_before = overrides->break_none ? 0 : self->broken_rules.bits;
    for (enum setting i = 0; i < settings_count(); i++) {
        if (!settings_have(overrides, i))
            continue;

        const struct setting_info *info = setting_info_of(i);
        memcpy((char *)self + info->offset, (const char *)overrides + info->offset, info->bytes);
        self->line[i] = overrides->line[i];
    }

    if (settings_have(overrides, SETTING_PROGRAM))
        self->programs.is_store = overrides->programs.is_store;

    /* The loop may have replaced the broken rules; restore the earlier ones. */
    self->broken_rules.bits |= broken_before;
    self->break_none |= overrides->break_none;
    self->specified_mask |= overrides->specified_mask;
}

void settings_unset(struct settings *self, enum setting setting) {
    const struct setting_info *info = setting_info_of(setting);
    memset((char *)self + info->offset, 0, info->bytes);
    self->specified_mask &= ~(UINT64_C(1) << setting);
    self->line[setting] = 0;
}

bool settings_check_ring(const struct settings *self, struct statement_error *error) {
    const struct ring_order *ring = &self->ring;
    struct node_set missing = set_all(self->nodes);
    for (uint8_t i = 0; i < ring->count; i++) {
        const uint8_t node = ring->node[i];
        if (node >= self->nodes)
            return statement_fail(error, ring->column[node], NO_SUCH_NODE, node_name(node),
                                  node_name(self->nodes - 1));
        missing = set_without(missing, node);
    }

    if (ring->count == 0 || set_is_empty(missing))
        return true;

    return statement_fail(error, ring->column[ring->node[0]],
                          "`ring` names %u of %u nodes; missing: %s", ring->count, self->nodes,
                          short_set(missing).data);
}

bool settings_check_voters(const struct settings *self, struct statement_error *error) {
    const uint8_t unknown = set_first(set_minus(self->programs.voters, set_all(self->nodes)));
    if (unknown == NODE_NONE)
        return true;

    return statement_fail(error, self->voter_column[unknown], "voters: " NO_SUCH_NODE,
                          node_name(unknown), node_name(self->nodes - 1));
}

/* Copies the values, without marking them as specified. */
static void copy_from_header(const struct trace_header *header, struct settings *out) {
    const struct cluster_config *cluster = &header->cluster;
    settings_init(out);
    out->nodes = cluster->node_count;
    out->ring.count = cluster->node_count;
    memcpy(out->ring.node, header->ring, sizeof out->ring.node);
    out->quorum = cluster->policy;
    out->seed = header->seed;
    out->timers = cluster->timers;
    out->broken_rules = cluster->broken_rules;

    /* A trace of the model checker gets the default engine. */
    out->engine = header->engine == ENGINE_SIM ? ENGINE_SIM : ENGINE_THREADS;

    out->unsafe = timers_first_violation(&cluster->timers) != INEQUALITY_COUNT;
    out->programs = header->programs;
    out->max_downtime_us = header->max_downtime_us;

    if (subject_settings_of(header->subject)->adjust_from_header != NULL)
        subject_settings_of(header->subject)->adjust_from_header(out);
}

static bool is_zero(const struct settings *self, enum setting setting) {
    const struct setting_info *info = setting_info_of(setting);
    const char *value = (const char *)self + info->offset;
    const size_t bytes = info->type == VALUE_WORD || is_free_text(setting) ? 1 : info->bytes;

    for (size_t i = 0; i < bytes; i++) {
        if (value[i] != 0)
            return false;
    }

    return true;
}

void settings_from_header(const struct trace_header *header, struct settings *out) {
    struct settings all;
    copy_from_header(header, &all);

    /* Zero or "" means unspecified, except for these three, where 0 is a valid value. */
    all.specified_mask = SETTING_BIT(QUORUM) | SETTING_BIT(SEED) | SETTING_BIT(DRIFT);
    for (enum setting i = 0; i < settings_count(); i++)
        all.specified_mask |= (uint64_t)!is_zero(&all, i) << i;
    all.specified_mask &= settings_supported_by(header->subject);

    /* The rest of the subject's private data is not a setting, and must not leak into another
     * run. */
    *out = all;
    memset(out->programs.private_data, 0, sizeof out->programs.private_data);
    settings_override(out, &all);
}

static void append_generic_value(const struct settings *self, const struct setting_info *info,
                                 struct text *out) {
    const void *member = (const char *)self + info->offset;
    if (info->print != NULL)
        info->print(self, out);
    else if (info->type == VALUE_LIMIT && *(const int64_t *)member == LIMIT_ZERO_US)
        text_append(out, "0");
    else if (info->type == VALUE_LIMIT || info->type == VALUE_TIMER)
        text_appendf(out, "%s", short_duration(*(const int64_t *)member).data);
    else if (info->type != VALUE_FLAG)
        text_appendf(out, "%s", (const char *)member);
}

/* Appends the words of the value, unquoted.  A flag has no value. */
static void append_value(const struct settings *self, enum setting setting, struct text *out) {
    const size_t start = out->length;
    switch (setting) {
    case SETTING_NODES:
        text_appendf(out, "%u", self->nodes);
        break;
    case SETTING_QUORUM:
        text_appendf(out, "%s", quorum_table[self->quorum].name);
        break;
    case SETTING_SEED:
        text_appendf(out, "%llu", (unsigned long long)self->seed);
        break;
    case SETTING_DRIFT:
        text_appendf(out, "%d", (int)self->timers.drift_ppm);
        break;
    case SETTING_ENGINE:
        text_appendf(out, "%s", engine_name(self->engine));
        break;
    case SETTING_PROGRAM:
        text_appendf(out, "%s", settings_have_command(self) ? self->programs.command : "none");
        break;
    case SETTING_RING:
        for (uint8_t i = 0; i < self->ring.count; i++)
            text_appendf(out, "%s%s", out->length > start ? " " : "",
                         node_name(self->ring.node[i]));
        break;
    case SETTING_VOTERS:
        for (uint8_t i = 0; i < NODES_MAX; i++) {
            if (set_has(self->programs.voters, i))
                text_appendf(out, "%s%s", out->length > start ? " " : "", node_name(i));
        }
        break;
    case SETTING_BREAK:
        if (self->break_none)
            text_append(out, "none");
        for (unsigned i = 0; i < RULE_COUNT; i++) {
            if (rule_is_broken(self->broken_rules, (enum rule)i))
                text_appendf(out, "%s%s", out->length > start ? " " : "", rule_table[i].name);
        }
        break;
    default:
        append_generic_value(self, setting_info_of(setting), out);
    }
}

/* Returns true if the values of a repeated option are stored separately. */
static bool has_items(enum setting setting) {
    const enum setting_type type = setting_info_of(setting)->type;
    return type == VALUE_PATHS || type == VALUE_PATTERN || type == VALUE_COMMANDS;
}

/* Appends each value of a repeated option, shell-quoted, with `between` between them. */
static void append_items(const struct settings *self, enum setting setting, const char *between,
                         struct text *out) {
    const struct setting_info *info = setting_info_of(setting);
    const char *items = (const char *)self + info->offset;
    for (size_t at = 0; at < info->bytes && items[at] != '\0';) {
        struct text item = text_local(PROGRAM_BYTES);
        text_append_n(&item, items + at,
                      strcspn(items + at, info->type == VALUE_COMMANDS ? "" : "\n"));
        text_append(out, at > 0 ? between : "");
        text_append_shell_word(out, item.data);

        if (info->type == VALUE_COMMANDS)
            at += PROGRAM_BYTES;
        else
            at += item.length + (items[at + item.length] == '\n');
    }
}

/* Appends a blank or `=`, and the value as one shell word; lists are written as A+C+B. */
static void append_option_value(const struct settings *self, enum setting setting,
                                struct text *out) {
    struct text value = text_local_exact(2 * PROGRAM_BYTES);
    append_value(self, setting, &value);
    ENSURE(!value.truncated);
    if (value.length == 0)
        return;

    for (char *at = value.data; *at != '\0' && !is_free_text(setting); at++) {
        if (*at == ' ')
            *at = '+';
    }

    text_append_char(out, setting_info_of(setting)->is_option ? ' ' : '=');
    text_append_shell_word(out, value.data);
}

void setting_describe_value(const struct settings *self, enum setting setting, struct text *out) {
    const struct setting_info *info = setting_info_of(setting);
    const void *member = (const char *)self + info->offset;
    const int64_t us =
        info->type == VALUE_LIMIT || info->type == VALUE_TIMER ? *(const int64_t *)member : 0;

    if (info->type == VALUE_FLAG)
        text_append(out, "yes");
    else if (us > US_PER_MS && us % US_PER_MS != 0)
        text_appendf(out, "%sms", short_decimal(us, US_PER_MS).data);
    else if (has_items(setting))
        append_items(self, setting, " ", out);
    else
        append_value(self, setting, out);
}

void setting_print(const struct settings *self, enum setting setting, struct text *out) {
    text_append(out, setting_info_of(setting)->name);
    if (has_items(setting)) {
        text_append_char(out, ' ');
        append_items(self, setting, " ", out);
    } else if (is_free_text(setting) && setting != SETTING_PROGRAM) {
        append_option_value(self, setting, out);
    } else if (setting_info_of(setting)->type != VALUE_FLAG) {
        text_append_char(out, ' ');
        append_value(self, setting, out);
    }
}

void settings_print(const struct settings *self, struct text *out) {
    for (enum setting i = 0; i < settings_count(); i++) {
        if (!settings_have(self, i) || is_free_text(i))
            continue;
        setting_print(self, i, out);
        text_append_char(out, '\n');
    }
}

void settings_print_options(const struct settings *self, struct text *out) {
    for (enum setting i = 0; i < settings_count(); i++) {
        if (!settings_have(self, i) || i == SETTING_PROGRAM)
            continue;

        const char *option = text_temp(" %s%s", setting_prefix(i), setting_name(i));
        text_append(out, option);
        if (has_items(i)) {
            text_append_char(out, ' ');
            append_items(self, i, text_temp("%s ", option), out);
        } else {
            append_option_value(self, i, out);
        }
    }
}
