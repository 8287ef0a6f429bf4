#include "scenario.h"

#include <string.h>

static const struct {
    const char *word, *argument, *help;
} rows[] = {
#define X(symbol, field, word, letter, argument, help)                                             \
    [SETTING_##symbol] = { word, argument, help },
    SETTINGS(X)
#undef X
};

enum { ENGINE_CHOICES = ENGINE_SIM + 1 }; /* ENGINE_CHECK is none that one can ask for */

/* Behind the rules. */
static const char mend[] = "none";
static const char *const timeouts[] = { "short", "shipped" };

const char *setting_word(enum setting setting) {
    REQUIRE(setting < SETTING_COUNT);
    return rows[setting].word;
}

const char *setting_argument(enum setting setting) {
    REQUIRE(setting < SETTING_COUNT);
    return rows[setting].argument;
}

const char *setting_help(enum setting setting) {
    REQUIRE(setting < SETTING_COUNT);
    return rows[setting].help;
}

int setting_words(enum setting setting, const char *words[SETTING_WORDS_MAX]) {
    int count = 0;
    if (setting == SETTING_QUORUM) {
        for (; count < QUORUM_COUNT; count++) words[count] = quorum_table[count].name;
    } else if (setting == SETTING_ENGINE) {
        for (; count < ENGINE_CHOICES; count++) words[count] = engine_name((enum engine_kind)count);
    } else if (setting == SETTING_TIMEOUTS) {
        for (; count < 2; count++) words[count] = timeouts[count];
    } else if (setting == SETTING_BREAK) {
        for (; count < RULE_COUNT; count++) words[count] = rule_table[count].name;
        words[count++] = mend;
    }
    return count;
}

void settings_init(struct settings *self) {
    memset(self, 0, sizeof *self);
    self->nodes = 5;
    self->timers.drift_ppm = DRIFT_PPM_DEFAULT;
}

/* ---- reading ------------------------------------------------------------------------ */

static bool fail_repeated(struct reader *in, enum setting setting, const struct settings *self) {
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    text_addf(&message, "`%s` is given twice; first on line %u", rows[setting].word,
              self->line[setting]);
    return reader_fail_with(in, message.at);
}

static bool read_timer(struct reader *in, int64_t *out_us) {
    int64_t us;
    const struct reader before = *in;
    if (!reader_duration(in, &us)) return reader_fail(in);
    if (us > 0) {
        *out_us = us;
        return true;
    }
    *in = before;
    return reader_fail_with(in, "a timer must be longer than 0");
}

/* One of the setting's words. */
static bool read_word(struct reader *in, enum setting setting, int *out) {
    const char *words[SETTING_WORDS_MAX];
    *out = reader_choice(in, words, setting_words(setting, words));
    return *out >= 0 ? true : reader_fail(in);
}

/* There are too many to name them all. */
static bool fail_rule(struct reader *in, const char *const *words, int count) {
    char buffer[STATEMENT_MESSAGE_BYTES], word[40];
    struct text name = text_in(word, sizeof word);
    text_add_n(&name, in->text + in->at, in->end - in->at);
    struct text message = text_in(buffer, sizeof buffer);
    text_addf(&message, "%s%s", reader_more(in) ? "unknown rule `" : "expected a rule", word);
    if (reader_more(in)) text_add_char(&message, '`');
    const char *nearest = text_nearest(word, words, (size_t)count);
    if (nearest != NULL) {
        text_addf(&message, "; did you mean `%s`?", nearest);
    }
    text_add(&message, " (ringleader list rules)");
    return reader_fail_with(in, buffer);
}

static bool read_rules(struct reader *in, struct settings *self) {
    const char *words[SETTING_WORDS_MAX];
    const int count = setting_words(SETTING_BREAK, words);
    do {
        const int choice = reader_choice(in, words, count);
        if (choice < 0) return fail_rule(in, words, count);
        if (choice < RULE_COUNT) {
            self->broken = rule_break(self->broken, (enum rule)choice);
        } else {
            self->broken = (struct rule_set){ 0 };
            self->mended = true;
        }
    } while (reader_more(in));
    return true;
}

static bool read_ring(struct reader *in, struct ring_order *out) {
    uint8_t node;
    out->count = 0;
    while (reader_node(in, &node)) out->node[out->count++] = node;
    if (out->count < NODES_MIN) return reader_fail(in);
    memcpy(out->column, in->column, sizeof out->column);
    return true;
}

/* "n0": letters, and the number that the first node has. */
static bool read_names(struct reader *in, char *out, size_t bytes) {
    const struct reader before = *in;
    if (!reader_name(in, out, bytes)) return reader_fail(in);
    const size_t length = strlen(out);
    const bool letters = (out[0] >= 'a' && out[0] <= 'z') || (out[0] >= 'A' && out[0] <= 'Z');
    if (letters && out[length - 1] == '0' && (length < 3 || out[length - 2] > '9')) return true;
    *in = before;
    return reader_fail_with(in, "expected the name of the first node, such as n0");
}

static bool read_value(struct reader *in, enum setting setting, struct settings *self) {
    struct timers *timers = &self->timers;
    struct programs *programs = &self->programs;
    int64_t number;
    int choice;
    switch (setting) {
    case SETTING_NODES:
        if (!reader_int(in, WANT_NODES, NODES_MIN, NODES_MAX, &number)) return reader_fail(in);
        self->nodes = (uint8_t)number;
        return true;
    case SETTING_QUORUM:
        if (!read_word(in, setting, &choice)) return false;
        self->quorum = (enum quorum_policy)choice;
        return true;
    case SETTING_SEED: return reader_seed(in, &self->seed) ? true : reader_fail(in);
    case SETTING_HOP: return read_timer(in, &timers->hop_us);
    case SETTING_HEARTBEAT: return read_timer(in, &timers->heartbeat_us);
    case SETTING_LEASE: return read_timer(in, &timers->lease_us);
    case SETTING_PROMISE: return read_timer(in, &timers->promise_us);
    case SETTING_STAND: return read_timer(in, &timers->stand_us);
    case SETTING_HOP_TIMEOUT: return read_timer(in, &timers->hop_timeout_us);
    case SETTING_DRIFT:
        if (!reader_int(in, WANT_RHO, 0, DRIFT_PPM_MAX, &number)) return reader_fail(in);
        timers->drift_ppm = (uint32_t)number;
        return true;
    case SETTING_BREAK: return read_rules(in, self);
    case SETTING_ENGINE:
        if (!read_word(in, setting, &choice)) return false;
        self->engine = (enum engine_kind)choice;
        return true;
    case SETTING_RING: return read_ring(in, &self->ring);
    case SETTING_NAME:
        return reader_name(in, self->name, sizeof self->name) ? true : reader_fail(in);
    case SETTING_UNSAFE: self->unsafe = true; return true;
    case SETTING_TIMEOUTS:
        if (!read_word(in, setting, &choice)) return false;
        text_copy(programs->timeouts, sizeof programs->timeouts, timeouts[choice]);
        return true;
    case SETTING_FAILOVER: return read_timer(in, &programs->failover_us);
    case SETTING_MAX_LOST:
        return reader_int(in, WANT_WRITES, 0, UINT32_MAX, &programs->max_lost) || reader_fail(in);
    case SETTING_STATE:
    case SETTING_CLIENT:
    case SETTING_PROGRAM:
        return reader_fail_with(in, "what a node runs is chosen by who starts the run: "
                                    "ringleader ... -- PROGRAM");
    case SETTING_NAMES: return read_names(in, programs->names, sizeof programs->names);
    case SETTING_LEADER_SENDS:
        return reader_name(in, programs->leader_sends, sizeof programs->leader_sends)
                   ? true
                   : reader_fail(in);
    case SETTING_OVERLAP: return read_timer(in, &programs->overlap_us);
    case SETTING_RECOVER: return read_timer(in, &programs->recover_us);
    case SETTING_MAX_OUTAGE: return read_timer(in, &self->max_outage_us);
    case SETTING_COUNT: break;
    }
    UNREACHABLE();
}

/* A statement without its time is the commonest mistake in a header. */
static bool fail_unknown(struct reader *in) {
    char buffer[STATEMENT_MESSAGE_BYTES], word[16];
    struct text name = text_in(word, sizeof word);
    text_add_n(&name, in->text + in->at, in->end - in->at);
    if (!text_equal(word, "expect") && command_by_word(word) == COMMAND_COUNT) {
        return reader_fail(in);
    }
    struct text message = text_in(buffer, sizeof buffer);
    text_addf(&message,
              "`%s` needs a time before it: `2s %s ...` at that time, `+200ms %s ...` that long "
              "after the line before",
              word, word, word);
    return reader_fail_with(in, buffer);
}

bool settings_read(struct settings *self, struct reader *in, uint32_t line) {
    const struct reader before = *in;
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        const enum setting setting = (enum setting)i;
        if (!reader_word(in, rows[setting].word)) continue;
        const bool again = settings_have(self, setting);
        if (again && setting != SETTING_BREAK) {
            *in = before;
            return fail_repeated(in, setting, self);
        }
        if (!again) self->line[setting] = line;
        self->given |= 1u << setting;
        return read_value(in, setting, self) && reader_end(in);
    }
    return fail_unknown(in);
}

