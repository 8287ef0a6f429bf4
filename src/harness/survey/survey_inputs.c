/* Writes the inputs of a survey as JSON, and compares those of two saved surveys. */
#include "harness/survey/survey_inputs.h"

#include <inttypes.h>
#include <string.h>

#include "campaign/results_json.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "report/command_line.h"
#include "runtime/io/writer.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/system_setup.h"

/* The maximums are far above what is ever written.  They bound the time that a damaged file
 * takes. */
enum { VALUE_BYTES = COMMAND_LINE_BYTES, LISTED_MAX = 2000, SERVER_SETTINGS_MAX = 400 };

const char *const input_source_keys[INPUT_SOURCE_COUNT] = { "versions", "options", "settings",
                                                            "file_settings", "file_hashes" };

/* ---- writing ---- */

struct recording {
    const struct command_line *line;
    const struct trace_header *header;
    struct config_listing config;
};

static void write_input(const char *name, const char *value, struct writer *out) {
    struct text redacted = text_local(VALUE_BYTES);
    text_append_redacted(&redacted, value, strlen(value));
    if (redacted.length == 0)
        return;

    writer_begin(out, NULL, '{');
    writer_put(out, "name", name);
    writer_put(out, "value", redacted.data);
    writer_end(out);
}

/* Writes the option at `index` with the values of its repetitions, unless it is a repetition. */
static void write_option(const struct command_line *line, int index, struct writer *out) {
    const struct parsed_option *option = &line->options[index];
    struct text values = text_local(VALUE_BYTES);
    for (int i = 0; i < line->option_count; i++) {
        if (!text_equal(line->options[i].name, option->name))
            continue;
        if (i < index)
            return;

        text_appendf(&values, "%s%s", i > index ? ", " : "",
                     line->options[i].has_value ? line->options[i].value : "set");
    }

    write_input(text_temp(option->is_setting ? "--set %s" : "--%s", option->name), values.data,
                out);
}

static void write_file_settings(const char *lines, struct writer *out) {
    writer_begin(out, input_source_keys[INPUT_FILE_SETTING], '[');
    for (struct text line = text_local(VALUE_BYTES); results_next_line(&lines, &line);) {
        char *tab = strrchr(line.data, '\t');
        if (tab == NULL)
            continue;

        *tab = '\0';
        redact_in_place(line.data, strlen(line.data));
        write_input(line.data, tab + 1, out);
    }
    writer_end(out);
}

static void write_file_hashes(const struct buffer *hashes, struct writer *out) {
    struct config_hash *files = (void *)hashes->data;
    writer_begin(out, input_source_keys[INPUT_FILE_HASH], '[');
    for (size_t i = 0; i < buffer_bytes(hashes) / sizeof *files; i++) {
        redact_in_place(files[i].argument, strlen(files[i].argument));
        write_input(files[i].argument, short_format("%016" PRIx64, files[i].hash).data, out);
    }
    writer_end(out);
}

static void write_inputs(const void *context, struct writer *out) {
    const struct recording *self = context;
    const struct system_setup *setup = system_setup(self->header);

    writer_begin(out, NULL, '{');
    writer_begin(out, input_source_keys[INPUT_VERSION], '[');
    write_input("system", setup->system_version, out);
    write_input("upgrade-to", setup->upgrade_version, out);
    write_input("client", setup->driver, out);
    writer_end(out);

    /* The number of nodes can also follow from the files. */
    writer_begin(out, input_source_keys[INPUT_OPTION], '[');
    write_input("command", self->header->programs.command, out);
    write_input("nodes", short_count(self->header->cluster.node_count).data, out);
    for (int i = 0; i < self->line->option_count; i++) {
        const char *name = self->line->options[i].name;
        if (!command_line_always_omits(name) && !text_equal(name, "nodes"))
            write_option(self->line, i, out);
    }
    writer_end(out);

    write_file_settings(self->config.settings.data, out);
    write_file_hashes(&self->config.hashes, out);
    writer_end(out);
}

enum err survey_inputs_record(struct results *results, const struct trace_header *header,
                              struct err_info *info) {
    struct recording recording = { .line = results->command_line, .header = header };
    const enum err err = systems_list_config(header, &recording.config, info);
    if (err == ERR_NONE)
        results_json_set_inputs(results, write_inputs, &recording);

    config_listing_free(&recording.config);
    return err;
}

