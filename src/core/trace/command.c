/* Parses and prints commands such as "kill A" or "delay 20ms A > B". */
#include "core/trace/command.h"

#include <string.h>

#include "core/base/free_text.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/subject_trace.h"

#define X(symbol, listed, word, argument_shape, bits, syntax, help)                                \
    { word, syntax, help, .shape = (argument_shape), .traits = (bits), .listing = listed },
const struct command_info command_info[] = { COMMANDS(X) };
#undef X

#define X(symbol, listed, word, help) word,
static const char *const selector_names[] = { SELECTORS(X) };
#undef X

#define NOTE_PREFIX "note "

const struct note_info note_info[] = {
    [NOTE_PLAIN] = { "note", "note " },          [NOTE_WARNING] = { "warning", "warning: " },
    [NOTE_GAVE_UP] = { "gave_up", "gave up: " }, [NOTE_SEPARATED] = { "separated", "note " },
    [NOTE_TIME] = { "time", "note " },           [NOTE_UNDECIDED] = { "undecided", "note " },
};

/* Optional keywords after the node list. */
static const char *const deferral_keywords[COMMAND_COUNT] = {
    [COMMAND_KILL] = "mid-answer",
    [COMMAND_PAUSE] = "before-write",
};

bool command_affects_links(const struct command *command) {
    const enum command_shape shape = command_info_of(command)->shape;
    return shape == SHAPE_HEAL || shape == SHAPE_CUT || shape == SHAPE_PAIR ||
           shape == SHAPE_DURATION || shape == SHAPE_PERCENT;
}

bool command_is_two_way(const struct command *command) {
    const enum command_shape shape = command_info_of(command)->shape;
    return shape == SHAPE_PAIR ||
           ((shape == SHAPE_HEAL || shape == SHAPE_CUT) && !command->one_way);
}

const struct command_info *command_by_keyword(const char *word) {
    const struct command_info *info = subjects_command_at(0);
    for (int i = 1; info != NULL && !text_equal(info->keyword, word); i++)
        info = subjects_command_at(i);
    return info;
}

int64_t command_amount(const struct command *command) {
    const enum command_shape shape = command_info_of(command)->shape;
    if (shape == SHAPE_DRIFT)
        return command->drift_ppm;
    if (shape == SHAPE_CLOCK)
        return command->step_us;
    return shape == SHAPE_DURATION ? command->delay_us : command->ppm;
}

bool command_is_repair(const struct command *command) {
    switch (command_info_of(command)->shape) {
    case SHAPE_DURATION:
    case SHAPE_PERCENT:
    case SHAPE_DRIFT:
    case SHAPE_CLOCK:
        return command_amount(command) == 0;
    case SHAPE_DISK:
        return !command->fails && !command->hangs && command->delay_us == 0;
    default:
        return command_has_trait(command, ENDS_FAULT);
    }
}

int64_t command_clock_offset_us(const struct command *command, int64_t offset_us) {
    if (command->step_us == 0)
        return 0;

    const int64_t sum_us = time_plus(offset_us, command->step_us);
    return time_max(-CLOCK_OFFSET_MAX_US, time_min(sum_us, CLOCK_OFFSET_MAX_US));
}

static struct short_text short_percent(int64_t ppm) {
    return short_format("%s%s%%", ppm < 0 ? "-" : "",
                        short_decimal(ppm < 0 ? -ppm : ppm, PPM_PER_ONE / 100).data);
}

bool command_lacks_backup(const struct command *command, struct node_set backed_up,
                          struct text *out) {
    const struct node_set missing = set_minus(command->nodes, backed_up);
    if (command->kind != COMMAND_RESTORE || set_is_empty(missing))
        return false;

    text_appendf(out, "%s %s no backup to restore: `backup` must come first",
                 short_names(missing).data, set_count(missing) == 1 ? "has" : "have");
    return true;
}

