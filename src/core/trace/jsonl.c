/* Table-driven writer and reader for traces.  Some events have different fields if the nodes are
 * external programs. */
#include "core/trace/jsonl.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/fields.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "core/trace/term.h"
#include "core/trace/trace_upgrade.h"

/* Users store traces: a change to a key or its meaning needs a conversion in trace_upgrade.c. */
enum { SCHEMA_VERSION = 2 };

/* ---- the tables ---- */

#define RECORD struct event
#define NODE FIELD("node", NODE, node, ALWAYS)
#define TERM NUMBER("term", term, ALWAYS)
#define LEADER FIELD("leader", NODE, leader, ALWAYS)
#define VOTE_UNTIL TIME("vote_until_us", vote_until_us, ALWAYS)
#define VOTES FIELD("votes", SET, votes, ALWAYS)
#define DECISION_REASON(when) WORD("why", reason, reason_table, .description, when)
#define LINK                                                                                       \
    FIELD("node", NODE, node, SET), NUMBER("id", id, ALWAYS), FIELD("from", NODE, from, ALWAYS),   \
        FIELD("to", NODE, to, ALWAYS)
#define MESSAGE                                                                                    \
    LINK, WORD("message", message, message_names, , ALWAYS), TERM,                                 \
        FIELD("origin", NODE, origin, ALWAYS), FIELD("direct", BOOL, direct, SET),                 \
        FIELD("candidate", BOOL, of_candidate, SET)
#define COPY NUMBER("copy_of", duplicate_of, SET), FIELD("reordered", BOOL, reordered, SET)
#define DROP_REASON WORD("reason", drop_reason, drop_table, .name, ALWAYS)
#define SPAN TIME("from_us", span_from_us, SET), POSITIVE_TIME("until_us", span_until_us, SET)

/* Each event starts with these fields and its name. */
static const struct json_field common_event_fields[] = {
    POSITIVE_TIME("t_us", t_us, ALWAYS),
    NUMBER("seq", seq, ALWAYS),
    { .name = NULL },
};

static const struct json_field *const events[EVENT_COUNT] = {
    [EVENT_START] = FIELDS(NODE, TERM, FIELD("voted", NODE_OR_NULL, voted_for, ALWAYS), VOTE_UNTIL,
                           FIELD("revived", BOOL, revived, ALWAYS)),
    [EVENT_STOP] = FIELDS(NODE),
    [EVENT_PAUSE] = FIELDS(NODE),
    [EVENT_RESUME] = FIELDS(NODE),
    [EVENT_PRE_VOTE] = FIELDS(NODE, NUMBER("term", term, ALWAYS), DECISION_REASON(SET)),
    [EVENT_ROLE] =
        FIELDS(NODE, WORD("role", role, role_names, , ALWAYS), TERM,
               NUMBER("membership_version", membership_version, ACTIVE), DECISION_REASON(ALWAYS)),
    [EVENT_VOTE] = FIELDS(NODE, TERM, LEADER, VOTE_UNTIL, DECISION_REASON(SET)),
    [EVENT_LEASE] =
        FIELDS(NODE, TERM, TIME("until_us", lease_until_us, ALWAYS), VOTES,
               NUMBER("membership_version", membership_version, ACTIVE), DECISION_REASON(SET)),
    [EVENT_FOLLOW] = FIELDS(NODE, TERM, LEADER, DECISION_REASON(SET)),
    [EVENT_RELEASE] = FIELDS(NODE, TERM, LEADER, DECISION_REASON(SET)),
    [EVENT_LEADER_WRITE] = FIELDS(NODE, TERM, NUMBER("count", write_number, ALWAYS)),
    [EVENT_WRITE] =
        FIELDS(NODE, TERM, NUMBER("count", write_number, ALWAYS),
               FIELD("accepted", BOOL, accepted, ALWAYS), NUMBER("highest", highest_token, ALWAYS)),
    [EVENT_SEND] = FIELDS(MESSAGE, VOTES, NUMBER("need", needed_term, ALWAYS),
                          TIME("sent_us", sent_us, ALWAYS), NUMBER("hop", hop, ALWAYS), COPY,
                          DECISION_REASON(SET)),
    [EVENT_DELIVER] = FIELDS(MESSAGE),
    [EVENT_DROP] = FIELDS(MESSAGE, DROP_REASON),
    [EVENT_SKIP] = FIELDS(NODE, FIELD("skipped", NODE, skipped, ALWAYS),
                          WORD("message", message, message_names, , ALWAYS),
                          FIELD("origin", NODE, origin, ALWAYS)),
    [EVENT_MEMBERSHIP] =
        FIELDS(NUMBER("version", membership_version, ALWAYS),
               FIELD("members", SET, members, ALWAYS), FIELD("pending", CHANGES, joining, ALWAYS)),
    [EVENT_COMMAND] = FIELDS(FIELD("text", COMMAND, command, ALWAYS),
                             WORD("note", command.note_kind, note_info, .name, SET)),
    [EVENT_EXPECT] =
        FIELDS(FIELD("text", TEXT, statement, ALWAYS), NUMBER("line", scenario_line, ALWAYS),
               FIELD("met", BOOL, met, ALWAYS), SPAN, FIELD("leaderless", BOOL, is_leaderless, SET),
               FIELD("unexecuted", BOOL, is_unexecuted, SET)),
    [EVENT_VIOLATION] =
        FIELDS(FIELD("property", PROPERTY, property, ALWAYS), FIELD("detail", TEXT, detail, ALWAYS),
               FIELD("expected", BOOL, expected, ALWAYS), NUMBER("cause_seq", cause_seq, ALWAYS),
               POSITIVE_TIME("began_us", began_us, SET)),
    [EVENT_CLOCK] = FIELDS(POSITIVE_TIME("skipped_us", skipped_us, ALWAYS)),
    [EVENT_ALARM] = FIELDS(NODE),
    [EVENT_HANG] = FIELDS(NODE),
    [EVENT_STORE] = FIELDS(NODE, FIELD("value", TEXT, stored_value, ALWAYS)),
    [EVENT_ERROR] =
        FIELDS(FIELD("node", NODE_OR_NULL, node, ALWAYS), FIELD("detail", TEXT, detail, ALWAYS),
               FIELD("ended", BOOL, has_ended, SET), SPAN),
    [EVENT_READY] = (const struct json_field[]){ { .name = NULL } },
    [EVENT_VOTERS] = FIELDS(NODE, FIELD("voters", SET, voters, ALWAYS),
                            FIELD("next_voters", SET, next_voters, SET)),
    [EVENT_BUSY] = FIELDS(POSITIVE_TIME("from_us", span_from_us, ALWAYS),
                          POSITIVE_TIME("waited_us", cpu_wait_us, ALWAYS)),
};