static bool is_command(enum setting setting) {
    return setting == SETTING_PROGRAM || setting == SETTING_STATE || setting == SETTING_CLIENT;
}

static bool set_command(struct settings *self, enum setting setting, const char *command,
                        struct statement_error *error) {
    struct programs *programs = &self->programs;
    struct text text = text_in(setting == SETTING_STATE    ? programs->state
                               : setting == SETTING_CLIENT ? programs->client
                                                           : programs->command,
                               PROGRAM_BYTES);
    while (*command == ' ') command++;
    size_t length = strlen(command);
    while (length > 0 && command[length - 1] == ' ') length--;
    text_add_n(&text, command, length);
    self->given |= 1u << setting;
    self->line[setting] = 0;
    if (setting == SETTING_PROGRAM && text_equal(text.at, "none")) programs->command[0] = '\0';
    if (text.length > 0 && !text.cut) return true;
    *error = (struct statement_error){ .column = 1 };
    struct text message = text_in(error->message, sizeof error->message);
    if (text.cut)
        text_addf(&message, "the program's command is longer than %d bytes", PROGRAM_BYTES - 1);
    else text_add(&message, "expected a program, such as ./raft or python3 raft.py");
    return false;
}

bool settings_set_program(struct settings *self, const char *command,
                          struct statement_error *error) {
    return set_command(self, SETTING_PROGRAM, command, error);
}