bool command_warn_on_drift(const struct command *command, uint32_t bound_ppm, struct text *out) {
    const int64_t ppm = command->drift_ppm;
    if (command->kind != COMMAND_DRIFT || (ppm <= bound_ppm && -ppm <= bound_ppm))
        return false;
    text_appendf(out, "a drift of %s is beyond the bound of %s: two may lead at once",
                 short_percent(ppm).data, short_percent(bound_ppm).data);
    return true;
}

/* ---- printing ---- */

void node_list_print(struct node_set names, uint16_t selectors, struct text *out) {
    if (!set_is_empty(names))
        text_appendf(out, " %s", short_set(names).data);
    for (int selector = 0; selector < SELECTOR_COUNT; selector++) {
        if ((selectors >> selector & 1) != 0)
            text_appendf(out, " %s", selector_names[selector]);
    }
}

void command_print_nodes(const struct command *command, const struct unresolved_args *unresolved,
                         struct text *out) {
    const bool has_target = command_has_target(command, unresolved);
    if (has_target && command->is_target_first) {
        node_list_print(command->target, command_target_selector(command, unresolved), out);
        text_append(out, " on");
    }

    node_list_print(command->nodes, unresolved->selectors[0], out);
    if (has_target && !command->is_target_first) {
        text_append(out, " to");
        node_list_print(command->target, command_target_selector(command, unresolved), out);
    }
}

void command_print(const struct command *command, struct text *out) {
    if (command->kind == COMMAND_NOTE) {
        text_append(out, NOTE_PREFIX);
        text_append(out, command->note);
    } else {
        command_print_unresolved(command, &(struct unresolved_args){}, out);
    }
}

void command_print_unresolved(const struct command *command,
                              const struct unresolved_args *unresolved, struct text *out) {
    const enum command_shape shape = command_info_of(command)->shape;
    const bool links = command_affects_links(command);
    const bool is_symbolic = unresolved->delay.unit != DURATION_US;
    const bool slow = shape == SHAPE_DISK && (command->delay_us > 0 || is_symbolic);

    text_append(out, command_keyword(command));
    if (shape == SHAPE_CUSTOM) {
        command->custom_info->print(command, unresolved, out);
        return;
    }

    if (!links && shape != SHAPE_GROUPS)
        command_print_nodes(command, unresolved, out);

    for (uint8_t i = 0; shape == SHAPE_GROUPS && i < command->group_count; i++) {
        if (i > 0)
            text_append(out, " |");
        node_list_print(command->group[i], unresolved->selectors[i], out);
    }

    if (command_is_deferred(command))
        text_appendf(out, " %s", deferral_keywords[command->kind]);
    if (shape == SHAPE_DRIFT)
        text_appendf(out, " %s",
                     command->drift_ppm != 0 ? short_percent(command->drift_ppm).data : "0");
    if (shape == SHAPE_CLOCK)
        text_appendf(out, " %s",
                     command->step_us != 0 ? short_offset(command->step_us).data : "resync");
    if (shape == SHAPE_DISK && command->fails)
        text_append(out, command->is_full ? " full" : " fails");
    else if (shape == SHAPE_DISK && !slow)
        text_append(out, command->hangs ? " hangs" : " works");
    if (command_fills_volume(command))
        reader_append_quoted(command->volume, out);
    if (slow)
        text_append(out, " slow");
    if (shape == SHAPE_DURATION || slow)
        text_appendf(out, " %s",
                     (is_symbolic ? short_symbolic_duration(unresolved->delay)
                                  : short_duration(command->delay_us))
                         .data);
    if (shape == SHAPE_PERCENT)
        text_appendf(out, " %s", short_decimal(command->ppm, PPM_PER_ONE / 100).data);

    if (shape == SHAPE_TEXT)
        free_text_append_note(command->note, out);
    if (shape == SHAPE_MESSAGE) {
        text_append_char(out, ' ');
        text_append(out, command->body);
    }

    /* The link comes last, unless the command applies to all links.  Each end is a node, or
     * NODE_NONE with a selector at index 0 (from) or 1 (to). */
    if (!links || (command->from == NODE_NONE && unresolved->selectors[0] == 0))
        return;

    node_list_print(command->from == NODE_NONE ? SET_EMPTY : set_of(command->from),
                    unresolved->selectors[0], out);
    if (!command_is_two_way(command))
        text_append(out, " >");
    node_list_print(command->to == NODE_NONE ? SET_EMPTY : set_of(command->to),
                    unresolved->selectors[1], out);
}