/* Overrides for programs, which use their own names, and null for unreported values. */
#define PROGRAM_TERM FIELD("term", TERM, term, ALWAYS)
#define PROGRAM_REASON FIELD("why", TEXT, explanation, SET)
#define PROGRAM_MESSAGE                                                                            \
    LINK, FIELD("message", TEXT, message_type, ALWAYS), PROGRAM_TERM,                              \
        FIELD("routine", BOOL, routine, SET)

static const struct json_field *const program_events[EVENT_COUNT] = {
    [EVENT_START] = FIELDS(NODE, PROGRAM_TERM, FIELD("revived", BOOL, revived, ALWAYS)),
    [EVENT_ROLE] = FIELDS(NODE, FIELD("role", TEXT, role_name, ALWAYS), PROGRAM_TERM,
                          FIELD("names_no_leader", BOOL, reports_no_leader, SET), PROGRAM_REASON),
    [EVENT_LEASE] =
        FIELDS(NODE, PROGRAM_TERM, FIELD("until_us", NUMBER_OR_NULL, lease_until_us, ALWAYS),
               PROGRAM_REASON),
    [EVENT_FOLLOW] =
        FIELDS(NODE, PROGRAM_TERM, FIELD("leader", NODE_OR_NULL, leader, ALWAYS), PROGRAM_REASON),
    [EVENT_SEND] = FIELDS(PROGRAM_MESSAGE, FIELD("body", TEXT, body, ALWAYS),
                          NUMBER("packets", packets, SET), NUMBER("bytes", bytes, SET), COPY),
    [EVENT_DELIVER] = FIELDS(PROGRAM_MESSAGE),
    [EVENT_DROP] = FIELDS(PROGRAM_MESSAGE, DROP_REASON),
};
#undef RECORD

#define RECORD struct trace_header
#define TIMER(name, member) RANGE(name, cluster.timers.member, 1, TIMER_MAX_US, ALWAYS)
#define KIND(name, kind) FIELD(name, SET, programs.kinds.declared[KIND_##kind], SET)

static const struct json_field header_fields[] = {
    { .name = "v", .type = FIELD_VERSION },
    FIELD("program", TEXT, tool_version, ALWAYS),
    WORD("engine", engine, engine_names, , ALWAYS),
    FIELD("scenario", TEXT, scenario, ALWAYS),
    FIELD("nodes", NODES, cluster.node_count, ALWAYS),
    FIELD("ring", RING, ring, ALWAYS),
    WORD("quorum", cluster.policy, quorum_table, .name, ALWAYS),
    FIELD("seed", SEED, seed, ALWAYS),
    OBJECT("timers_us", TIMER("hop", hop_us), TIMER("hop_timeout", hop_timeout_us),
           TIMER("heartbeat", heartbeat_us), TIMER("lease", lease_us),
           TIMER("vote_timeout", vote_timeout_us),
           TIMER("pre_vote_interval", pre_vote_interval_us)),
    RANGE("drift_ppm", cluster.timers.drift_ppm, 0, DRIFT_PPM_MAX, ALWAYS),
    FIELD("broken", RULES, cluster.broken_rules, ALWAYS),
    FIELD("program_of_nodes", TEXT, programs.command, SET),
    FIELD("names", TEXT, programs.names, SET),
    FIELD("leader_sends", TEXT, programs.leader_sends, SET),
    TIME("overlap_us", programs.overlap_us, SET),
    TIME("recover_us", programs.recover_us, SET),
    FIELD("recover_assumed", BOOL, programs.is_recover_assumed, SET),
    FIELD("no_durable_terms", BOOL, programs.has_nonmonotonic_terms, SET),
    FIELD("voters", SET, programs.voters, SET),
    FIELD("stable", BOOL, programs.checks_stability, SET),
    TIME("max_downtime_us", max_downtime_us, SET),
    { "kinds", FIELD_OBJECT, WHEN_SET, MEMBER(programs.kinds),
      .inner = FIELDS(KIND("member", MEMBER), KIND("witness", WITNESS), KIND("monitor", MONITOR),
                      KIND("arbiter", ARBITER), KIND("proxy", PROXY)) },
    FIELD("leaders", TEXT, programs.leader_mode, SET),
    FIELD("store_alone", BOOL, programs.is_store, SET),
    { .name = NULL },
};
#undef RECORD

