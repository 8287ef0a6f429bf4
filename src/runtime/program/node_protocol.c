/* Formats and parses the lines to and from a node's program (assets/manual/nodes.md).
 *
 * `error` parameters collect the message that describes an invalid line.  Maelstrom programs (--set
 * leader-sends) get none of the protocol extensions.
 */
#include "runtime/program/node_protocol.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

enum { EXCERPT_BYTES = 40, TIME_MAX_MS = 1000000000 /* eleven days */ };

/* ---- lines to a program ------------------------------------------------------------- */

/* Returns ringleader's name in the protocol.  For Maelstrom programs it is the client c0, unless a
 * node has that name. */
static const char *host_name(const struct trace_header *header) {
    const bool as_client =
        program_is_for_maelstrom(header) && !text_equal(header->programs.names, "c0");
    return as_client ? "c0" : "ringleader";
}

struct short_text program_peer_name(const struct trace_header *header, uint8_t node) {
    return node == NODE_NONE ? short_format("%s", host_name(header))
                             : header_node_name(header, node);
}

void program_begin_line(const struct trace_header *header, const struct line_envelope *envelope,
                        struct text *out) {
    const bool maelstrom = program_is_for_maelstrom(header);
    text_append_char(out, '{');
    if (maelstrom)
        text_appendf(out, "\"id\":%llu,", (unsigned long long)envelope->id);
    text_appendf(out, "\"src\":\"%s\",\"dest\":\"%s\"",
                 program_peer_name(header, envelope->from).data,
                 program_peer_name(header, envelope->to).data);
    if (!maelstrom)
        text_appendf(out, ",\"now_ms\":%lld,\"wall_ms\":%lld,\"seed\":%u",
                     (long long)envelope->now_ms,
                     (long long)(WALL_EPOCH_MS + envelope->now_ms + envelope->clock_offset_ms),
                     envelope->seed);

    if (envelope->memory != NULL) {
        text_append(out, ",\"memory\":");
        text_append(out, envelope->memory);
    }

    text_append(out, ",\"body\":");
}

void program_append_init(const struct trace_header *header, uint8_t node, const char *stored,
                         uint32_t incarnation, struct text *out) {
    text_appendf(out, "{\"type\":\"init\",\"msg_id\":1,\"node_id\":\"%s\",\"node_ids\":",
                 program_peer_name(header, node).data);
    for (uint8_t i = 0; i < header->cluster.node_count; i++)
        text_appendf(out, "%c\"%s\"", i == 0 ? '[' : ',',
                     program_peer_name(header, header->ring[i]).data);
    if (program_is_for_maelstrom(header)) {
        text_append(out, "]}");
        return;
    }

    /* "ringleader":1 announces that the protocol extensions are available. */
    text_append(out, "],\"ringleader\":1,\"stored\":");
    text_append(out, stored != NULL ? stored : "null"); /* verbatim; %s would escape it */
    text_appendf(out, ",\"life\":%u}", incarnation);
}

/* ---- values ------------------------------------------------------------------------- */

static uint8_t read_node(const struct trace_header *header, const char *value) {
    if (json_type_of(value) != JSON_STRING)
        return NODE_NONE;

    for (uint8_t node = 0; node < header->cluster.node_count; node++) {
        if (json_string_equals(value, program_peer_name(header, node).data))
            return node;
    }

    return NODE_NONE;
}

/* Copies a JSON string to `out`, truncating it if needed.  Returns false unless the value is a
 * non-empty string. */
static bool read_word(const char *value, char out[EVENT_WORD_BYTES]) {
    if (json_type_of(value) != JSON_STRING)
        return false;
    struct text text = text_init(out, EVENT_WORD_BYTES);
    json_decode_string(value, &text);
    return text.length > 0;
}

/* Languages without null write "" for "no node". */
static bool is_null_or_empty(const char *value) {
    const enum json_type type = json_type_of(value);
    return type == JSON_NULL || (type == JSON_STRING && json_string_equals(value, ""));
}

/* Reads a term: a number such as 3, or a number with a node's name such as [3, "B"].  [0, null] and
 * [0, ""] are terms without a name yet.  Returns false for any other value. */