/* ---- reading ---- */

bool selectors_in_use(const struct unresolved_args *unresolved, unsigned selectors) {
    for (int i = 0; i < NODES_MAX; i++) {
        if ((unresolved->selectors[i] & selectors) != 0)
            return true;
    }
    return false;
}

/* Returns true if the current word is the statement's last argument, ignoring `within` and
 * `for`. */
static bool is_last_argument(const struct reader *in) {
    struct reader ahead = *in;
    const char *skipped;
    (void)reader_any_word(&ahead, &skipped);
    return !reader_has_word(&ahead) || reader_word_equals(&ahead, "within") ||
           reader_word_equals(&ahead, "for");
}

uint16_t selector_read(struct reader *in, unsigned used, bool needs_more) {
    const char *leader = selector_names[SELECTOR_LEADER];
    for (int selector = 0; selector < SELECTOR_COUNT; selector++) {
        /* `store` may be the start of `store leader`, so it is offered for both. */
        const bool is_offered =
            selector == SELECTOR_STORE_LEADER && (used >> SELECTOR_STORE & 1) == 0;
        /* Rarely used selectors are offered only if the current word is similar. */
        const bool is_similar =
            reader_starts_with_any(in, (const char[]){ selector_names[selector][0], '\0' }) &&
            !reader_word_equals(in, selector_names[SELECTOR_OTHERS]) &&
            !reader_word_equals(in, "within");
        const bool is_rare =
            (SELECTORS_KIND >> selector & 1) != 0 || selector == SELECTOR_OLD_LEADER;
        const bool is_hidden = is_rare && !is_similar;
        if ((used >> selector & 1) != 0 || is_offered || is_hidden ||
            !reader_word(in, selector_names[selector]))
            continue;

        const bool may_continue =
            selector == SELECTOR_STORE && (used >> SELECTOR_STORE_LEADER & 1) == 0 &&
            !(needs_more && reader_word_equals(in, leader) && is_last_argument(in));
        return (uint16_t)(1u << (may_continue && reader_word(in, leader) ? SELECTOR_STORE_LEADER
                                                                         : selector));
    }

    return 0;
}

/* Reads a selector into the i-th node list.  Returns false if there is none, the statement has
 * already used it, or `unresolved` is NULL. */
static bool read_selector(struct reader *in, int i, bool needs_more,
                          struct unresolved_args *unresolved) {
    unsigned used = 0;
    if (unresolved == NULL)
        return false;

    for (int k = 0; k <= i; k++)
        used |= unresolved->selectors[k];

    const uint16_t word = selector_read(in, used, needs_more);
    unresolved->selectors[i] |= word;
    return word != 0;
}

bool node_list_read(struct reader *in, int i, struct unresolved_args *unresolved,
                    struct node_set *names) {
    *names = SET_EMPTY;
    for (uint8_t node;;) {
        if (reader_node(in, &node))
            *names = set_with(*names, node);
        else if (!read_selector(in, i, false, unresolved))
            break;
    }

    return !set_is_empty(*names) || (unresolved != NULL && unresolved->selectors[i] != 0);
}

/* Reads the link at the end of a command: "A > B" for a link fault, "A B" for a pair, and either
 * for `cut` and `heal`.  Only `cut` and pairs require a link; the others default to all links.
 * Returns false on a syntax error. */