#define RECORD struct trace_verdict
#define VERDICT                                                                                    \
    RANGE("exit", exit, 0, 255, ALWAYS), NUMBER("events", events, ALWAYS),                         \
        NUMBER("violations", violations, ALWAYS),                                                  \
        OBJECT("expectations", NUMBER("met", expectations_met, ALWAYS),                            \
               NUMBER("failed", expectations_failed, ALWAYS),                                      \
               NUMBER("not_reached", expectations_unreached, SET)),                                \
        NUMBER("elections", elections, ALWAYS), POSITIVE_TIME("end_us", end_us, SET),              \
        FIELD("cut_short", BOOL, ended_early, SET)
#define SENT(symbol, name) NUMBER(name, messages[MESSAGE_##symbol], ALWAYS),
static const struct json_field sent_fields[] = { MESSAGE_KINDS(SENT){ .name = NULL } };

static const struct json_field *const verdict_fields[] = {
    /* Indexed by subject.has_message_types. */
    FIELDS(VERDICT, { "messages", FIELD_OBJECT, WHEN_ALWAYS, .inner = sent_fields }),
    FIELDS(VERDICT, FIELD("messages", TYPES, type, ALWAYS)),
};
#undef RECORD

/* Returns the field table for an event.  `programs` is true if the nodes are programs. */
static const struct json_field *event_fields(const struct event *event, bool programs) {
    const enum event_kind kind = event->kind;
    REQUIRE(kind < EVENT_COUNT);
    if (kind == EVENT_CUSTOM)
        return event->custom_info->fields;
    return programs && program_events[kind] != NULL ? program_events[kind] : events[kind];
}

static int64_t field_enum_count(const struct json_field *field) {
    return field->type == FIELD_PROPERTY ? property_count_in_use() : field->max;
}

/* Returns the name of an enum's value.  field->names points at the name in the first row of the
 * enum's table, and the rows are row_bytes apart. */
static const char *field_enum_name(const struct json_field *field, int64_t value) {
    REQUIRE(value < field_enum_count(field));
    if (field->type == FIELD_PROPERTY)
        return property_code((enum property)value);

    return *(const char *const *)((const char *)field->names + (size_t)value * field->row_bytes);
}

const char *event_field_name(const struct event_info *kind, int i) {
    return (kind->fields != NULL ? kind->fields : events[kind - event_info])[i].name;
}

/* ---- writing ---- */

/* Invalid UTF-8 becomes '?', so that no text grows too long to be read back. */
static void append_escaped(struct text *out, const char *string, size_t length) {
    for (const char *end = string + length; string < end;) {
        /* Copy a run of printable ASCII, then handle the character after it. */
        size_t plain = 0;
        while (string + plain < end && string[plain] >= ' ' && string[plain] <= '~' &&
               string[plain] != '"' && string[plain] != '\\')
            plain++;

        text_append_n(out, string, plain);
        string += plain;
        if (string == end)
            break;

        if (*string == '"' || *string == '\\')
            text_append_char(out, '\\');
        const bool is_valid = text_char_length(string, (size_t)(end - string)) > 0;
        string += text_append_escaped_char(out, is_valid ? string : "?");
    }
}

/* Writes a comma if needed, and the opening quote of a JSON string. */
static void begin_string(struct text *out) {
    /* The caller has written at least the opening "{", so there is a last character. */
    if (strchr("{[:", out->data[out->length - 1]) == NULL)
        text_append_char(out, ',');
    text_append_char(out, '"');
}

/* Writes one of our own words. */
static void write_string(struct text *out, const char *string) {
    begin_string(out);
    append_escaped(out, string, strlen(string));
    text_append_char(out, '"');
}

/* Writes what a user or a program wrote, without its secrets. */
static void write_text(struct text *out, const char *string) {
    begin_string(out);
    text_append_with_stars(out, string, strlen(string), append_escaped);
    text_append_char(out, '"');
}

static void write_command(struct text *out, const struct command *command) {
    struct text statement = text_local(256);
    command_print(command, &statement);
    char *body = strchr(statement.data, '{');
    const bool has_message = body != NULL && json_is_object(body);
    redact_in_place(statement.data, statement.length);

    /* Stars in place of a number are not JSON, and the trace must be readable. */
    if (has_message && !json_is_object(body))
        text_copy(body, statement.capacity - (size_t)(body - statement.data),
                  "{\"type\":\"redacted\"}");
    write_string(out, statement.data);
}

static void write_nodes(struct text *out, const char *prefix, struct node_set set) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(set, i))
            write_string(out,
                         *prefix == '\0' ? node_name(i) : text_temp("%s%s", prefix, node_name(i)));
    }
}