static bool read_term(const struct trace_header *header, const char *value, uint32_t *out) {
    struct json_member first, name, extra;
    int64_t number;
    /* Numbers from TERM_NAMED (2^31) on are reserved for the pairs that term_with_name() packs. */
    if (json_parse_integer(value, 0, TERM_NAMED - 1, &number)) {
        *out = (uint32_t)number;
        return true;
    }

    if (json_type_of(value) != JSON_ARRAY || !json_next(&value, &first) ||
        !json_next(&value, &name) || json_next(&value, &extra))
        return false;

    const bool unnamed = is_null_or_empty(name.value);
    const uint8_t node = read_node(header, name.value);
    if ((node == NODE_NONE && !unnamed) ||
        !json_parse_integer(first.value, 0, TERM_NUMBER_MAX, &number))
        return false;

    *out = term_with_name((uint32_t)number, node);
    return true;
}

static bool read_nodes(const struct trace_header *header, const char *value, struct node_set *out) {
    struct json_member item;
    *out = SET_EMPTY;
    if (json_type_of(value) != JSON_ARRAY)
        return false;

    while (json_next(&value, &item)) {
        const uint8_t node = read_node(header, item.value);
        if (node == NODE_NONE)
            return false;
        *out = set_with(*out, node);
    }

    return true;
}

/* Reads `voters`: a list of names, or for joint consensus a list of two such lists.  null and []
 * mean no view.  Returns false for any other value. */
static bool read_voter_view(const struct trace_header *header, const char *value,
                            struct voter_view *out) {
    struct json_member old, next, extra;
    *out = (struct voter_view){ .voters = SET_EMPTY };
    if (json_type_of(value) == JSON_NULL || read_nodes(header, value, &out->voters))
        return true;

    if (json_type_of(value) != JSON_ARRAY || !json_next(&value, &old) ||
        !json_next(&value, &next) || json_next(&value, &extra))
        return false;
    return read_nodes(header, old.value, &out->voters) && !set_is_empty(out->voters) &&
           read_nodes(header, next.value, &out->next);
}

/* Reads milliseconds as microseconds, clamped to [0, TIME_MAX_MS] because programs compute them as
 * `end - now`.  Returns false if the value is not a number. */
static bool read_duration_us(const char *value, int64_t *out) {
    const enum json_type type = json_type_of(value);
    if (type != JSON_INTEGER && type != JSON_FLOAT)
        return false;

    const double ms = strtod(value, NULL);
    if (ms <= 0)
        *out = 0;
    else if (ms >= TIME_MAX_MS)
        *out = TIME_MAX_MS * US_PER_MS;
    else
        *out = (int64_t)(ms * US_PER_MS + 0.5);
    return true;
}

/* Reads `wake_in_ms`, where null means TIME_NEVER.  The delay is rounded up to whole milliseconds,
 * so that `now_ms` has reached the deadline when the wake arrives.  The minimum is 1 ms, because a
 * node that kept requesting 0 would stop virtual time.  Returns false if the value is neither a
 * number nor null. */
static bool read_wake_us(const char *value, int64_t *out) {
    *out = TIME_NEVER;
    if (!read_duration_us(value, out))
        return json_type_of(value) == JSON_NULL;

    *out = time_max((*out + US_PER_MS - 1) / US_PER_MS, 1) * US_PER_MS;
    return true;
}

/* The escaped start of a program's text, for an error message. */
struct excerpt {
    char data[EXCERPT_BYTES + ESCAPED_CHAR_BYTES + sizeof "..."];
};

static struct excerpt excerpt(const char *from, size_t length) {
    struct excerpt out;
    struct text raw = text_local(EXCERPT_BYTES + 8); /* one character more than is shown */
    struct text text = text_init(out.data, sizeof out.data);
    text_append_redacted(&raw, from, length);
    const char *rest = raw.data;
    while (*rest != '\0' && text.length < EXCERPT_BYTES)
        rest += text_append_escaped_char(&text, rest);
    if (*rest != '\0')
        text_append(&text, "...");

    return out;
}

static void append_all_names(const struct trace_header *header, struct text *out) {
    for (uint8_t node = 0; node < header->cluster.node_count; node++)
        text_appendf(out, "%s%s", node > 0 ? ", " : "", program_peer_name(header, node).data);
}

/* ---- lines to ringleader ------------------------------------------------------------ */

/* The first STATE_FIELD_COUNT are in the order of STATE_HAS_*; the others are accepted and
 * ignored. */
static const char *const state_fields[] = { "role",     "term",   "leader",     "wake_in_ms",
                                            "lease_ms", "why",    "memory",     "voters",
                                            "type",     "msg_id", "in_reply_to" };
enum { STATE_FIELD_COUNT = 8 };
/* For these fields, null is the same as absent. */
enum { NULL_MEANS_ABSENT = STATE_HAS_TERM | STATE_HAS_LEASE | STATE_HAS_REASON };
enum { NUMERIC_FIELDS = STATE_HAS_TERM | STATE_HAS_WAKE | STATE_HAS_LEASE };