static bool read_link(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    const enum command_shape shape = command_info_of(out)->shape;
    if (!reader_node(in, &out->from) && !read_selector(in, 0, true, unresolved))
        return shape != SHAPE_CUT && shape != SHAPE_PAIR && !reader_has_word(in);

    out->one_way = shape != SHAPE_PAIR && reader_word(in, ">");
    if (!out->one_way && !command_is_two_way(out))
        return false;
    return reader_node(in, &out->to) || read_selector(in, 1, false, unresolved);
}

/* Reads a plain duration into the command, or a multiple of a timer into `unresolved`. */
static bool read_delay(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    struct duration delay;
    if (unresolved == NULL)
        return reader_duration(in, &out->delay_us);
    if (!reader_symbolic_duration(in, &delay))
        return false;
    if (delay.unit == DURATION_US)
        out->delay_us = delay.amount;
    else
        unresolved->delay = delay;

    return true;
}

static bool read_target(struct reader *in, struct command *out,
                        struct unresolved_args *unresolved) {
    const unsigned many =
        (SELECTORS_GROUP & ~(1u << SELECTOR_NEXT)) | SELECTORS_STORE | 1u << SELECTOR_ALL;
    uint8_t node;
    if (reader_node(in, &node)) {
        out->target = set_of(node);
        return true;
    }

    if (unresolved == NULL)
        return false;
    unresolved->selectors[NODE_LIST_TARGET] =
        selector_read(in, many | unresolved->selectors[0], false);
    return unresolved->selectors[NODE_LIST_TARGET] != 0;
}

bool command_read_nodes(struct reader *in, struct command *out,
                        struct unresolved_args *unresolved) {
    if (out->is_target_first && !(read_target(in, out, unresolved) && reader_word(in, "on")))
        return false;

    in->used_nodes = SET_EMPTY;
    if (!node_list_read(in, 0, unresolved, &out->nodes))
        return false;
    if (out->is_target_first || !reader_word(in, "to"))
        return true;

    in->used_nodes = SET_EMPTY;
    return read_target(in, out, unresolved);
}

/* Reads a signed percentage such as -2.5%, or a bare number of parts per million. */
static bool read_drift(struct reader *in, int32_t *out_ppm) {
    struct reader ahead = *in;
    const char *word = "";
    const size_t length = reader_any_word(&ahead, &word),
                 sign = reader_starts_with_any(in, "+-") ? 1 : 0;
    uint32_t size_ppm;
    if (length > sign && word[length - 1] == '%' &&
        text_parse_percent(word + sign, length - sign, &size_ppm) &&
        size_ppm <= DRIFT_STATEMENT_PPM_MAX) {
        *out_ppm = word[0] == '-' ? -(int32_t)size_ppm : (int32_t)size_ppm;
        *in = ahead;
        return true;
    }

    int64_t ppm;
    if (!reader_int(in, "a clock drift from -90% to 90%", -DRIFT_STATEMENT_PPM_MAX,
                    DRIFT_STATEMENT_PPM_MAX, &ppm))
        return false;

    *out_ppm = (int32_t)ppm;
    return true;
}

static bool read_note(struct reader *in, struct command *out) {
    char note[NOTE_BYTES];
    if (!free_text_read_note(in, note, sizeof note))
        return false;

    *out = command_note(NOTE_PLAIN, note);
    return true;
}

static const struct removed_word removed_after_unplug[] = {
    { "ifdown", .instead = "use `unplug` without it" },
    {},
};