/* Writes an array field.  Header fields take their items from `header`. */
static void write_list(const struct json_field *field, const void *record,
                       const struct trace_header *header, struct text *out) {
    const void *at = (const char *)record + field->offset;
    /* Only FIELD_CHANGES uses this, and its record is an event. */
    const struct event *event = record;
    text_append_char(out, '[');
    if (field->type == FIELD_SET)
        write_nodes(out, "", *(const struct node_set *)at);

    if (field->type == FIELD_CHANGES) {
        write_nodes(out, "+", event->joining);
        write_nodes(out, "-", event->leaving);
    }

    for (enum rule rule = 0; field->type == FIELD_RULES && rule < RULE_COUNT; rule++) {
        if (rule_is_broken(header->cluster.broken_rules, rule))
            write_string(out, rule_table[rule].name);
    }

    /* The remaining types have one item for each node. */
    for (uint8_t i = 0; i < header->cluster.node_count; i++) {
        if (field->type == FIELD_NODES)
            write_string(out, node_name(i));
        if (field->type == FIELD_RING)
            write_string(out, node_name(header->ring[i]));
    }

    text_append_char(out, ']');
}

static void write_fields(const struct json_field *fields, const void *record,
                         const struct trace_header *header, struct text *out);

/* Writes the value of a field of the record.  `number` is the value of its member, if that is
 * stored as an integer. */
static void write_value(const struct json_field *field, const void *record, int64_t number,
                        const struct trace_header *header, struct text *out) {
    const void *at = (const char *)record + field->offset;
    /* Used only for FIELD_TYPES and FIELD_TERM, respectively. */
    const struct trace_verdict *verdict = record;
    const uint32_t term = (uint32_t)number;

    switch (field->type) {
    case FIELD_NUMBER:
        text_append_int(out, number);
        break;
    case FIELD_VERSION:
        text_append_int(out, SCHEMA_VERSION);
        break;
    case FIELD_NUMBER_OR_NULL:
        if (number == TIME_NEVER)
            text_append(out, "null");
        else
            text_append_int(out, number);
        break;
    case FIELD_TERM:
        /* A named term is written as [number, node]. */
        if (term == TERM_NONE)
            text_append(out, "null");
        else if (!term_is_named(term))
            text_append_int(out, term);
        else if (term_node(term) == NODE_NONE)
            text_appendf(out, "[%u,null]", term_number(term));
        else
            text_appendf(out, "[%u,\"%s\"]", term_number(term), node_name(term_node(term)));
        break;
    case FIELD_BOOL:
        text_append(out, number != 0 ? "true" : "false");
        break;
    case FIELD_NODE:
    case FIELD_NODE_OR_NULL:
        if (number == NODE_NONE)
            text_append(out, "null");
        else
            write_string(out, node_name((uint8_t)number));
        break;
    case FIELD_PROPERTY:
    case FIELD_WORD:
        write_string(out, field_enum_name(field, number));
        break;
    case FIELD_TEXT:
        write_text(out, at);
        break;
    /* A seed is a string, because many JSON readers round integers beyond 53 bits. */
    case FIELD_SEED:
        text_appendf(out, "\"%" PRIu64 "\"", (uint64_t)number);
        break;
    case FIELD_COMMAND:
        write_command(out, at);
        break;
    case FIELD_OBJECT:
        text_append_char(out, '{');
        write_fields(field->inner, record, header, out);
        text_append_char(out, '}');
        break;
    case FIELD_TYPES:
        text_append_char(out, '{');
        for (int i = 0; i < verdict->type_count; i++) {
            write_text(out, verdict->type[i].name);
            text_appendf(out, ":%" PRIu64, verdict->type[i].count);
        }
        text_append_char(out, '}');
        break;
    default:
        write_list(field, record, header, out);
    }
}

/* Writes the fields of an object after its "{", omitting unset optional fields. */
static void write_fields(const struct json_field *fields, const void *record,
                         const struct trace_header *header, struct text *out) {
    for (const struct json_field *field = fields; field->name != NULL; field++) {
        const void *at = (const char *)record + field->offset;
        /* Load the member as an integer of its size.  A text yields its first byte, 0 if it is
         * empty. */
        const bool is_scalar = field->type != FIELD_TEXT && field->type != FIELD_OBJECT;
        int64_t number = *(const uint8_t *)at;
        if (is_scalar && field->bytes == sizeof(uint32_t))
            number = *(const uint32_t *)at;
        if (is_scalar && field->bytes == sizeof(int64_t))
            number = *(const int64_t *)at;
        if (field->type == FIELD_SET)
            number = ((const struct node_set *)at)->bits;
        for (size_t i = 0; field->type == FIELD_OBJECT && i < field->bytes; i++)
            number |= ((const uint8_t *)at)[i];
        if (field->when == WHEN_SET && number == (field->type == FIELD_NODE ? NODE_NONE : 0))
            continue;
        if (field->when == WHEN_ACTIVE && header->cluster.policy != QUORUM_ACTIVE)
            continue;

        write_string(out, field->name);
        text_append_char(out, ':');
        write_value(field, record, number, header, out);
    }
}

void jsonl_write_header(const struct trace_header *header, struct text *out) {
    const struct json_field *subject_fields = subject_trace_of(header->subject)->header_fields;
    text_append(out, "{\"type\":\"header\"");
    write_fields(header_fields, header, header, out);
    if (subject_fields != NULL)
        write_fields(subject_fields, header->programs.private_data, header, out);
    text_append_char(out, '}');
}

void jsonl_write_event(const struct event *event, const struct trace_header *header,
                       struct text *out) {
    text_append(out, "{\"type\":\"event\"");
    write_fields(common_event_fields, event, header, out);
    text_append(out, ",\"event\":");
    write_string(out, event_name(event));
    write_fields(event_fields(event, header->subject->reports_roles), event, header, out);
    text_append_char(out, '}');
}

