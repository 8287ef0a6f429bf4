#include "trace/fields.h"

#include <string.h>

enum { STRING_BYTES = 512, SHOWN_BYTES = 80 }; /* our own strings are shorter */

/* One record being read.  The first problem is kept, everything after it is
 * passed over: callers check once, at the end. */
struct parser {
    const char *record, *event, *object; /* where we are, for messages; NULL: nowhere */
    uint8_t nodes;                       /* bounds names */
    bool programs;                       /* the nodes are other people's */
    bool logs;                           /* … and only their logs tell of them */
    uint8_t members;                     /* that the header of logs names */
    struct node_set ring;                /* who stands in the header's */
    bool failed;
    struct err_info *info;
    char string[STRING_BYTES]; /* the one at hand */
};

/* What a field's value must be, and how that is said. */
static const struct {
    enum json_type type;
    const char *expected;
} shapes[] = {
    [FIELD_NUMBER] = { JSON_INTEGER, "an integer" },
    [FIELD_NUMBER_OR_NULL] = { JSON_INTEGER, "an integer or null" },
    [FIELD_TERM] = { JSON_LIST, "an integer, null or [an integer, a node's name]" },
    [FIELD_BOOL] = { JSON_BOOL, "true or false" },
    [FIELD_WORD] = { JSON_STRING, "a string" },
    [FIELD_TEXT] = { JSON_STRING, "a string" },
    [FIELD_NODE] = { JSON_STRING, "a node's name" },
    [FIELD_NODE_OR_NULL] = { JSON_STRING, "a node's name" },
    [FIELD_SET] = { JSON_LIST, "a list" },
    [FIELD_CHANGES] = { JSON_LIST, "a list" },
    [FIELD_COMMAND] = { JSON_STRING, "a string" },
    [FIELD_OBJECT] = { JSON_OBJECT, "an object" },
    [FIELD_VERSION] = { JSON_INTEGER, "an integer" },
    [FIELD_SEED] = { JSON_STRING, "a string" },
    [FIELD_NODES] = { JSON_LIST, "a list" },
    [FIELD_RING] = { JSON_LIST, "a list" },
    [FIELD_RULES] = { JSON_LIST, "a list" },
    [FIELD_TIMES] = { JSON_LIST, "a list of times" },
    [FIELD_MEMBERS] = { JSON_LIST, "a list" },
    [FIELD_TYPES] = { JSON_OBJECT, "an object" },
};