bool settings_set(struct settings *self, enum setting setting, const char *value, size_t length,
                  struct statement_error *error) {
    char buffer[600]; /* all rules fit */
    struct reader in;
    struct text words = text_in(buffer, sizeof buffer);
    text_add_n(&words, value, length);
    if (is_command(setting)) return set_command(self, setting, buffer, error);
    const bool several = setting == SETTING_BREAK || setting == SETTING_RING;
    bool comment = false; /* in a file `#` begins one */
    for (size_t i = 0; i < words.length; i++) {
        if (several && buffer[i] == '+') buffer[i] = ' ';
        comment |= buffer[i] == '#';
    }
    reader_init(&in, buffer, words.length, NODES_MAX);
    if (comment) (void)reader_fail_with(&in, "`#` cannot stand here");
    if (words.cut) (void)reader_fail_with(&in, "the value is too long");
    if (!in.failed && read_value(&in, setting, self) && reader_end(&in)) {
        self->given |= 1u << setting;
        self->line[setting] = 0;
        return true;
    }
    *error = in.error;
    return false;
}

/* `program=COMMAND`, or with blanks.  NULL: this is no program. */
static const char *program_in(const char *segment) {
    const char *word = rows[SETTING_PROGRAM].word;
    while (*segment == ' ') segment++;
    if (!text_starts(segment, word)) return NULL;
    segment += strlen(word);
    if (*segment == '\0') return segment;
    return *segment == '=' || *segment == ' ' ? segment + 1 : NULL;
}