void jsonl_write_verdict(const struct trace_verdict *verdict, const struct trace_header *header,
                         struct text *out) {
    text_append(out, "{\"type\":\"verdict\"");
    write_fields(verdict_fields[header->subject->has_message_types], verdict, header, out);
    text_append_char(out, '}');
}

/* ---- reading ---- */

/* Records only the first error, so that callers check once, at the end. */
struct json_parser {
    const char *record, *event, *object; /* context for messages; each may be NULL */
    const struct json_field *field;      /* the one being read */
    uint8_t nodes;                       /* node count, for validating names */
    struct node_set ring;                /* the nodes seen in the header's ring */
    bool failed;
    struct err_info *info;
    char string[512]; /* the last decoded string */
};

/* Records the first error, prefixed with the event or record kind and the inner object. */
__attribute__((format(printf, 2, 3))) static void fail(struct json_parser *parser,
                                                       const char *format, ...) {
    va_list arguments;
    if (parser->failed)
        return;

    parser->failed = true;
    struct text message = err_info_begin(parser->info);
    if (parser->event != NULL)
        text_appendf(&message, "event `%s`: ", parser->event);
    else if (parser->record != NULL)
        text_appendf(&message, "%s: ", parser->record);
    if (parser->object != NULL)
        text_appendf(&message, "%s: ", parser->object);

    va_start(arguments, format);
    text_vappendf(&message, format, arguments);
    va_end(arguments);
}

/* Records that the field `name` has a value other than `expected`.  `value` points at its JSON
 * text, or is NULL if the field is missing. */
static void fail_value(struct json_parser *parser, const char *name, const char *value,
                       const char *expected) {
    struct text shown = text_local(80);
    if (value != NULL)
        json_copy_raw(value, &shown);
    fail(parser, "field `%s` is %s; expected %s", name, value != NULL ? shown.data : "missing",
         expected);
}

/* Returns true if the value has the field's JSON type.  Otherwise, or if it is NULL, records an
 * error. */
static bool check_type(struct json_parser *parser, const struct json_field *field,
                       const char *value) {
    /* This relies on the order of enum field_type.  Each test overrides the previous one. */
    enum json_type type = field->type >= FIELD_SET ? JSON_ARRAY : JSON_OBJECT;
    if (field->type <= FIELD_SEED)
        type = JSON_STRING;
    if (field->type <= FIELD_BOOL)
        type = field->type == FIELD_BOOL ? JSON_BOOL : JSON_INTEGER;
    if (value != NULL && json_type_of(value) == type)
        return true;

    const bool is_node = field->type == FIELD_NODE || field->type == FIELD_NODE_OR_NULL;
    fail_value(parser, field->name, value, is_node ? "a node's name" : json_type_names[type]);
    return false;
}

/* Decodes a JSON string.  The result is valid until the next call. */
static const char *read_string(struct json_parser *parser, const char *value) {
    struct text text = text_init(parser->string, sizeof parser->string);
    json_decode_string(value, &text);
    return parser->string;
}

/* Returns a JSON integer from min to max, or records an error and returns 0. */
static int64_t read_integer(struct json_parser *parser, const char *value, int64_t min,
                            int64_t max) {
    int64_t number = 0;
    if (json_parse_integer(value, min, max, &number))
        return number;
    fail_value(parser, parser->field->name, value, text_temp("%" PRId64 " to %" PRId64, min, max));
    return 0;
}

/* Returns the node with this name, or records an error and returns 0. */
static uint8_t read_node(struct json_parser *parser, const char *name) {
    if (name[0] >= 'A' && name[0] < 'A' + parser->nodes && name[1] == '\0')
        return (uint8_t)(name[0] - 'A');
    fail(parser, "field `%s` names `%s`; expected a node, A to %c", parser->field->name,
         text_excerpt(name, 80), 'A' + parser->nodes - 1);
    return 0;
}

/* Reads a program's term: null for none, a number, or a number with the name of a node that
 * breaks ties, as in [3,"B"] or [3,null]. */
static uint32_t read_term(struct json_parser *parser, const char *value) {
    struct json_member number, name;
    if (json_type_of(value) == JSON_NULL)
        return TERM_NONE;
    /* Values from TERM_NAMED on are reserved for named terms. */
    if (json_type_of(value) != JSON_ARRAY)
        return (uint32_t)read_integer(parser, value, 0, TERM_NAMED - 1);

    if (!json_next(&value, &number) || !json_next(&value, &name)) {
        fail(parser, "`%s` must be a number, or a number and a name", parser->field->name);
        return 0;
    }

    const uint32_t term = (uint32_t)read_integer(parser, number.value, 0, TERM_NUMBER_MAX);
    if (json_type_of(name.value) == JSON_NULL)
        return term_with_name(term, NODE_NONE);
    if (json_type_of(name.value) != JSON_STRING)
        fail_value(parser, parser->field->name, name.value, "a node's name");

    return parser->failed
               ? 0
               : term_with_name(term, read_node(parser, read_string(parser, name.value)));
}

/* Advances *list, and returns its next string as read_string() does.  Returns NULL at the end of
 * the array, or after an error. */
static const char *next_item(struct json_parser *parser, const char **list) {
    struct json_member item;
    if (parser->failed || !json_next(list, &item))
        return NULL;
    if (json_type_of(item.value) == JSON_STRING)
        return read_string(parser, item.value);

    fail(parser, "field `%s` must be a list of strings", parser->field->name);
    return NULL;
}