static bool expects_node_names(unsigned field, enum json_type type) {
    return field == STATE_HAS_LEADER || field == STATE_HAS_VOTERS ||
           (field == STATE_HAS_TERM && type == JSON_ARRAY);
}

/* Reads one field of a `state` into *out; `field` is its STATE_HAS_* bit.  Returns NULL if the
 * value is valid, otherwise a description of the expected value, to which the caller appends the
 * node names if expects_node_names(). */
static const char *read_field(const struct trace_header *header, unsigned field, const char *value,
                              struct parsed_line *out) {
    const enum json_type type = json_type_of(value);

    switch (field) {
    case STATE_HAS_ROLE:
        return read_word(value, out->role) ? NULL : "\"follower\", \"candidate\" or \"leader\"";
    case STATE_HAS_TERM:
        if (read_term(header, value, &out->term))
            return NULL;
        return type == JSON_ARRAY ? "[number, name], with one of " : "an integer of 0 or more";
    case STATE_HAS_LEADER:
        out->leader = read_node(header, value);
        return is_null_or_empty(value) || out->leader != NODE_NONE ? NULL : "null or one of ";
    case STATE_HAS_WAKE:
        return read_wake_us(value, &out->wake_us) ? NULL : "a number or null";
    case STATE_HAS_LEASE:
        return read_duration_us(value, &out->lease_us) ? NULL : "a number or null";
    case STATE_HAS_REASON:
        out->reason = value;
        return type == JSON_STRING ? NULL : "a string";
    case STATE_HAS_VOTERS:
        return read_voter_view(header, value, &out->view) ? NULL : "a list of names, each one of ";
    default:
        out->memory = value;
        return NULL;
    }
}

static void describe_unknown_field(const char *name, struct text *error) {
    struct text word = text_local(EXCERPT_BYTES);
    json_decode_string(name, &word);
    const char *nearest = text_closest_match(word.data, state_fields, STATE_FIELD_COUNT);
    if (nearest == NULL && text_starts_with(word.data, "wake"))
        nearest = "wake_in_ms";

    text_appendf(error, "\"state\" has no field \"%s\"; ", excerpt(word.data, word.length).data);
    if (nearest != NULL)
        text_appendf(error, "did you mean \"%s\"?", nearest);
    for (int i = 0; i < STATE_FIELD_COUNT && nearest == NULL; i++)
        text_appendf(error, "%s%s", i == 0 ? "valid fields are " : ", ", state_fields[i]);
}

/* Reads the fields of a `state` from out->body, and marks the valid ones in out->fields.  Only the
 * first error is described. */
static void parse_state(const struct trace_header *header, struct parsed_line *out,
                        struct text *error) {
    struct json_member member;
    out->kind = PARSED_STATE;
    out->term = TERM_NONE;

    for (const char *at = out->body; json_next(&at, &member);) {
        size_t i = 0; /* try the exact spelling first, which is faster */
        while (i < COUNT_OF(state_fields) && !json_string_equals(member.name, state_fields[i]))
            i++;

        for (size_t k = 0; i == COUNT_OF(state_fields) && k < COUNT_OF(state_fields); k++) {
            if (json_name_matches(member.name, state_fields[k]))
                i = k;
        }

        if (i == COUNT_OF(state_fields) && error->length == 0)
            describe_unknown_field(member.name, error);
        if (i >= STATE_FIELD_COUNT)
            continue;

        if (json_type_of(member.value) == JSON_NULL && (1u << i & NULL_MEANS_ABSENT) != 0) {
            out->fields &= ~(1u << i);
            out->is_lease_null |= 1u << i == STATE_HAS_LEASE;
            continue;
        }

        const char *expected = read_field(header, 1u << i, member.value, out);
        /* The last occurrence of a repeated field wins. */
        out->fields = expected == NULL ? out->fields | 1u << i : out->fields & ~(1u << i);
        if (expected == NULL || error->length > 0)
            continue;

        text_appendf(error, "\"%s\" of \"state\" is %s; expected %s", state_fields[i],
                     excerpt(member.value, json_length(member.value)).data, expected);
        const enum json_type type = json_type_of(member.value);
        if (expects_node_names(1u << i, type))
            append_all_names(header, error);
        if ((1u << i & NUMERIC_FIELDS) != 0 && type == JSON_STRING)
            text_append(error, ", without quotes");
    }
}