bool settings_parse(struct settings *self, const char *line, struct statement_error *error) {
    struct text words = text_local(600);
    text_add(&words, line);
    settings_init(self);
    for (size_t at = 0, end; at < words.length; at = end + 1) {
        struct reader in;
        const char *program = program_in(words.at + at);
        if (program != NULL && !words.cut) return settings_set_program(self, program, error);
        for (end = at; end < words.length && words.at[end] != ','; end++) {
            if (words.at[end] == '=' || words.at[end] == '+') words.at[end] = ' ';
        }
        reader_init(&in, words.at + at, end - at, NODES_MAX);
        if (words.cut) (void)reader_fail_with(&in, "the line is too long");
        if ((in.failed || reader_more(&in)) && !settings_read(self, &in, 1)) {
            *error = in.error;
            error->column += (uint32_t)at;
            return false;
        }
    }
    memset(self->line, 0, sizeof self->line); /* of no file */
    return true;
}

/* ---- one over the other ------------------------------------------------------------- */

void settings_lay(struct settings *self, const struct settings *over) {
    const struct rule_set before = over->mended ? (struct rule_set){ 0 } : self->broken;
#define X(symbol, field, word, letter, argument, help)                                             \
    if (settings_have(over, SETTING_##symbol)) {                                                   \
        memcpy(&self->field, &over->field, sizeof self->field);                                    \
        self->line[SETTING_##symbol] = over->line[SETTING_##symbol];                               \
    }
    SETTINGS(X)
#undef X
    self->broken.bits |= before.bits;
    self->mended |= over->mended;
    self->given |= over->given;
}

bool settings_check(const struct settings *self, struct statement_error *error) {
    struct node_set missing = set_all(self->nodes);
    const struct ring_order *ring = &self->ring;
    struct text message = text_in(error->message, sizeof error->message);
    for (uint8_t i = 0; i < ring->count; i++) {
        missing = set_without(missing, ring->node[i]);
        if (ring->node[i] < self->nodes) continue;
        error->column = ring->column[ring->node[i]];
        text_addf(&message, "there is no node `%s`: the nodes are A to %s",
                  node_name(ring->node[i]), node_name((uint8_t)(self->nodes - 1)));
        return false;
    }
    if (ring->count == 0 || set_is_empty(missing)) return true;
    error->column = ring->column[ring->node[0]];
    text_addf(&message, "`ring` names %u of %u nodes; missing: ", ring->count, self->nodes);
    text_add_set(&message, missing, " ");
    return false;
}

/* ---- printing ----------------------------------------------------------------------- */

/* Of the built-in election's settings none counts for a program, and the other way round. */
static void settings_of_programs(const struct trace_header *header, struct settings *out) {
    const struct programs *programs = &header->programs;
    out->programs = *programs;
    if (header->elect.programs) out->given &= ~SETTINGS_OF_ELECTION;
    if (programs->command[0] == '\0') out->given &= ~(1u << SETTING_PROGRAM);
    if (programs->names[0] == '\0') out->given &= ~(1u << SETTING_NAMES);
    if (programs->leader_sends[0] == '\0') out->given &= ~(1u << SETTING_LEADER_SENDS);
    if (programs->overlap_us == 0) out->given &= ~(1u << SETTING_OVERLAP);
    if (programs->recover_us == 0) out->given &= ~(1u << SETTING_RECOVER);
    if (programs->state[0] == '\0') out->given &= ~(1u << SETTING_STATE);
    if (programs->client[0] == '\0') out->given &= ~(1u << SETTING_CLIENT);
    if (programs->timeouts[0] == '\0') out->given &= ~(1u << SETTING_TIMEOUTS);
    if (programs->failover_us == 0) out->given &= ~(1u << SETTING_FAILOVER);
    if (programs->max_lost == 0) out->given &= ~(1u << SETTING_MAX_LOST);
}

void settings_of_run(const struct trace_header *header, struct settings *out) {
    const struct elect_config *elect = &header->elect;
    settings_init(out);
    out->nodes = elect->nodes;
    out->quorum = elect->policy;
    out->seed = header->seed;
    out->timers = elect->timers;
    out->broken = elect->broken;
    out->engine = header->engine == ENGINE_SIM ? ENGINE_SIM : ENGINE_THREADS;
    out->ring.count = elect->nodes;
    memcpy(out->ring.node, header->ring, sizeof out->ring.node);
    out->unsafe = timers_broken(&elect->timers) != INEQUALITY_COUNT;
    out->given = (1u << SETTING_COUNT) - 1;
    out->given &= ~(1u << SETTING_NAME);
    if (elect->broken.bits == 0) out->given &= ~(1u << SETTING_BREAK);
    if (out->engine == ENGINE_THREADS) out->given &= ~(1u << SETTING_ENGINE);
    if (!out->unsafe) out->given &= ~(1u << SETTING_UNSAFE);
    out->max_outage_us = header->max_outage_us;
    if (out->max_outage_us == 0) out->given &= ~(1u << SETTING_MAX_OUTAGE);
    settings_of_programs(header, out);
}

static void print_rules(const struct settings *self, struct text *out) {
    if (self->mended) {
        text_addf(out, " %s", mend);
    }
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        if (!rule_broken(self->broken, (enum rule)i)) continue;
        text_addf(out, " %s", rule_table[i].name);
    }
}

void setting_print(const struct settings *self, enum setting setting, struct text *out) {
    text_add(out, rows[setting].word);
    if (setting == SETTING_BREAK) {
        print_rules(self, out);
        return;
    }
    if (setting != SETTING_UNSAFE && setting != SETTING_RING) text_add_char(out, ' ');
    switch (setting) {
    case SETTING_NODES: text_add_uint(out, self->nodes); return;
    case SETTING_QUORUM: text_add(out, quorum_table[self->quorum].name); return;
    case SETTING_SEED: text_add_uint(out, self->seed); return;
    case SETTING_HOP: text_add_duration(out, self->timers.hop_us); return;
    case SETTING_HEARTBEAT: text_add_duration(out, self->timers.heartbeat_us); return;
    case SETTING_LEASE: text_add_duration(out, self->timers.lease_us); return;
    case SETTING_PROMISE: text_add_duration(out, self->timers.promise_us); return;
    case SETTING_STAND: text_add_duration(out, self->timers.stand_us); return;
    case SETTING_HOP_TIMEOUT: text_add_duration(out, self->timers.hop_timeout_us); return;
    case SETTING_DRIFT: text_add_uint(out, self->timers.drift_ppm); return;
    case SETTING_ENGINE: text_add(out, engine_name(self->engine)); return;
    case SETTING_NAME: text_addf(out, "%s", self->name); return; /* maybe a file's */
    case SETTING_RING:
        for (uint8_t i = 0; i < self->ring.count; i++) {
            text_addf(out, " %s", node_name(self->ring.node[i]));
        }
        return;
    case SETTING_PROGRAM:
        text_addf(out, "%s", settings_run_program(self) ? self->programs.command : "none");
        return;
    case SETTING_NAMES: text_addf(out, "%s", self->programs.names); return;
    case SETTING_LEADER_SENDS: text_addf(out, "%s", self->programs.leader_sends); return;
    case SETTING_OVERLAP: text_add_duration(out, self->programs.overlap_us); return;
    case SETTING_RECOVER: text_add_duration(out, self->programs.recover_us); return;
    case SETTING_MAX_OUTAGE: text_add_duration(out, self->max_outage_us); return;
    case SETTING_STATE: text_add_shell_word(out, self->programs.state); return;
    case SETTING_CLIENT: text_add_shell_word(out, self->programs.client); return;
    case SETTING_TIMEOUTS: text_addf(out, "%s", self->programs.timeouts); return;
    case SETTING_FAILOVER: text_add_duration(out, self->programs.failover_us); return;
    case SETTING_MAX_LOST: text_add_int(out, self->programs.max_lost); return;
    case SETTING_BREAK:
    case SETTING_UNSAFE:
    case SETTING_COUNT: return;
    }
}

void settings_print(const struct settings *self, struct text *out) {
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        if (!settings_have(self, (enum setting)i) || is_command((enum setting)i)) continue;
        setting_print(self, (enum setting)i, out);
        text_add_char(out, '\n');
    }
}