static struct node_set read_set(struct json_parser *parser, const char *list) {
    struct node_set set = SET_EMPTY;
    for (const char *item; (item = next_item(parser, &list)) != NULL;)
        set = set_with(set, read_node(parser, item));
    return set;
}

/* Reads the header's list of nodes, against which all later names are checked. */
static uint8_t read_node_count(struct json_parser *parser, const char *list) {
    const struct node_set set = read_set(parser, list);
    parser->nodes = set_count(set);
    if (parser->nodes == 0 || !set_equal(set, set_all(parser->nodes)))
        fail(parser, "`%s` must list 2 to 10 consecutive nodes, starting with A",
             parser->field->name);
    return parser->nodes;
}

static void read_ring(struct json_parser *parser, const char *list, uint8_t ring[NODES_MAX]) {
    for (const char *item; (item = next_item(parser, &list)) != NULL;) {
        const uint8_t node = read_node(parser, item);
        if (set_has(parser->ring, node))
            fail(parser, "`%s` must name each node once", parser->field->name);
        else /* the nodes so far are distinct, so their count is a valid index */
            ring[set_count(parser->ring)] = node;
        parser->ring = set_with(parser->ring, node);
    }
}

static void read_rules(struct json_parser *parser, const char *list, struct rule_set *rules) {
    for (const char *item; (item = next_item(parser, &list)) != NULL;) {
        const enum rule rule = rule_by_name(item);
        if (rule == RULE_COUNT)
            fail(parser, "`%s` names the unknown rule `%s`", parser->field->name,
                 text_excerpt(item, 80));
        else
            *rules = rule_set_with(*rules, rule);
    }
}

static void read_changes(struct json_parser *parser, const char *list, struct event *event) {
    for (const char *item; (item = next_item(parser, &list)) != NULL;) {
        if (item[0] == '+')
            event->joining = set_with(event->joining, read_node(parser, item + 1));
        else if (item[0] == '-')
            event->leaving = set_with(event->leaving, read_node(parser, item + 1));
        else
            fail(parser, "`%s` has `%s`; expected +X or -X", parser->field->name,
                 text_excerpt(item, 80));
    }
}

/* Reads an array of strings into the current field of `record`. */
static void read_list(struct json_parser *parser, const char *list, void *record) {
    const enum field_type type = parser->field->type;
    void *member = (char *)record + parser->field->offset;

    if (type == FIELD_CHANGES) /* occurs only in events, and fills two members */
        read_changes(parser, list, record);
    else if (type == FIELD_RING)
        read_ring(parser, list, member);
    else if (type == FIELD_RULES)
        read_rules(parser, list, member);
    else if (type == FIELD_NODES)
        *(uint8_t *)member = read_node_count(parser, list);
    else
        *(struct node_set *)member = read_set(parser, list);
}

/* Reads the verdict's counts of programs' messages by type, such as {"ask":12,"vote":9}. */
static void read_types(struct json_parser *parser, const char *object, struct trace_verdict *out) {
    struct json_member member;
    while (!parser->failed && json_next(&object, &member)) {
        int64_t count;
        if (!json_parse_integer(member.value, 0, INT64_MAX, &count)) {
            fail_value(parser, parser->field->name, member.value, "a number of messages");
        } else if (out->type_count == TYPES_MAX) {
            fail(parser, "`%s` names more than %d types", parser->field->name, (int)TYPES_MAX);
        } else {
            text_copy(out->type[out->type_count].name, EVENT_WORD_BYTES,
                      read_string(parser, member.name));
            out->type[out->type_count++].count = (uint64_t)count;
        }
    }
}

/* Returns the value of a field stored as an integer (number, term, bool, node or enum), or records
 * an error and returns 0. */
static int64_t read_number(struct json_parser *parser, const char *value) {
    const struct json_field *field = parser->field;
    if (field->type == FIELD_TERM)
        return read_term(parser, value);
    if (field->type == FIELD_NUMBER_OR_NULL && json_type_of(value) == JSON_NULL)
        return TIME_NEVER;
    if (field->type == FIELD_NODE_OR_NULL && json_type_of(value) == JSON_NULL)
        return NODE_NONE;
    if (!check_type(parser, field, value))
        return 0;

    switch (field->type) {
    case FIELD_NUMBER:
        return read_integer(parser, value, field->min, field->max);
    case FIELD_VERSION:
        return read_integer(parser, value, 0, INT32_MAX);
    case FIELD_NUMBER_OR_NULL:
        return read_integer(parser, value, 0, TIME_NEVER - 1);
    case FIELD_BOOL:
        /* The JSON is valid, so the first letter is enough. */
        return *value == 't';
    case FIELD_PROPERTY:
    case FIELD_WORD:
        for (int64_t i = 0; i < field_enum_count(field); i++) {
            if (json_string_equals(value, field_enum_name(field, i)))
                return i;
        }
        if (field->when != WHEN_SET) /* a newer version may add values to an optional field */
            fail(parser, "field `%s` has the unknown value `%s`", field->name,
                 text_excerpt(read_string(parser, value), 80));
        return 0;
    default:
        return read_node(parser, read_string(parser, value));
    }
}

static void read_object(struct json_parser *parser, const char *object,
                        const struct json_field *fields, void *record);

