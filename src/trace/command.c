#include "trace.h"

#include <string.h>

const struct command_info command_info[] = {
#define X(symbol, word, shape, syntax, help) [COMMAND_##symbol] = { word, syntax, help, shape },
    COMMANDS(X)
#undef X
};

static const struct {
    const char *word, *help;
    bool hangs;
} disk_verbs[] = {
#define X(word, hangs, syntax, help) { word, help, hangs },
    DISK_VERBS(X)
#undef X
};

const char *command_word(enum command_kind kind) {
    REQUIRE(kind < COMMAND_COUNT);
    return command_info[kind].word;
}

const char *command_means(const struct command *command) {
    const bool verb = command->kind == COMMAND_DISK && !command->fails && command->delay_us == 0;
    return verb ? disk_verbs[command->hangs ? 0 : 1].help : command_info[command->kind].help;
}

bool command_affects_links(enum command_kind kind) {
    REQUIRE(kind < COMMAND_COUNT);
    const enum command_shape shape = command_info[kind].shape;
    return shape == SHAPE_HEAL || shape == SHAPE_CUT || shape == SHAPE_DURATION ||
           shape == SHAPE_PERCENT;
}

enum command_kind command_by_word(const char *word) {
    for (unsigned kind = 0; kind < COMMAND_COUNT; kind++) {
        if (text_equal(command_info[kind].word, word)) return (enum command_kind)kind;
    }
    for (size_t i = 0; i < sizeof disk_verbs / sizeof disk_verbs[0]; i++) {
        if (text_equal(disk_verbs[i].word, word)) return COMMAND_DISK;
    }
    return COMMAND_COUNT;
}

/* ---- WHO ------------------------------------------------------------------------ */

const char *const who_words[] = {
#define X(symbol, word, help) [WHO_##symbol] = word,
    WHO_WORDS(X)
#undef X
};

void who_print(struct node_set names, uint8_t words, struct text *out) {
    if (!set_is_empty(names)) text_add_char(out, ' ');
    text_add_set(out, names, " ");
    for (unsigned who = 0; who < WHO_COUNT; who++) {
        if ((words >> who & 1u) == 0) continue;
        text_addf(out, " %s", who_words[who]);
    }
}

/* A word that no WHO up to number i has said yet. */
static bool read_word(struct reader *in, int i, struct unresolved *said) {
    uint8_t before = 0;
    for (int k = 0; k <= i; k++) before |= said->who[k];
    for (unsigned who = 0; who < WHO_COUNT; who++) {
        if ((before >> who & 1u) != 0 || !reader_word(in, who_words[who])) continue;
        said->who[i] |= (uint8_t)(1u << who);
        return true;
    }
    return false;
}

bool who_read(struct reader *in, int i, struct unresolved *said, struct node_set *names) {
    uint8_t node;
    *names = SET_EMPTY;
    if (said != NULL) said->column[i] = (uint16_t)reader_column(in);
    for (;;) {
        if (reader_node(in, &node)) *names = set_with(*names, node);
        else if (said == NULL || !read_word(in, i, said)) break;
    }
    return !set_is_empty(*names) || (said != NULL && said->who[i] != 0);
}

/* ---- printing ------------------------------------------------------------------ */

static void print_delay(const struct command *command, const struct unresolved *said,
                        struct text *out) {
    if (said->delay.unit != DURATION_US) text_add_counted(out, said->delay);
    else text_add_duration(out, command->delay_us);
}

static void print_end(uint8_t node, uint8_t words, struct text *out) {
    who_print(node == NODE_NONE ? SET_EMPTY : set_of(node), words, out);
}

static void print_link(const struct command *command, const struct unresolved *said, bool one_way,
                       struct text *out) {
    if (command->x == NODE_NONE && said->who[0] == 0) return;
    print_end(command->x, said->who[0], out);
    text_add(out, one_way ? " >" : "");
    print_end(command->y, said->who[1], out);
}