static bool add_tolerated_fault(const char *item, struct fault_tolerance *out) {
    for (int i = 0; i < SURVIVES_COUNT && json_type_of(item) == JSON_STRING; i++) {
        const char *word = survivable_info[i].name;
        if (json_string_equals(item, word))
            out->claimed |= 1u << i;
        else if (json_string_equals(item, short_format(SURVIVES_WAIVER_PREFIX "%s", word).data))
            out->waived |= 1u << i;
        else
            continue;
        return true;
    }

    return false;
}

static void parse_survives(struct parsed_line *out, struct text *error) {
    const char *list = json_find(out->body, "survives");
    if (list == NULL || json_type_of(list) == JSON_NULL)
        return;

    bool is_valid = json_type_of(list) == JSON_ARRAY;
    struct json_member item = { .value = list };
    for (const char *at = list; is_valid && json_next(&at, &item);)
        is_valid = add_tolerated_fault(item.value, &out->fault_tolerance);

    const unsigned both = out->fault_tolerance.claimed & out->fault_tolerance.waived;
    if (!is_valid) {
        text_appendf(error, "\"survives\" has %s; expected a list of [" SURVIVES_WAIVER_PREFIX "]",
                     excerpt(item.value, json_length(item.value)).data);
        for (int i = 0; i < SURVIVES_COUNT; i++)
            text_appendf(error, "%s%s", i > 0 ? "|" : "", survivable_info[i].name);
    } else if (both != 0) {
        const char *word = survivable_info[__builtin_ctz(both)].name;
        text_appendf(error, "\"survives\" has both \"%s\" and \"" SURVIVES_WAIVER_PREFIX "%s\"",
                     word, word);
    }
}

static void parse_host_message(const struct trace_header *header, struct parsed_line *out,
                               struct text *error) {
    static const char *const types[] = { "init_ok", "state", "store" };
    struct json_member member;
    if (text_equal(out->type, "init_ok")) {
        out->kind = PARSED_INIT_OK;
        parse_survives(out, error);
    } else if (text_equal(out->type, "state")) {
        parse_state(header, out, error);
    } else if (text_equal(out->type, "store")) {
        out->kind = PARSED_STORE;
        out->stored_value = out->body;

        for (const char *at = out->body; json_next(&at, &member);) {
            if (json_name_matches(member.name, "value"))
                out->stored_value = member.value;
        }

        if (out->stored_value == out->body)
            text_append(error, "\"store\" has no field \"value\"");
    } else if (!text_equal(out->type, "error")) { /* Maelstrom's reply to an unknown message */
        const char *nearest = text_closest_match(out->type, types, COUNT_OF(types));
        if (nearest == NULL && program_is_for_maelstrom(header))
            return; /* a reply to a client */
        text_appendf(error, "\"%s\" is not a valid type for a message to ringleader; ",
                     excerpt(out->type, strlen(out->type)).data);
        if (nearest != NULL)
            text_appendf(error, "did you mean \"%s\"?", nearest);
        else
            text_append(error, "expected init_ok, state or store");
    }
}

/* ---- any line from a program -------------------------------------------------------- */

static void describe_invalid_json(const char *line, size_t length, size_t at_byte,
                                  struct text *error) {
    const struct excerpt all = excerpt(line, length);
    const struct excerpt rest = excerpt(line + at_byte, length - at_byte);
    if (line[strspn(line, " ")] != '{') {
        text_appendf(
            error,
            "is not a message: `%s`; expected {\"dest\":...,\"body\":{\"type\":...}}; print "
            "debug output to stderr",
            all.data);
    } else if (at_byte >= length) {
        text_appendf(error, "is truncated: `%s`", all.data);
    } else if (json_is_too_deep(line, length, at_byte)) {
        text_appendf(error, "is nested more than %d levels deep", JSON_DEPTH_MAX);
    } else if (text_char_length(line + at_byte, length - at_byte) == 0) {
        text_appendf(error, "has invalid UTF-8 at `%s`", rest.data);
    } else if (line[at_byte] == '\'') {
        text_appendf(error,
                     "is not JSON: `%s`; strings need double quotes (Python: "
                     "print(json.dumps(...)))",
                     all.data);
    } else {
        text_appendf(error, "has invalid JSON at `%s`", rest.data);
    }
}

/* Describes an unknown `dest`, with suggestions.  Adds nothing if a Maelstrom program addresses a
 * Maelstrom service. */
