/* Parses, prints and describes packet filters.  The peers after `with` are stored in the command's
 * `target`. */
#include "systems/subject/trace/packet_filter.h"

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/writes.h"

static const char *const direction_words[BLOCK_BOTH_WAYS] = { "inbound", "outbound" };

#define X(symbol, word, name) word,
static const char *const match_words[MATCH_ALL] = { PACKET_MATCHES(X) };
#undef X

#define X(symbol, word, name) name,
static const char *const match_names[MATCH_ALL] = { PACKET_MATCHES(X) };
#undef X

/* Returns the index of the next word in `choices`, or `count` if it is not there. */
static uint8_t read_optional(struct reader *in, const char *const *choices, int count) {
    const int index = reader_choice(in, choices, count);
    return (uint8_t)(index < 0 ? count : index);
}

static bool read_match(struct reader *in, struct packet_filter *out) {
    int64_t port = 0;
    out->match = read_optional(in, match_words, MATCH_ALL);
    if (out->match == MATCH_PORT && !reader_int(in, "a port from 1 to 65535", 1, UINT16_MAX, &port))
        return false;

    out->port = (uint16_t)port;
    return true;
}

static const struct removed_word removed_peers[] = {
    { "outside", .new_name = "external" },
    {},
};

/* A node may appear on both sides, because the trace expands `block A with all` that way. */
static bool read_peers(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    in->used_nodes = SET_EMPTY;

    /* So may a selector, as in `block all with all external`. */
    struct unresolved_args peers = { .selectors = {} };
    const bool has_nodes =
        node_list_read(in, NODE_LIST_TARGET, unresolved != NULL ? &peers : NULL, &out->target);
    if (unresolved != NULL)
        unresolved->selectors[NODE_LIST_TARGET] = peers.selectors[NODE_LIST_TARGET];

    system_command(out)->filter.with_external = reader_word(in, EXTERNAL_CLIENT_NAME);
    return !removed_word_reject(in, removed_peers) &&
           (has_nodes || system_command(out)->filter.with_external);
}

bool packet_filter_read(struct reader *in, struct command *out,
                        struct unresolved_args *unresolved) {
    struct packet_filter *filter = &system_command(out)->filter;
    if (!read_match(in, filter))
        return false;

    filter->direction = read_optional(in, direction_words, BLOCK_BOTH_WAYS);
    filter->sends_reset = reader_word(in, "reject");
    return !reader_word(in, "with") || read_peers(in, out, unresolved);
}

static void print_peers(const struct command *command, uint16_t selectors, struct text *out) {
    if (set_is_empty(command->target) && selectors == 0 &&
        !system_command(command)->filter.with_external)
        return;

    text_append(out, " with");
    node_list_print(command->target, selectors, out);
    if (system_command(command)->filter.with_external)
        text_append(out, " " EXTERNAL_CLIENT_NAME);
}

void packet_filter_print(const struct command *command, const struct unresolved_args *unresolved,
                         struct text *out) {
    const struct packet_filter *filter = &system_command(command)->filter;
    if (filter->match != MATCH_ALL)
        text_appendf(out, " %s", match_words[filter->match]);
    if (filter->match == MATCH_PORT)
        text_appendf(out, " %u", filter->port);
    if (filter->direction != BLOCK_BOTH_WAYS)
        text_appendf(out, " %s", direction_words[filter->direction]);
    if (filter->sends_reset)
        text_append(out, " reject");

    print_peers(command, unresolved->selectors[NODE_LIST_TARGET], out);
}

void packet_filter_describe(const struct command *command, struct text *out) {
    const struct packet_filter *filter = &system_command(command)->filter;
    if (filter->direction != BLOCK_BOTH_WAYS)
        text_appendf(out, "%s ", direction_words[filter->direction]);
    text_append(out, filter->match != MATCH_ALL ? match_names[filter->match] : "traffic");
    if (filter->match == MATCH_PORT)
        text_appendf(out, " %u", filter->port);

    print_peers(command, 0, out);
}