/* ---- reading ---- */

/* Returns the member `key` of `object`, which may be any JSON value or "", if it has this type. */
static const char *find_member(const char *object, const char *key, enum json_type type) {
    const char *value = object[0] == '{' ? json_find(object, key) : NULL;
    return value != NULL && json_type_of(value) == type ? value : NULL;
}

static const char *find_list(const char *object, const char *key) {
    const char *list = find_member(object, key, JSON_ARRAY);
    return list != NULL ? list : "[]";
}

/* Replaces the content of *out with the string `key` of `object`, or with "". */
static const char *read_member(const char *object, const char *key, struct text *out) {
    const char *value = find_member(object, key, JSON_STRING);
    *out = text_init(out->data, out->capacity);
    if (value != NULL)
        json_decode_string(value, out);
    return out->data;
}

static bool has_member(const char *object, const char *key, const char *expected) {
    const char *value = find_member(object, key, JSON_STRING);
    return value != NULL && json_string_equals(value, expected);
}

/* Returns the first item of `list` with this name, or "". */
static const char *find_input(const char *list, const char *name) {
    for (struct json_member item; json_next(&list, &item);) {
        if (has_member(item.value, "name", name))
            return item.value;
    }

    return "";
}

/* ---- comparing ---- */

struct inputs_comparison {
    const struct results *before;
    struct results *after;
    struct buffer *changes;
};

static const char *copy_escaped(struct results *results, const char *string) {
    struct text escaped = text_local(VALUE_BYTES);
    text_appendf(&escaped, "%s", string);
    return results_copy_string(results, escaped.data);
}

static void add_if_different(const struct inputs_comparison *self, enum input_source source,
                             const char *name, const char *before, const char *after) {
    if (text_equal(before, after))
        return;

    const struct input_change change = { source, copy_escaped(self->after, name),
                                         copy_escaped(self->after, before),
                                         copy_escaped(self->after, after) };
    buffer_add(self->changes, &change, sizeof change);
}

/* Returns true if a change of a server's setting has been added for this setting of a file, whose
 * name can have a prefix, as in `bootstrap.dcs.ttl`. */
static bool is_read_back(const struct inputs_comparison *self, const char *name) {
    const struct input_change *changes = (const void *)self->changes->data;
    const char *end = name + strlen(name);
    for (size_t i = 0; i < buffer_bytes(self->changes) / sizeof *changes; i++) {
        if (changes[i].source != INPUT_SERVER_SETTING || strlen(changes[i].name) > strlen(name))
            continue;

        const char *suffix = end - strlen(changes[i].name);
        if (text_equal(suffix, changes[i].name) &&
            (suffix == name || suffix[-1] == '.' || suffix[-1] == ' '))
            return true;
    }

    return false;
}

static void compare_lists(const struct inputs_comparison *self, enum input_source source) {
    const char *const lists[] = { find_list(self->before->inputs_json, input_source_keys[source]),
                                  find_list(self->after->inputs_json, input_source_keys[source]) };
    struct text name = text_local(VALUE_BYTES), old = text_local(VALUE_BYTES),
                new = text_local(VALUE_BYTES);

    for (int side = 0; side < 2; side++) {
        const char *at = lists[side];
        struct json_member item;
        for (int count = 0; count < LISTED_MAX && json_next(&at, &item); count++) {
            read_member(item.value, "name", &name);
            const char *before = find_input(lists[0], name.data);
            const char *after = find_input(lists[1], name.data);

            /* Each name is compared where it first occurs. */
            if (item.value != (before[0] != '\0' ? before : after) ||
                (source == INPUT_FILE_HASH && (before[0] == '\0' || after[0] == '\0')) ||
                (source == INPUT_FILE_SETTING && is_read_back(self, name.data)))
                continue;
            add_if_different(self, source, name.data, read_member(before, "value", &old),
                             read_member(after, "value", &new));
        }
    }
}

/* The values of one setting of the servers. */
struct node_values {
    struct node_set nodes;
    char value[NODES_MAX][EVENT_TEXT_BYTES];
};

static const char *settings_of(const struct entry *entry) {
    return find_list(entry->loaded_json, input_source_keys[INPUT_SERVER_SETTING]);
}