static void describe_unknown_receiver(const struct trace_header *header, const char *dest,
                                      struct text *error) {
    static const char *const services[] = { "lin-kv", "seq-kv", "lww-kv", "lin-tso" };
    char name[EVENT_WORD_BYTES] = "";
    (void)read_word(dest, name);

    for (size_t i = 0; i < COUNT_OF(services) && program_is_for_maelstrom(header); i++) {
        if (text_equal(name, services[i]))
            return; /* not an error under Maelstrom */
    }

    text_appendf(error, "sent a message to `%s`, which is not a node; ",
                 excerpt(name, strlen(name)).data);
    if (text_closest_match(name, (const char *const[]){ "ringleader" }, 1) != NULL)
        text_append(error, "did you mean `ringleader`? ");

    for (uint8_t node = 0; node < header->cluster.node_count; node++) {
        if (strcasecmp(name, program_peer_name(header, node).data) == 0)
            text_appendf(error, "did you mean `%s`? ", program_peer_name(header, node).data);
    }

    text_append(error, "valid names are ");
    append_all_names(header, error);
    text_append(error, " and ringleader");
}

static bool parse_body(const struct trace_header *header, struct parsed_line *out) {
    static const char *const origins[] = { "from", "src", "source", "sender", "origin" };
    struct json_member member;
    int64_t id;

    for (const char *at = out->body; json_next(&at, &member);) {
        const char *name = member.name, *value = member.value;
        if (json_name_matches(name, "type"))
            (void)read_word(value, out->type);
        if (json_name_matches(name, "term"))
            (void)read_term(header, value, &out->term);
        if (json_name_matches(name, "msg_id"))
            (void)json_parse_integer(value, 0, INT64_MAX, &out->msg_id);
        /* An id of 0 does not count as a reply. */
        if (json_name_matches(name, "in_reply_to"))
            out->is_reply = json_parse_integer(value, 1, INT64_MAX, &id);

        /* For --set leader-sends: the named leader, or else the original sender. */
        const uint8_t node =
            program_is_for_maelstrom(header) ? read_node(header, value) : NODE_NONE;
        if (node == NODE_NONE)
            continue;
        if (json_name_matches(name, "leader") || json_name_matches(name, "leader_id"))
            out->leader = node;

        for (size_t i = 0; i < COUNT_OF(origins) && out->leader == NODE_NONE; i++) {
            if (json_name_matches(name, origins[i]))
                out->leader = node;
        }
    }

    return out->type[0] != '\0';
}

bool program_parse_line(const struct trace_header *header, const char *line, size_t length,
                        struct parsed_line *out, struct text *error) {
    /* One character is enough to detect an error by the text's length. */
    struct text ignored = text_local(2);
    const char *dest = NULL, *body = NULL;
    struct json_member member;
    size_t at_byte = 0;
    if (error == NULL)
        error = &ignored;

    *out = (struct parsed_line){ .kind = PARSED_IGNORED,
                                 .term = TERM_NONE,
                                 .leader = NODE_NONE,
                                 .msg_id = -1,
                                 .to = NODE_NONE };
    while (at_byte < length && isspace((unsigned char)line[at_byte]))
        at_byte++;
    if (at_byte == length)
        return true;

    if (!json_validate(line, length, &at_byte)) {
        describe_invalid_json(line, length, at_byte, error);
        return false;
    }

    for (const char *at = line; json_next(&at, &member);) {
        const enum json_type type = json_type_of(member.value);
        if (type == JSON_STRING && json_name_matches(member.name, "dest"))
            dest = member.value;
        if (type == JSON_OBJECT && json_name_matches(member.name, "body"))
            body = member.value;

        if (type == JSON_STRING && json_name_matches(member.name, "src")) {
            out->src = read_node(header, member.value);
            out->has_src =
                out->src != NODE_NONE || json_string_equals(member.value, host_name(header));
        }
    }

    if (dest == NULL || body == NULL) {
        text_appendf(error, "has no %s: `%s`",
                     dest == NULL ? "\"dest\", the name of a node or ringleader"
                                  : "\"body\", an object with a \"type\"",
                     excerpt(line, length).data);
        return false;
    }

    out->body = body;
    if (!parse_body(header, out)) {
        text_appendf(error, "the body %s has no \"type\"", excerpt(body, json_length(body)).data);
        return false;
    }

    if (json_string_equals(dest, "ringleader") || json_string_equals(dest, host_name(header))) {
        parse_host_message(header, out, error);
        return error->length == 0;
    }

    out->to = read_node(header, dest);
    out->kind = out->to != NODE_NONE ? PARSED_MESSAGE : PARSED_UNKNOWN_DEST;
    if (out->kind == PARSED_UNKNOWN_DEST)
        describe_unknown_receiver(header, dest, error);
    return true;
}