void command_print(const struct command *command, struct text *out) {
    static const struct unresolved nothing;
    command_print_unresolved(command, &nothing, out);
}

/* What may stand behind the names; NULL: nothing. */
static const char *midway_word(enum command_kind kind) {
    if (kind == COMMAND_KILL) return "mid-answer";
    return kind == COMMAND_STALL ? "mid-duty" : NULL;
}

void command_print_unresolved(const struct command *command, const struct unresolved *said,
                              struct text *out) {
    const bool slow = command->delay_us > 0 || said->delay.unit != DURATION_US;
    if (command->kind == COMMAND_DISK && !command->fails && !slow)
        text_add(out, command->hangs ? "hang " : "free ");
    text_add(out, command_word(command->kind));
    switch (command_info[command->kind].shape) {
    case SHAPE_WHO:
        who_print(command->who, said->who[0], out);
        if (command->midway) text_addf(out, " %s", midway_word(command->kind));
        return;
    case SHAPE_GROUPS:
        for (uint8_t i = 0; i < command->group_count; i++) {
            text_add(out, i == 0 ? "" : " |");
            who_print(command->group[i], said->who[i], out);
        }
        return;
    case SHAPE_PLAIN: return;
    case SHAPE_HEAL: print_link(command, said, false, out); return;
    case SHAPE_CUT: print_link(command, said, command->one_way, out); return;
    case SHAPE_DURATION:
        text_add_char(out, ' ');
        print_delay(command, said, out);
        print_link(command, said, true, out);
        return;
    case SHAPE_PERCENT:
        text_add_char(out, ' ');
        text_add_decimal(out, command->ppm, 10000); /* of a percent; the sign is left out */
        print_link(command, said, true, out);
        return;
    case SHAPE_DRIFT:
        who_print(command->who, said->who[0], out);
        text_addf(out, " %d", command->drift_ppm);
        return;
    case SHAPE_DISK:
        who_print(command->who, said->who[0], out);
        text_add(out, command->fails ? " fails" : slow ? " slow " : "");
        if (slow) print_delay(command, said, out);
        return;
    case SHAPE_MESSAGE:
    case SHAPE_TEXT:
        who_print(command->who, said->who[0], out);
        text_add_char(out, ' ');
        text_add(out, command->note);
        return;
    }
    UNREACHABLE();
}

bool command_warn(const struct command *command, uint32_t bound_ppm, struct text *out) {
    if (command->kind != COMMAND_DRIFT) return false;
    const int64_t ppm = command->drift_ppm;
    if (ppm <= (int64_t)bound_ppm && -ppm <= (int64_t)bound_ppm) return false;
    text_addf(out, "a drift of %d ppm is beyond the bound of %u ppm: two may lead at once",
              command->drift_ppm, bound_ppm);
    return true;
}

/* ---- reading -------------------------------------------------------------------- */

static bool read_groups(struct reader *in, struct command *out, struct unresolved *said) {
    for (;;) {
        const int i = out->group_count;
        if (!who_read(in, i, said, &out->group[i])) return reader_fail(in);
        out->group_count++;
        if (out->group_count == NODES_MAX || !reader_word(in, "|")) return true;
    }
}

/* One end of a link: a node, or a word for some. */
static bool read_end(struct reader *in, int i, struct unresolved *said, uint8_t *node) {
    if (said != NULL) said->column[i] = (uint16_t)reader_column(in);
    return reader_node(in, node) || (said != NULL && read_word(in, i, said));
}

/* X > Y, X Y, or either; y is then asked for. */
static bool read_link(struct reader *in, bool arrow, bool plain, bool optional, struct command *out,
                      struct unresolved *said) {
    if (!read_end(in, 0, said, &out->x)) {
        return optional && !reader_more(in) ? true : reader_fail(in);
    }
    out->one_way = arrow && reader_word(in, ">");
    if (!out->one_way && !plain) return reader_fail(in);
    return read_end(in, 1, said, &out->y) ? true : reader_fail(in);
}