/* Reads the arguments for out->kind.  Returns false on a syntax error. */
static bool read_arguments(struct reader *in, struct command *out,
                           struct unresolved_args *unresolved) {
    const char *deferral = deferral_keywords[out->kind];
    switch (command_info_of(out)->shape) {
    case SHAPE_PLAIN:
        return true;
    case SHAPE_HEAL:
    case SHAPE_CUT:
    case SHAPE_PAIR:
        return read_link(in, out, unresolved);
    case SHAPE_DURATION:
        return read_delay(in, out, unresolved) && read_link(in, out, unresolved);
    case SHAPE_PERCENT:
        return reader_percent(in, &out->ppm) && read_link(in, out, unresolved);
    case SHAPE_TEXT:
        return read_note(in, out);
    case SHAPE_MESSAGE:
        return node_list_read(in, 0, unresolved, &out->nodes) &&
               reader_json_message(in, out->body, sizeof out->body);
    case SHAPE_CUSTOM:
        return out->custom_info->read(in, out, unresolved);
    case SHAPE_NODES:
        if (command_has_trait(out, HAS_TARGET))
            return command_read_nodes(in, out, unresolved);
        if (!node_list_read(in, 0, unresolved, &out->nodes))
            return false;
        if (out->kind == COMMAND_KILL)
            out->mid_response = reader_word(in, deferral);
        if (out->kind == COMMAND_PAUSE)
            out->before_write = reader_word(in, deferral);
        return out->kind != COMMAND_UNPLUG || !removed_word_reject(in, removed_after_unplug);
    case SHAPE_GROUPS:
        /* command_read() has set group_count to 0. */
        do {
            if (!node_list_read(in, out->group_count, unresolved, &out->group[out->group_count]))
                return false;
        } while (++out->group_count < NODES_MAX && reader_word(in, "|"));
        return true;
    case SHAPE_DRIFT:
        return node_list_read(in, 0, unresolved, &out->nodes) && read_drift(in, &out->drift_ppm);
    case SHAPE_CLOCK:
        return node_list_read(in, 0, unresolved, &out->nodes) &&
               (reader_word(in, "resync") || reader_offset(in, &out->step_us));
    case SHAPE_DISK:
        if (!node_list_read(in, 0, unresolved, &out->nodes))
            return false;
        if (reader_word(in, "slow"))
            return read_delay(in, out, unresolved);
        out->fails = reader_word(in, "fails");
        out->is_full = !out->fails && reader_word(in, "full");
        out->fails |= out->is_full;
        if (out->is_full && reader_starts_with_any(in, "\""))
            return reader_quoted(in, out->volume, sizeof out->volume);
        out->hangs = !out->fails && reader_word(in, "hangs");
        return out->fails || out->hangs || reader_word(in, "works");
    }

    UNREACHABLE();
}

static bool read_keyword(struct reader *in, const struct command_info *info) {
    const bool is_offered =
        (info->traits & IS_UNLISTED) == 0 || reader_word_equals(in, info->keyword);
    return is_offered && reader_word(in, info->keyword);
}

bool command_read(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    const struct command_info *info;
    int index = 0;
    while ((info = subjects_command_at(index)) != NULL && !read_keyword(in, info))
        index++;
    if (info == NULL)
        return false;

    memset(out, 0, sizeof *out);
    if (unresolved != NULL)
        memset(unresolved, 0, sizeof *unresolved);
    out->kind = index < COMMAND_CUSTOM ? (enum command_kind)index : COMMAND_CUSTOM;
    if (out->kind == COMMAND_CUSTOM)
        out->custom_info = info;
    out->from = NODE_NONE;
    out->to = NODE_NONE;

    return read_arguments(in, out, unresolved) || reader_fail(in);
}

bool command_parse(const char *string, uint8_t nodes, struct command *out) {
    if (text_starts_with(string, NOTE_PREFIX)) {
        *out = command_note(NOTE_PLAIN, string + strlen(NOTE_PREFIX));
        return true;
    }

    struct reader in;
    reader_init(&in, string, strlen(string), nodes);
    return command_read(&in, out, NULL) && reader_end(&in);
}

void command_describe(const struct command *command, struct text *out) {
    if (command->kind == COMMAND_NOTE)
        text_appendf(out, "%s%s", note_info[command->note_kind].label, command->note);
    else
        command_print(command, out);
}

struct command command_note(enum note_kind kind, const char *text) {
    struct command command;
    memset(&command, 0, sizeof command); /* so that equal commands are equal bytes */
    command.kind = COMMAND_NOTE;
    command.note_kind = (uint8_t)kind;
    command.from = command.to = NODE_NONE;
    (void)text_format(command.note, sizeof command.note, "%s", text);
    return command;
}