/* Checks the JSON value of a field, and stores it in the field's member of the record. */
static void read_value(struct json_parser *parser, const struct json_field *field,
                       const char *value, void *record) {
    void *at = (char *)record + field->offset;
    parser->field = field;
    /* The types up to FIELD_WORD are stored as integers, in the size of their member. */
    if (field->type <= FIELD_WORD) {
        const int64_t number = read_number(parser, value);
        /* FIELD_VERSION has no member: its size is 0, and nothing is stored. */
        if (field->bytes == sizeof(uint8_t))
            *(uint8_t *)at = (uint8_t)number;
        if (field->bytes == sizeof(uint32_t))
            *(uint32_t *)at = (uint32_t)number;
        if (field->bytes == sizeof(int64_t))
            *(int64_t *)at = number;
        if (field->type == FIELD_VERSION && number > SCHEMA_VERSION)
            fail(parser,
                 "this trace is from a newer ringleader: it has format %d, and this program reads "
                 "format %d",
                 (int)number, SCHEMA_VERSION);
        else if (field->type == FIELD_VERSION && number < SCHEMA_VERSION)
            fail(parser, "schema version %d; this program reads version %d", (int)number,
                 SCHEMA_VERSION);

        return;
    }

    if (!check_type(parser, field, value))
        return;

    if (field->type == FIELD_TEXT) {
        struct text text = text_init(at, field->bytes);
        json_decode_string(value, &text);
        if (text.truncated)
            fail(parser, "field `%s` is longer than %zu bytes", field->name, field->bytes - 1);
    } else if (field->type == FIELD_COMMAND) {
        /* Preserve note_kind, a separate field that may have been read first. */
        struct command *command = at;
        const uint8_t note_kind = command->note_kind;
        if (!command_parse(read_string(parser, value), parser->nodes, command))
            fail(parser, "field `%s` is `%s`, which is not a statement", field->name,
                 text_excerpt(parser->string, 80));
        command->note_kind = note_kind;
    } else if (field->type == FIELD_SEED) {
        const char *seed = read_string(parser, value);
        if (!text_parse_uint(seed, strlen(seed), at))
            fail(parser, "field `%s` is `%s`; expected a number in a string", field->name,
                 text_excerpt(seed, 80));
    } else if (field->type == FIELD_OBJECT) {
        parser->object = field->name;
        read_object(parser, value, field->inner, record);
        parser->object = NULL;
    } else if (field->type == FIELD_TYPES) {
        read_types(parser, value, record);
    } else {
        read_list(parser, value, record);
    }
}

/* Reads a JSON object into the record.  Unknown fields are ignored for forward compatibility.
 * Duplicate fields and missing required fields are errors. */
static void read_object(struct json_parser *parser, const char *object,
                        const struct json_field *fields, void *record) {
    const struct json_field *next = fields;
    struct json_member member;
    enum { ROWS_MAX = 128 };
    bool seen[ROWS_MAX] = {}; /* for each row of the table */

    while (!parser->failed && json_next(&object, &member)) {
        const struct json_field *field = next; /* they usually come in the order of the table */
        if (field->name == NULL || !json_string_equals(member.name, field->name)) {
            field = fields;
            while (field->name != NULL && !json_string_equals(member.name, field->name))
                field++;
            if (field->name == NULL)
                continue;
        }

        REQUIRE(field - fields < ROWS_MAX);
        if (seen[field - fields])
            fail(parser, "field `%s` appears twice", field->name);
        else
            read_value(parser, field, member.value, record);

        seen[field - fields] = true;
        next = field + 1;
    }

    /* Report the required fields that were not seen: check_type() fails for a NULL value. */
    for (int i = 0; fields[i].name != NULL; i++) {
        REQUIRE(i < ROWS_MAX);
        if (fields[i].when == WHEN_ALWAYS && !seen[i])
            check_type(parser, &fields[i], NULL);
    }
}

/* Returns the string in the discriminator field `name`, or records an error and returns "". */
static const char *read_discriminator(struct json_parser *parser, const char *object,
                                      const char *name) {
    const struct json_field field = { .name = name, .type = FIELD_TEXT };
    const char *value = json_find(object, name);
    return check_type(parser, &field, value) ? read_string(parser, value) : "";
}

static bool has_field(const struct json_field *fields, const struct json_member *member) {
    for (; fields != NULL && fields->name != NULL; fields++) {
        if (json_string_equals(member->name, fields->name))
            return true;
    }

    return false;
}

static bool header_has_unknown_fields(const char *object) {
    struct json_member member;
    while (json_next(&object, &member)) {
        bool is_known =
            json_string_equals(member.name, "type") || has_field(header_fields, &member);
        for (const struct subject *const *each = subjects_all(); *each != NULL; each++)
            is_known |= has_field(subject_trace_of(*each)->header_fields, &member);
        if (!is_known)
            return true;
    }

    return false;
}

static bool header_matches_subject(const struct trace_header *header) {
    const struct subject_trace *trace = subject_trace_of(header->subject);
    if (trace->matches_header != NULL)
        return trace->matches_header(header);

    return text_equal(header->programs.command, header->subject->name);
}

/* Determines the subject of a header and reads its fields.  A trace does not name its subject, so
 * it is inferred from the fields. */