static bool read_delay(struct reader *in, struct command *out, struct unresolved *said) {
    struct duration delay;
    if (said == NULL) return reader_duration(in, &out->delay_us) ? true : reader_fail(in);
    if (!reader_counted(in, &delay)) return reader_fail(in);
    if (delay.unit == DURATION_US) out->delay_us = delay.amount;
    else said->delay = delay;
    return true;
}

static bool read_drift(struct reader *in, struct command *out) {
    int64_t ppm;
    if (!reader_int(in, WANT_PPM, -DRIFT_STATEMENT_PPM_MAX, DRIFT_STATEMENT_PPM_MAX, &ppm)) {
        return reader_fail(in);
    }
    out->drift_ppm = (int32_t)ppm;
    return true;
}

static bool read_disk(struct reader *in, struct command *out, struct unresolved *said) {
    if (reader_word(in, "slow")) return read_delay(in, out, said);
    out->fails = reader_word(in, "fails");
    out->hangs = !out->fails && reader_word(in, "hangs");
    return out->fails || out->hangs || reader_word(in, "works") || reader_fail(in);
}

static enum command_kind read_kind(struct reader *in) {
    for (unsigned kind = 0; kind < COMMAND_COUNT; kind++) {
        if (reader_word(in, command_info[kind].word)) return (enum command_kind)kind;
    }
    return COMMAND_COUNT;
}

static void begin(enum command_kind kind, struct command *out, struct unresolved *said) {
    memset(out, 0, sizeof *out);
    if (said != NULL) memset(said, 0, sizeof *said);
    out->kind = kind;
    out->x = out->y = NODE_NONE;
}

static bool read_disk_verb(struct reader *in, struct command *out, struct unresolved *said) {
    for (size_t i = 0; i < sizeof disk_verbs / sizeof disk_verbs[0]; i++) {
        if (!reader_word(in, disk_verbs[i].word)) continue;
        begin(COMMAND_DISK, out, said);
        out->hangs = disk_verbs[i].hangs;
        return (reader_word(in, "disk") && who_read(in, 0, said, &out->who)) || reader_fail(in);
    }
    return false;
}

bool command_read(struct reader *in, struct command *out, struct unresolved *said) {
    const enum command_kind kind = read_kind(in);
    if (kind == COMMAND_COUNT) return read_disk_verb(in, out, said);
    begin(kind, out, said);
    switch (command_info[kind].shape) {
    case SHAPE_WHO:
        if (!who_read(in, 0, said, &out->who)) return reader_fail(in);
        out->midway = midway_word(kind) != NULL && reader_word(in, midway_word(kind));
        return true;
    case SHAPE_GROUPS: return read_groups(in, out, said);
    case SHAPE_PLAIN: return true;
    case SHAPE_HEAL: return read_link(in, false, true, true, out, said);
    case SHAPE_CUT: return read_link(in, true, true, false, out, said);
    case SHAPE_DURATION:
        return read_delay(in, out, said) && read_link(in, true, false, true, out, said);
    case SHAPE_PERCENT:
        if (!reader_percent(in, &out->ppm)) return reader_fail(in);
        return read_link(in, true, false, true, out, said);
    case SHAPE_DRIFT:
        return who_read(in, 0, said, &out->who) ? read_drift(in, out) : reader_fail(in);
    case SHAPE_DISK:
        return who_read(in, 0, said, &out->who) ? read_disk(in, out, said) : reader_fail(in);
    case SHAPE_MESSAGE:
        if (!who_read(in, 0, said, &out->who)) return reader_fail(in);
        return reader_object(in, out->note, sizeof out->note) ? true : reader_fail(in);
    case SHAPE_TEXT: return reader_text(in, out->note, sizeof out->note) ? true : reader_fail(in);
    }
    UNREACHABLE();
}

bool command_parse(const char *string, uint8_t nodes, struct command *out) {
    struct reader in;
    reader_init(&in, string, strlen(string), nodes);
    return command_read(&in, out, NULL) && reader_end(&in);
}