/* Adds an item of a run's settings.  Returns false if a node had another value in another run. */
static bool add_node_values(struct node_values *self, const char *setting) {
    struct text value = text_local(EVENT_TEXT_BYTES);
    read_member(setting, "value", &value);

    const char *nodes = find_list(setting, "nodes");
    for (struct json_member item; json_next(&nodes, &item);) {
        for (uint8_t node = 0; node < NODES_MAX && json_type_of(item.value) == JSON_STRING;
             node++) {
            if (!json_string_equals(item.value, node_name(node)))
                continue;
            if (set_has(self->nodes, node) && !text_equal(self->value[node], value.data))
                return false;

            self->nodes = set_with(self->nodes, node);
            text_copy(self->value[node], EVENT_TEXT_BYTES, value.data);
        }
    }

    return true;
}

/* Returns false if the setting varies between the runs. */
static bool read_node_values(const struct results *results, const char *name,
                             struct node_values *out) {
    out->nodes = SET_EMPTY;
    for (size_t i = 0; i < results->count; i++) {
        const char *at = settings_of(results->entries[i]);
        for (struct json_member item; json_next(&at, &item);) {
            if (has_member(item.value, "name", name) &&
                !has_member(item.value, "source", setting_source_names[SOURCE_OVERRIDDEN]) &&
                !add_node_values(out, item.value))
                return false;
        }
    }

    return true;
}

/* Appends "100", or "100 on A; 90 on B and C". */
static void describe_node_values(const struct node_values *self, struct text *out) {
    for (struct node_set left = self->nodes; !set_is_empty(left);) {
        const char *value = self->value[set_first(left)];
        struct node_set equal = SET_EMPTY;
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            if (set_has(left, node) && text_equal(self->value[node], value))
                equal = set_with(equal, node);
        }

        text_appendf(out, "%s%s", out->length > 0 ? "; " : "",
                     value[0] != '\0' ? value : "(empty)");
        if (!set_equal(equal, self->nodes))
            text_appendf(out, " on %s", short_names(equal).data);
        left = set_minus(left, equal);
    }
}

static void compare_server_setting(const struct inputs_comparison *self, const char *name) {
    struct node_values before, after;
    if (!read_node_values(self->before, name, &before) ||
        !read_node_values(self->after, name, &after))
        return;

    for (struct node_set both = set_intersect(before.nodes, after.nodes); !set_is_empty(both);) {
        const uint8_t node = set_pop(&both);
        if (text_equal(before.value[node], after.value[node]))
            continue;

        struct text old = text_local(VALUE_BYTES), new = text_local(VALUE_BYTES);
        describe_node_values(&before, &old);
        describe_node_values(&after, &new);
        add_if_different(self, INPUT_SERVER_SETTING, name, old.data, new.data);
        return;
    }
}

/* Takes the names from the run that reported the most. */
static void compare_server_settings(const struct inputs_comparison *self) {
    const char *list = "[]";
    for (size_t i = 0; i < self->after->count; i++) {
        const char *settings = settings_of(self->after->entries[i]);
        if (json_length(settings) > json_length(list))
            list = settings;
    }

    const char *at = list;
    struct text name = text_local(EVENT_TEXT_BYTES);
    struct json_member item;
    for (int count = 0; count < SERVER_SETTINGS_MAX && json_next(&at, &item); count++) {
        if (item.value == find_input(list, read_member(item.value, "name", &name)))
            compare_server_setting(self, name.data);
    }
}

void survey_inputs_compare(const struct results *before, struct results *after,
                           struct buffer *changes) {
    const struct inputs_comparison self = { before, after, changes };
    add_if_different(&self, INPUT_VERSION, "ringleader", before->version, after->version);

    /* Without its inputs, all that is known of a survey is how it describes itself. */
    const bool has_inputs = before->inputs_json[0] != '\0' && after->inputs_json[0] != '\0';
    if (!has_inputs) {
        add_if_different(&self, INPUT_VERSION, "system", before->subject, after->subject);
        add_if_different(&self, INPUT_OPTION, "command", before->command, after->command);
    }

    for (enum input_source source = 0; source < INPUT_SOURCE_COUNT; source++) {
        if (source == INPUT_SERVER_SETTING)
            compare_server_settings(&self);
        else if (has_inputs)
            compare_lists(&self, source);
    }
}