static void read_subject(struct json_parser *parser, const char *object, struct trace_header *out) {
    const struct subject *const *subjects = subjects_all();
    int index = 0;
    while (subjects[index] != NULL)
        index++;

    const struct subject_trace *trace;
    do {
        out->subject = subjects[--index];
        trace = subject_trace_of(out->subject);
        memset(out->programs.private_data, 0, sizeof out->programs.private_data);
        if (trace->header_fields != NULL)
            read_object(parser, object, trace->header_fields, out->programs.private_data);
    } while (index > 0 && !header_matches_subject(out));

    const char *problem = trace->check_header != NULL ? trace->check_header(out) : NULL;
    if (out->cluster.node_count == 1 && !(out->programs.is_store && out->subject->has_startup))
        problem = "`nodes` must list 2 to 10 consecutive nodes, starting with A";
    if (problem != NULL)
        fail(parser, "%s", problem);
}

/* Reads the header of a trace, checks that its lists of nodes agree, and derives what a trace
 * does not store: the successors on the ring, the remaining timers and the subject. */
static void read_header(struct json_parser *parser, const char *object, struct trace_header *out) {
    memset(out, 0, sizeof *out);

    /* Until the field `nodes` has been read, any node's name is allowed. */
    parser->nodes = NODES_MAX;
    read_object(parser, object, header_fields, out);

    if (!set_equal(parser->ring, set_all(parser->nodes)))
        fail(parser, "`ring` must name each node once");
    if (!set_is_empty(set_minus(out->programs.voters, set_all(parser->nodes))))
        fail(parser, "`voters` names an unknown node");
    if (!kinds_are_valid(&out->programs.kinds, parser->nodes))
        fail(parser, "`kinds` names an unknown node, or names a node twice");
    if (parser->failed)
        return;

    /* The ranges in header_fields and the checks above satisfy the preconditions of
     * elect_set_ring() and timers_derive(). */
    struct cluster_config *cluster = &out->cluster;
    const struct timers specified = cluster->timers;
    elect_set_ring(cluster, out->ring, cluster->node_count);
    cluster->timers = timers_derive(cluster->node_count, cluster->policy, &specified);
    out->has_unknown_fields = header_has_unknown_fields(object);
    read_subject(parser, object, out);
}

/* Sets the kind of an event by its name.  Returns false if the subject has no such event. */
static bool find_kind(const char *name, const struct subject *subject, struct event *out) {
    for (out->kind = 0; out->kind < EVENT_CUSTOM; out->kind++) {
        if (text_equal(name, event_info[out->kind].name))
            return true;
    }

    out->custom_info = subject_trace_of(subject)->events;
    for (; out->custom_info != NULL && out->custom_info->name != NULL; out->custom_info++) {
        if (text_equal(name, out->custom_info->name))
            return true;
    }

    return false;
}

/* Reads an event.  If the nodes report role names, derives the enum role from the name. */
static void read_event(struct json_parser *parser, const char *object,
                       const struct subject *subject, struct event *out) {
    const char *name = read_discriminator(parser, object, "event");
    memset(out, 0, sizeof *out);
    if (!find_kind(name, subject, out)) {
        parser->record = NULL;
        fail(parser, "unknown event `%s` (ringleader list events)", text_excerpt(name, 80));
        return;
    }

    parser->event = event_name(out);
    /* An optional field that is missing keeps these values: 0, or NODE_NONE for the node. */
    out->node = NODE_NONE;
    read_object(parser, object, common_event_fields, out);
    read_object(parser, object, event_fields(out, subject->reports_roles), out);
    if (subject->reports_roles && out->kind == EVENT_ROLE)
        out->role = role_by_name(out->role_name);
}

enum err jsonl_read_line(const char *line, size_t length, const struct trace_header *header,
                         struct trace_line *out, int *column, struct err_info *info) {
    const struct subject *subject = header->subject != NULL ? header->subject : subjects_all()[0];
    struct json_parser parser = { .record = "line",
                                  .nodes = header->cluster.node_count,
                                  .info = info };
    size_t error_offset;
    *column = 1;

    if (!json_validate(line, length, &error_offset)) {
        *column = (int)error_offset + 1;
        if (json_is_too_deep(line, length, error_offset))
            return err_describe(info, ERR_TRACE, "this is nested more than %d levels deep",
                                JSON_DEPTH_MAX);
        return err_describe(info, ERR_TRACE, "%sexpected one JSON object per line",
                            error_offset == length ? "the record is truncated; " : "");
    }

    const char *type = read_discriminator(&parser, line, "type");
    if (text_equal(type, "event")) {
        out->kind = LINE_EVENT;
        parser.record = "event";
        char buffer[TRACE_LINE_BYTES]; /* text_local() would clear it for every event */
        struct text upgraded = text_init_exact(buffer, sizeof buffer);
        const bool is_upgraded =
            trace_upgrade_event(header, line, &upgraded) && !upgraded.truncated;
        read_event(&parser, is_upgraded ? upgraded.data : line, subject, &out->event);
    } else if (text_equal(type, "header")) {
        out->kind = LINE_HEADER;
        parser.record = "header";
        read_header(&parser, line, &out->header);
    } else if (text_equal(type, "verdict")) {
        out->kind = LINE_VERDICT;
        parser.record = "verdict";
        out->verdict = (struct trace_verdict){};
        read_object(&parser, line, verdict_fields[subject->has_message_types], &out->verdict);
    } else {
        parser.record = NULL;
        fail(&parser, "`type` is `%s`; expected header, event or verdict", text_excerpt(type, 80));
    }

    return parser.failed ? ERR_TRACE : ERR_NONE;
}
