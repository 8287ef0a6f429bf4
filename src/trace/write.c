#include "trace/fields.h"

/* ---- JSON, as much as a flat record needs ------------------------------------------ */

/* \uXXXX means to JSON what it means to people.  What is not UTF-8 (a name may be any bytes)
 * becomes '?', which makes no text too long to be read again. */
static void add_string(struct text *out, const char *string) {
    text_add_char(out, '"');
    while (*string != '\0') {
        if (*string == '"' || *string == '\\') text_add_char(out, '\\');
        const bool good = text_character(string, SIZE_MAX) > 0;
        string += text_add_visible(out, good ? string : "?");
    }
    text_add_char(out, '"');
}

static void add_key(struct text *out, const char *name) {
    if (out->at[out->length - 1] != '{') text_add_char(out, ',');
    text_add_char(out, '"');
    text_add(out, name);
    text_add(out, "\":");
}

/* A name, maybe within a list; before: "+" or "-" for what is to change. */
static void add_name(struct text *out, const char *before, const char *name) {
    text_add(out, out->at[out->length - 1] == '"' ? ",\"" : "\"");
    text_add(out, before);
    text_add(out, name);
    text_add_char(out, '"');
}

static void add_node(struct text *out, const char *before, uint8_t node) {
    add_name(out, before, node_name(node));
}

static void add_nodes(struct text *out, const char *before, struct node_set set) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(set, node)) add_node(out, before, node);
    }
}

/* ---- fields -------------------------------------------------------------------------- */

static void write_list(const struct field *field, const void *record, struct text *out) {
    const void *at = field_of(field, record);
    const struct event *event = record;         /* FIELD_CHANGES */
    const struct trace_header *header = record; /* the types of the header alone */
    text_add_char(out, '[');
    if (field->type == FIELD_SET) {
        add_nodes(out, "", *(const struct node_set *)at);
    } else if (field->type == FIELD_CHANGES) {
        add_nodes(out, "+", event->joining);
        add_nodes(out, "-", event->leaving);
    } else if (field->type == FIELD_NODES) {
        add_nodes(out, "", set_all(*(const uint8_t *)at));
    } else if (field->type == FIELD_RING) {
        for (uint8_t i = 0; i < header->elect.nodes; i++) add_node(out, "", header->ring[i]);
    } else if (field->type == FIELD_MEMBERS) {
        for (uint8_t i = 0; i < header->elect.nodes; i++) {
            if (i > 0) text_add_char(out, ',');
            add_string(out, header->logs.name[i]);
        }
    } else if (field->type == FIELD_TIMES) {
        const int64_t *times_us = at;
        for (uint8_t i = 0; i < header->elect.nodes; i++) {
            if (i > 0) text_add_char(out, ',');
            if (times_us[i] == TIME_NEVER) text_add(out, "null");
            else text_add_int(out, times_us[i]);
        }
    } else {
        for (unsigned rule = 0; rule < RULE_COUNT; rule++) {
            if (!rule_broken(header->elect.broken, (enum rule)rule)) continue;
            add_name(out, "", rule_table[rule].name);
        }
    }
    text_add_char(out, ']');
}

static void write_command(const struct command *command, struct text *out) {
    char buffer[256];
    struct text words = text_in(buffer, sizeof buffer);
    command_print(command, &words);
    add_string(out, buffer);
}

static void write_seed(uint64_t seed, struct text *out) {
    text_add_char(out, '"');
    text_add_uint(out, seed);
    text_add_char(out, '"');
}

/* {"ask":12,"beat":40} */
static void write_types(const struct trace_verdict *verdict, struct text *out) {
    text_add_char(out, '{');
    for (int i = 0; i < verdict->type_count; i++) {
        if (i > 0) text_add_char(out, ',');
        add_string(out, verdict->type[i].word);
        text_add_char(out, ':');
        text_add_uint(out, verdict->type[i].count);
    }
    text_add_char(out, '}');
}

static void write_term(uint32_t term, struct text *out) {
    if (term == TERM_NONE) {
        text_add(out, "null");
    } else if (!term_is_named(term)) {
        text_add_uint(out, term);
    } else {
        text_addf(out, "[%u,", term_number(term));
        if (term_name(term) == NODE_NONE) text_add(out, "null");
        else add_node(out, "", term_name(term));
        text_add_char(out, ']');
    }
}

static void write_fields(const struct field *field, const void *record, bool active,
                         struct text *out);

static void write_value(const struct field *field, const void *record, bool active,
                        struct text *out) {
    const void *at = field_of(field, record);
    switch (field->type) {
    case FIELD_NUMBER: text_add_int(out, field_number(field, record)); return;
    case FIELD_NUMBER_OR_NULL:
        if (field_number(field, record) == field_null(field)) text_add(out, "null");
        else text_add_int(out, field_number(field, record));
        return;
    case FIELD_TERM: write_term(*(const uint32_t *)at, out); return;
    case FIELD_TYPES: write_types(record, out); return;
    case FIELD_BOOL: text_add(out, *(const bool *)at ? "true" : "false"); return;
    case FIELD_WORD: add_string(out, field->word((unsigned)field_number(field, record))); return;
    case FIELD_TEXT: add_string(out, at); return;
    case FIELD_NODE:
    case FIELD_NODE_OR_NULL:
        if (*(const uint8_t *)at == NODE_NONE) text_add(out, "null");
        else add_node(out, "", *(const uint8_t *)at);
        return;
    case FIELD_SET:
    case FIELD_CHANGES:
    case FIELD_NODES:
    case FIELD_RING:
    case FIELD_MEMBERS:
    case FIELD_TIMES:
    case FIELD_RULES: write_list(field, record, out); return;
    case FIELD_COMMAND: write_command(at, out); return;
    case FIELD_VERSION: text_add_int(out, TRACE_SCHEMA); return;
    case FIELD_SEED: write_seed(*(const uint64_t *)at, out); return;
    case FIELD_OBJECT:
        text_add_char(out, '{');
        write_fields(field->inner, record, active, out);
        text_add_char(out, '}');
        return;
    }
    UNREACHABLE();
}

static bool is_there(const struct field *field, const void *record, bool active) {
    if (field->when == WHEN_ACTIVE) return active;
    if (field->when != WHEN_SET) return true;
    if (field->type == FIELD_TEXT) return *(const char *)field_of(field, record) != '\0';
    return field_number(field, record) != (field->type == FIELD_NODE ? NODE_NONE : 0);
}

static void write_fields(const struct field *field, const void *record, bool active,
                         struct text *out) {
    for (; field->name != NULL; field++) {
        if (!is_there(field, record, active)) continue;
        add_key(out, field->name);
        write_value(field, record, active, out);
    }
}

static void begin(const char *type, struct text *out) {
    text_add_char(out, '{');
    add_key(out, "type");
    add_string(out, type);
}

void write_header_line(const struct trace_header *header, struct text *out) {
    begin("header", out);
    write_fields(header->elect.logs ? log_header_fields : header_fields, header, false, out);
    text_add_char(out, '}');
}

void write_event_line(const struct event *event, const struct trace_header *header,
                      struct text *out) {
    const bool active = header->elect.policy == QUORUM_ACTIVE;
    begin("event", out);
    write_fields(event_fields(event->kind, header->elect.programs), event, active, out);
    text_add_char(out, '}');
}

void write_verdict_line(const struct trace_verdict *verdict, const struct trace_header *header,
                        struct text *out) {
    begin("verdict", out);
    write_fields(verdict_fields(header->elect.programs), verdict, false, out);
    text_add_char(out, '}');
}