static void fail(struct parser *p, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void fail(struct parser *p, const char *format, ...) {
    va_list arguments;
    if (p->failed) return;
    p->failed = true;
    struct text message = text_in(p->info->text, sizeof p->info->text);
    if (p->record != NULL) text_add(&message, p->record);
    if (p->event != NULL) text_addf(&message, " `%s`", p->event);
    if (p->record != NULL) text_add(&message, ": ");
    if (p->object != NULL) text_addf(&message, "%s: ", p->object);
    va_start(arguments, format);
    text_vaddf(&message, format, arguments);
    va_end(arguments);
}

static struct short_text digits(int64_t number) {
    struct short_text out;
    struct text text = text_in(out.at, sizeof out.at);
    text_add_int(&text, number);
    return out;
}

static void fail_value(struct parser *p, const struct field *field, const char *value,
                       const char *expected) {
    char shown[SHOWN_BYTES];
    struct text text = text_in(shown, sizeof shown);
    json_quote(value, &text);
    fail(p, "field `%s` is %s; expected %s", field->name, shown, expected);
}

/* Its beginning, when it is longer than any of ours. */
static const char *string_of(struct parser *p, const char *value) {
    struct text text = text_in(p->string, sizeof p->string);
    json_string(value, &text);
    return p->string;
}

/* What is left of the string at hand, to be put into a message. */
static const char *shown(struct parser *p, const char *rest) {
    p->string[SHOWN_BYTES] = '\0';
    return rest;
}

static int64_t get_int(struct parser *p, const struct field *field, const char *value, int64_t min,
                       int64_t max) {
    char expected[SHOWN_BYTES];
    int64_t number = 0;
    if (json_integer(value, &number) && number >= min && number <= max) return number;
    struct text range = text_in(expected, sizeof expected);
    text_addf(&range, "%s to %s", digits(min).at, digits(max).at);
    fail_value(p, field, value, expected);
    return 0;
}

/* ---- nodes and lists ------------------------------------------------------------------- */

static uint8_t to_node(struct parser *p, const struct field *field, const char *name) {
    if (name[0] >= 'A' && name[0] < 'A' + p->nodes && name[1] == '\0') {
        return (uint8_t)(name[0] - 'A');
    }
    fail(p, "field `%s` names `%s`; expected a node, A to %c", field->name, shown(p, name),
         'A' + p->nodes - 1);
    return 0;
}

/* The next string of a list, NULL behind the last and after a failure. */
static const char *next_item(struct parser *p, const struct field *field, const char **at) {
    struct json_member item;
    if (p->failed || !json_next(at, &item)) return NULL;
    if (json_type_of(item.value) == JSON_STRING) return string_of(p, item.value);
    fail(p, "field `%s` must be a list of strings", field->name);
    return NULL;
}

static struct node_set get_set(struct parser *p, const struct field *field, const char *list) {
    struct node_set set = SET_EMPTY;
    for (const char *item; (item = next_item(p, field, &list)) != NULL;) {
        set = set_with(set, to_node(p, field, item));
    }
    return set;
}

static void read_changes(struct parser *p, const struct field *field, const char *list,
                         struct event *out) {
    for (const char *item; (item = next_item(p, field, &list)) != NULL;) {
        if (item[0] != '+' && item[0] != '-') {
            fail(p, "`%s` has `%s`; expected +X or -X", field->name, shown(p, p->string));
            return;
        }
        struct node_set *set = item[0] == '+' ? &out->joining : &out->leaving;
        *set = set_with(*set, to_node(p, field, item + 1));
    }
}

/* ---- what only the header has ------------------------------------------------------------- */

static void read_version(struct parser *p, const struct field *field, const char *value) {
    const int64_t version = get_int(p, field, value, 0, INT32_MAX);
    if (version == TRACE_SCHEMA) return;
    fail(p, "schema version %d; this program reads version %d", (int)version, TRACE_SCHEMA);
}

static void read_seed(struct parser *p, const struct field *field, const char *value,
                      uint64_t *out) {
    const char *seed = string_of(p, value);
    if (text_parse_uint(seed, strlen(seed), out)) return;
    fail(p, "field `%s` is `%s`; expected a number in a string", field->name, shown(p, p->string));
}

/* From here on names are held against them. */
static void read_nodes(struct parser *p, const struct field *field, const char *list,
                       uint8_t *out) {
    const struct node_set nodes = get_set(p, field, list);
    const uint8_t count = set_count(nodes);
    if (count < (p->logs ? 1 : NODES_MIN) || !set_equal(nodes, set_all(count))) {
        fail(p, "`%s` must name 2 to 10 nodes from A on", field->name);
    }
    *out = p->nodes = count;
}

static void read_ring(struct parser *p, const struct field *field, const char *list,
                      struct trace_header *out) {
    p->ring = SET_EMPTY;
    for (const char *item; (item = next_item(p, field, &list)) != NULL;) {
        const uint8_t node = to_node(p, field, item);
        if (set_has(p->ring, node)) fail(p, "`%s` must name each node once", field->name);
        else out->ring[set_count(p->ring)] = node;
        p->ring = set_with(p->ring, node);
    }
}

static void read_rules(struct parser *p, const struct field *field, const char *list,
                       struct rule_set *out) {
    for (const char *item; (item = next_item(p, field, &list)) != NULL;) {
        const enum rule rule = rule_by_name(item);
        if (rule == RULE_COUNT)
            fail(p, "`%s` names the unknown rule `%s`", field->name, shown(p, p->string));
        else *out = rule_break(*out, rule);
    }
}

static void read_members(struct parser *p, const struct field *field, const char *list,
                         struct trace_header *out) {
    for (const char *item; (item = next_item(p, field, &list)) != NULL;) {
        if (p->members == NODES_MAX) {
            fail(p, "`%s` must name each node once", field->name);
            return;
        }
        struct text name = text_in(out->logs.name[p->members++], sizeof out->logs.name[0]);
        text_addf(&name, "%s", item);
    }
}

static void read_times(struct parser *p, const struct field *field, const char *list,
                       int64_t out_us[NODES_MAX]) {
    struct json_member item;
    for (int i = 0; i < NODES_MAX && !p->failed && json_next(&list, &item); i++) {
        out_us[i] = json_type_of(item.value) == JSON_NULL
                        ? TIME_NEVER
                        : get_int(p, field, item.value, -TRACE_TIME_MAX_US, TRACE_TIME_MAX_US);
    }
}

/* ---- what only the verdict has ------------------------------------------------------------- */

static void read_types(struct parser *p, const struct field *field, const char *object,
                       struct trace_verdict *out) {
    struct json_member member;
    for (const char *at = object; !p->failed && json_next(&at, &member);) {
        struct message_type *type = &out->type[out->type_count];
        int64_t count;
        if (json_type_of(member.value) != JSON_INTEGER || !json_integer(member.value, &count) ||
            count < 0) {
            fail_value(p, field, member.value, "a number of messages");
        } else if (out->type_count == TYPES_MAX) {
            fail(p, "`%s` names more than %d types", field->name, (int)TYPES_MAX);
        } else {
            text_copy(type->word, sizeof type->word, string_of(p, member.name));
            type->count = (uint64_t)count;
            out->type_count++;
        }
    }
}

/* ---- fields ------------------------------------------------------------------------------- */

static void read_fields(struct parser *p, const char *object, const struct field *fields,
                        void *record);

static unsigned get_word(struct parser *p, const struct field *field, const char *value) {
    const char *word;
    for (unsigned i = 0; (word = field->word(i)) != NULL; i++) {
        if (json_string_is(value, word)) return i;
    }
    /* What may be left out may also be said in the words of a newer program. */
    if (field->when == WHEN_SET) return 0;
    string_of(p, value);
    fail(p, "field `%s` is `%s`, which is unknown", field->name, shown(p, p->string));
    return 0;
}

static void read_text(struct parser *p, const struct field *field, const char *value, char *out) {
    struct text text = text_in(out, field->bytes);
    json_string(value, &text);
    if (!text.cut) return;
    fail(p, "field `%s` is longer than %u bytes", field->name, (unsigned)field->bytes - 1);
}

static void read_command(struct parser *p, const struct field *field, const char *value,
                         struct command *out) {
    if (command_parse(string_of(p, value), p->nodes, out)) return;
    fail(p, "field `%s` is `%s`, which is no statement", field->name, shown(p, p->string));
}

static void read_named_term(struct parser *p, const struct field *field, const char *list,
                            uint32_t *out) {
    struct json_member number, name;
    if (!json_next(&list, &number) || !json_next(&list, &name)) {
        fail(p, "`%s` must be a number, or a number and a name", field->name);
        return;
    }
    const bool nobody = json_type_of(name.value) == JSON_NULL;
    *out = term_with_name((uint32_t)get_int(p, field, number.value, 0, TERM_NUMBER_MAX),
                          nobody ? NODE_NONE : to_node(p, field, string_of(p, name.value)));
}

static void read_object(struct parser *p, const struct field *field, const char *value,
                        void *record) {
    p->object = field->name;
    read_fields(p, value, field->inner, record);
    p->object = NULL;
}

static void read_value(struct parser *p, const struct field *field, const char *value,
                       void *record) {
    void *at = (char *)record + field->offset;
    const enum json_type type = json_type_of(value);
    if (field->type == FIELD_NODE_OR_NULL && type == JSON_NULL) {
        *(uint8_t *)at = NODE_NONE;
        return;
    }
    if (field->type == FIELD_NUMBER_OR_NULL && type == JSON_NULL) {
        field_set_number(field, record, field_null(field));
        return;
    }
    if (field->type == FIELD_TERM && type != JSON_LIST) {
        field_set_number(field, record,
                         type == JSON_NULL ? TERM_NONE
                                           : get_int(p, field, value, 0, TERM_NAMED - 1));
        return;
    }
    if (type != shapes[field->type].type) {
        fail_value(p, field, value, shapes[field->type].expected);
        return;
    }
    switch (field->type) {
    case FIELD_NUMBER:
        field_set_number(field, record, get_int(p, field, value, field->min, field->max));
        return;
    case FIELD_NUMBER_OR_NULL:
        field_set_number(field, record, get_int(p, field, value, 0, field_null(field) - 1));
        return;
    case FIELD_TERM: read_named_term(p, field, value, at); return;
    case FIELD_TYPES: read_types(p, field, value, record); return;
    case FIELD_BOOL: *(bool *)at = *value == 't'; return;
    case FIELD_WORD: field_set_number(field, record, get_word(p, field, value)); return;
    case FIELD_TEXT: read_text(p, field, value, at); return;
    case FIELD_NODE:
    case FIELD_NODE_OR_NULL: *(uint8_t *)at = to_node(p, field, string_of(p, value)); return;
    case FIELD_SET: *(struct node_set *)at = get_set(p, field, value); return;
    case FIELD_CHANGES: read_changes(p, field, value, record); return;
    case FIELD_COMMAND: read_command(p, field, value, at); return;
    case FIELD_OBJECT: read_object(p, field, value, record); return;
    case FIELD_VERSION: read_version(p, field, value); return;
    case FIELD_SEED: read_seed(p, field, value, at); return;
    case FIELD_NODES: read_nodes(p, field, value, at); return;
    case FIELD_RING: read_ring(p, field, value, record); return;
    case FIELD_RULES: read_rules(p, field, value, at); return;
    case FIELD_TIMES: read_times(p, field, value, at); return;
    case FIELD_MEMBERS: read_members(p, field, value, record); return;
    }
}

/* Most records have their fields in the order of the table. */
static const struct field *find_field(const struct field *fields, const struct field *next,
                                      const char *name) {
    if (next->name != NULL && json_string_is(name, next->name)) return next;
    for (; fields->name != NULL; fields++) {
        if (json_string_is(name, fields->name)) return fields;
    }
    return NULL;
}

/* Unknown further fields are passed over. */
static void read_fields(struct parser *p, const char *object, const struct field *fields,
                        void *record) {
    const struct field *field, *next = fields;
    struct json_member member;
    uint32_t seen = 0;
    for (const char *at = object; !p->failed && json_next(&at, &member);) {
        if ((field = find_field(fields, next, member.name)) == NULL) continue;
        const uint32_t bit = UINT32_C(1) << (field - fields);
        if ((seen & bit) != 0) fail(p, "field `%s` is there twice", field->name);
        else read_value(p, field, member.value, record);
        seen |= bit;
        next = field + 1;
    }
    for (field = fields; field->name != NULL; field++) {
        if (field->when != WHEN_ALWAYS || (seen >> (field - fields) & 1) != 0) continue;
        fail(p, "field `%s` is missing; expected %s", field->name, shapes[field->type].expected);
    }
}

/* ---- records -------------------------------------------------------------------------------- */

/* NULL: there is none of that name. */
static const char *find_value(const char *object, const char *name) {
    struct json_member member;
    for (const char *at = object; json_next(&at, &member);) {
        if (json_string_is(member.name, name)) return member.value;
    }
    return NULL;
}

static void read_log_header(struct parser *p, const char *object, struct trace_header *out) {
    read_fields(p, object, log_header_fields, out);
    if (p->members != p->nodes) fail(p, "`members` must name each node once");
    if (out->logs.clock >= p->nodes) fail(p, "`clock_of` must be one of the nodes");
    if (!p->failed) header_of_logs(out, p->nodes);
}

static void read_header(struct parser *p, const char *object, struct trace_header *out) {
    memset(out, 0, sizeof *out);
    p->record = "header";
    p->nodes = NODES_MAX;
    p->logs = find_value(object, "logs") != NULL;
    if (p->logs) {
        read_log_header(p, object, out);
        return;
    }
    read_fields(p, object, header_fields, out);
    if (!set_equal(p->ring, set_all(p->nodes))) fail(p, "`ring` must name each node once");
    if (p->failed) return;
    elect_ring(&out->elect, out->ring, out->elect.nodes);
    out->elect.programs = out->programs.command[0] != '\0';
    out->elect.system = out->elect.programs && out->programs.timeouts[0] != '\0';
    out->elect.clients &= out->elect.system;
    const struct timers given = out->elect.timers;
    out->elect.timers = timers_derive(out->elect.nodes, out->elect.policy, &given);
}

static void read_verdict(struct parser *p, const char *object, struct trace_verdict *out) {
    *out = (struct trace_verdict){ 0 };
    p->record = "verdict";
    read_fields(p, object, verdict_fields(p->programs), out);
}

/* The string `name`, which decides what the rest of the record is; NULL after a failure. */
static const char *find_string(struct parser *p, const char *object, const char *name) {
    const struct field field = { .name = name };
    const char *value = find_value(object, name);
    if (value == NULL) fail(p, "field `%s` is missing; expected a string", name);
    else if (json_type_of(value) != JSON_STRING) fail_value(p, &field, value, "a string");
    else return value;
    return NULL;
}

static void fail_unknown_event(struct parser *p, const char *name) {
    const char *names[EVENT_COUNT];
    for (unsigned i = 0; i < EVENT_COUNT; i++) names[i] = event_name((enum event_kind)i);
    const char *nearest = text_nearest(string_of(p, name), names, EVENT_COUNT);
    p->record = NULL;
    fail(p, "unknown event `%s`%s%s%s", shown(p, p->string),
         nearest != NULL ? "; did you mean `" : "", nearest != NULL ? nearest : "",
         nearest != NULL ? "`?" : "");
}

static void read_event(struct parser *p, const char *object, struct event *out) {
    memset(out, 0, sizeof *out);
    out->node = NODE_NONE;
    p->record = "event";
    const char *name = find_string(p, object, "event");
    if (name == NULL) return;
    unsigned kind = 0;
    while (kind < EVENT_COUNT && !json_string_is(name, event_name((enum event_kind)kind))) kind++;
    if (kind == EVENT_COUNT) {
        fail_unknown_event(p, name);
        return;
    }
    p->event = event_name((enum event_kind)kind);
    if (p->logs && kind != EVENT_LOG && kind != EVENT_VIOLATION)
        fail(p, "a trace of logs has only `log` and `violation`");
    read_fields(p, object, event_fields((enum event_kind)kind, p->programs), out);
    if (p->programs && out->kind == EVENT_ROLE) out->role = role_by_name(out->word);
}

static void read_record(struct parser *p, const char *object, struct trace_line *out) {
    p->record = "line";
    const char *type = find_string(p, object, "type");
    if (type == NULL) return;
    if (json_string_is(type, "header")) {
        out->kind = LINE_HEADER;
        read_header(p, object, &out->header);
    } else if (json_string_is(type, "event")) {
        out->kind = LINE_EVENT;
        read_event(p, object, &out->event);
    } else if (json_string_is(type, "verdict")) {
        out->kind = LINE_VERDICT;
        read_verdict(p, object, &out->verdict);
    } else {
        p->record = NULL;
        string_of(p, type);
        fail(p, "`type` is `%s`; expected header, event or verdict", shown(p, p->string));
    }
}

enum err read_trace_line(const char *line, size_t length, const struct elect_config *elect,
                         struct trace_line *out, int *column, struct err_info *info) {
    struct parser p;
    size_t wrong;
    memset(&p, 0, offsetof(struct parser, string));
    p.nodes = elect->nodes;
    p.programs = elect->programs;
    p.logs = elect->logs;
    p.info = info;
    *column = 1;
    if (!json_check(line, length, &wrong)) {
        *column = (int)wrong + 1;
        fail(&p, "%sexpected one JSON object per line",
             wrong == length ? "the record ends in the middle; " : "");
    } else {
        read_record(&p, line, out);
    }
    return p.failed ? ERR_TRACE : ERR_NONE;
}
