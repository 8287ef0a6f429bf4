/* Formats configuration changes and server settings as text, tables and JSON. */
#include "systems/subject/report/configuration_report.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

#define UNLISTED_CHANGES "%u more settings were replaced or left out, but are not listed."
#define UNLISTED_SETTINGS "The trace has %u more."

static const struct server_settings *settings_of(const struct finished_run *run) {
    return &((const struct system_state *)run->private_state)->settings;
}

static bool settings_are_known(const struct server_settings *settings) {
    return settings->lines[SOURCE_REPORTED][0] != '\0' ||
           settings->lines[SOURCE_CONFIGURED][0] != '\0';
}

static bool versions_are_known(const struct server_settings *settings) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (settings->version[node][0] != '\0')
            return true;
    }

    return false;
}

static struct node_set servers_of(const struct trace_header *header) {
    return set_minus(header_system_nodes(header), header->programs.kinds.declared[KIND_PROXY]);
}

static struct short_text format_nodes(const struct trace_header *header, struct node_set nodes) {
    if (set_is_empty(nodes))
        return short_format("no node");
    return set_count(nodes) > 1 && set_equal(nodes, servers_of(header)) ? short_format("all nodes")
                                                                        : short_names(nodes);
}

/* Finds the configured value of a setting that the server overrode.  Returns false if there is
 * none. */
static bool find_overridden(const struct server_settings *settings,
                            const struct server_setting *reported, struct server_setting *out) {
    for (const char *at = settings->lines[SOURCE_OVERRIDDEN]; server_settings_next(&at, out);) {
        if (text_equal(out->name, reported->name) &&
            !set_is_empty(set_intersect(out->nodes, reported->nodes)))
            return true;
    }

    return false;
}

static void append_names(struct change_group group, struct text *out) {
    const char *separator = "";
    for (char name[CHANGE_FIELD_BYTES]; change_group_next_name(&group, name); separator = ", ")
        text_appendf(out, "%s%s", separator, name);
}

/* ---- text ---- */

/* Returns true if the group lists settings that appear in none of the files. */
static bool is_unset(const struct change_group *group) {
    return text_equal(group->reason, "unset");
}

/* Appends the line for the file of `group`, if `group` is that file's first group in `lines`. */
static void describe_file(const char *lines, const struct change_group *group, const char *verb,
                          struct text *out) {
    int count = 0;
    for (struct change_group other; config_changes_next(&lines, &other);) {
        if (!text_equal(other.file, group->file) || is_unset(&other))
            continue;
        if (other.names < group->names)
            return;

        text_append(out, count++ > 0 ? "; " : text_temp("%s %s: ", verb, group->file));
        append_names(other, out);
        text_appendf(out, " (%s)", other.reason);
    }

    text_append_char(out, '\n');
}

static void describe_changes(const struct config_changes *changes, struct text *out) {
    static const char *const verbs[CHANGE_KIND_COUNT] = { "Replaced in", "Left out of" };
    for (enum change_kind kind = 0; kind < CHANGE_KIND_COUNT; kind++) {
        struct change_group group;
        for (const char *at = changes->lines[kind]; config_changes_next(&at, &group);) {
            if (!is_unset(&group)) {
                describe_file(changes->lines[kind], &group, verbs[kind], out);
                continue;
            }

            text_append(out, "Not in your files, and set by the test: ");
            append_names(group, out);
            text_append_char(out, '\n');
        }
    }

    if (changes->omitted_count > 0)
        text_appendf(out, UNLISTED_CHANGES "\n", changes->omitted_count);
}

static void describe_mismatches(const struct trace_header *header, struct text *out) {
    const struct config_assignment *assignment = &system_setup(header)->assignment;
    const uint8_t count = set_count(servers_of(header));
    if (assignment->node_count > 0 && assignment->node_count != count)
        text_appendf(out, "Your files describe %d node%s, but the test has %d.\n",
                     assignment->node_count, plural(assignment->node_count), count);

    const uint8_t members =
        set_count(set_minus(servers_of(header), kinds_non_members(&header->programs.kinds)));
    if (assignment->proxy_server_count > 0 && assignment->proxy_server_count != members)
        text_appendf(out, "Your proxy has %d server%s, but the test has %d member%s, so %s.\n",
                     assignment->proxy_server_count, plural(assignment->proxy_server_count),
                     members, plural(members),
                     assignment->proxy_server_count > members
                         ? "the other servers are disabled"
                         : "the proxy cannot reach all members");

    struct node_line line;
    for (const char *at = assignment->same_identity; node_lines_next(&at, &line);)
        text_appendf(
            out,
            "%s have the same `%s` in your files, and keep it in the test. It should be unique.\n",
            short_names(line.nodes).data, line.text);
}

/* Appends the member list, or a note that the files do not determine the node kinds. */
static void describe_topology(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const char *at = setup->assignment.listed_kinds;
    if (*at != '\0') {
        text_appendf(out, "Member list: %d node%s", setup->assignment.node_count,
                     plural(setup->assignment.node_count));
        for (struct node_line line; node_lines_next(&at, &line);) {
            if (!text_equal(line.text, kind_names[KIND_MEMBER]))
                text_appendf(out, "; %s: %s", line.text, short_names(line.nodes).data);
        }
        text_append_char(out, '\n');
    } else if (setup->assignment.files[0] != '\0' && !programs_are_service(&header->programs) &&
               set_is_empty(
                   set_intersect(kinds_declared(&header->programs.kinds), servers_of(header))) &&
               setup->assignment.proxy_server_count == 0) {
        text_appendf(out,
                     "No file has a member list, so the test has %d nodes and no special nodes "
                     "such as arbiters. See -n and --set kinds.\n",
                     set_count(servers_of(header)));
    }

    if (setup->assignment.proxy_port != 0)
        text_appendf(out, "Clients write through port %d of the proxy.\n",
                     setup->assignment.proxy_port);
}

void configuration_describe_plan(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const char *separator = "Files: ";
    struct node_line line;
    for (const char *at = setup->assignment.files; node_lines_next(&at, &line); separator = "; ")
        text_appendf(out, "%s%s on %s", separator, line.text,
                     format_nodes(header, line.nodes).data);
    text_append(out, setup->assignment.files[0] != '\0' ? "\n" : "");

    describe_topology(header, out);
    describe_mismatches(header, out);
    describe_changes(&setup->changes, out);
}

static bool is_reported(const struct server_settings *settings,
                        const struct server_setting *wanted) {
    struct server_setting setting;
    for (const char *at = settings->lines[SOURCE_REPORTED]; server_settings_next(&at, &setting);) {
        if (text_equal(setting.name, wanted->name) && text_equal(setting.value, wanted->value))
            return true;
    }

    return false;
}

/* Appends the settings from `source` that have the same value on all nodes. */
static void describe_common(const struct server_settings *settings, enum setting_source source,
                            const char *heading, struct text *out) {
    const char *separator = heading;
    struct server_setting setting;
    for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);) {
        if (server_settings_differ(settings, setting.name) ||
            (source != SOURCE_REPORTED && is_reported(settings, &setting)))
            continue;

        text_appendf(out, "%s %s=%s", separator, setting.name, setting.value);
        separator = ",";
    }

    text_append(out, separator != heading ? "\n" : "");
}

/* Nodes reply in any order, so iterate by node to get deterministic output. */
static void describe_difference(const struct server_settings *settings, const char *name,
                                struct text *out) {
    const char *separator = text_temp("Differs between the nodes: %s=", name);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        for (enum setting_source source = 0; source <= SOURCE_CONFIGURED; source++) {
            struct server_setting setting;
            for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);) {
                if (set_first(setting.nodes) != node || !text_equal(setting.name, name))
                    continue;

                text_appendf(out, "%s%s on %s", separator, setting.value,
                             short_names(setting.nodes).data);
                separator = "; ";
            }
        }
    }

    text_append_char(out, '\n');
}

static void describe_differences(const struct server_settings *settings, struct text *out) {
    char described[sizeof settings->lines] = "";
    for (enum setting_source source = 0; source <= SOURCE_CONFIGURED; source++) {
        struct server_setting setting;
        for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);) {
            if (server_settings_differ(settings, setting.name))
                (void)node_lines_add(described, sizeof described, SET_EMPTY, setting.name);
        }
    }

    struct node_line name;
    for (const char *at = described; node_lines_next(&at, &name);)
        describe_difference(settings, name.text, out);
}

static void describe_overrides(const struct trace_header *header,
                               const struct server_settings *settings, struct text *out) {
    struct server_setting reported, configured;
    for (const char *at = settings->lines[SOURCE_REPORTED]; server_settings_next(&at, &reported);) {
        if (find_overridden(settings, &reported, &configured))
            text_appendf(
                out, "Overridden by the server: %s=%s instead of %s, on %s\n", reported.name,
                reported.value, configured.value,
                format_nodes(header, set_intersect(reported.nodes, configured.nodes)).data);
    }

    const int64_t declared_us = system_setup(header)->declared_failover_us;
    if (declared_us > 0 && settings->failover_us > 0 && settings->failover_us != declared_us)
        text_appendf(out,
                     "With the effective settings, a failover takes about %s instead of %s. The "
                     "deadlines were adjusted accordingly.\n",
                     short_duration(settings->failover_us).data, short_duration(declared_us).data);
}

static void describe_versions(const struct trace_header *header,
                              const struct server_settings *settings, struct text *out) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const char *first = settings->first_version[node];
        if (first[0] != '\0' && !text_equal(first, system_setup(header)->system_version)) {
            text_append(out, "Versions: ");
            versions_describe(settings->first_version, out);
            text_append_char(out, '\n');
            return;
        }
    }
}

/* Appends the facts that a reader would not expect from the command line alone. */
static void describe_unexpected(const struct trace_header *header,
                                const struct server_settings *settings, struct text *out) {
    describe_versions(header, settings, out);
    describe_differences(settings, out);
    describe_overrides(header, settings, out);
}

void configuration_describe(const struct finished_run *run, struct text *out,
                            struct text *altered) {
    const struct server_settings *settings = settings_of(run);
    if (system_setup(run->header)->config_paths[0] != '\0') {
        configuration_describe_plan(run->header, out);
        config_changes_list_altered(&system_setup(run->header)->changes, altered);
        describe_common(settings, SOURCE_REPORTED, "Read back from the nodes:", out);
        describe_common(settings, SOURCE_CONFIGURED, "Set on the nodes, but not read back:", out);
    }

    describe_unexpected(run->header, settings, out);
    if (settings->omitted_count > 0)
        text_appendf(out, UNLISTED_SETTINGS "\n", settings->omitted_count);
}

/* ---- tables ---- */

static void add_changes(struct document *document, const struct config_changes *changes) {
    static const char *const verbs[CHANGE_KIND_COUNT] = { "replaced", "left out" };
    if (changes->lines[CHANGE_REPLACED][0] == '\0' && changes->lines[CHANGE_LEFT_OUT][0] == '\0')
        return;

    document_add(document, BLOCK_PARAGRAPH,
                 "These settings of the configuration were changed for the test.");
    document_add(document, BLOCK_TABLE, "File\tSettings\tChange\t~Reason");
    for (enum change_kind kind = 0; kind < CHANGE_KIND_COUNT; kind++) {
        struct change_group group;
        for (const char *at = changes->lines[kind]; config_changes_next(&at, &group);) {
            struct text names = text_local(2 * CHANGES_BYTES);
            append_names(group, &names);
            document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s", group.file, names.data, verbs[kind],
                         config_explain_reason(group.reason));
        }
    }

    if (changes->omitted_count > 0)
        document_add(document, BLOCK_NOTE, UNLISTED_CHANGES, changes->omitted_count);
}

static void add_files(struct document *document, const struct trace_header *header) {
    const char *at = system_setup(header)->assignment.files;
    if (*at != '\0')
        document_add(document, BLOCK_TABLE, "Configuration file\tNodes");
    for (struct node_line line; node_lines_next(&at, &line);)
        document_add(document, BLOCK_ROW, "%s\t%s", line.text,
                     format_nodes(header, line.nodes).data);
}

static void add_versions(struct document *document, const struct server_settings *settings) {
    bool has_changed = false;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        has_changed |= !text_equal(settings->first_version[node], settings->version[node]);
    if (!has_changed && !versions_differ(settings->version))
        return;

    document_add(document, BLOCK_TABLE, "Node\tVersion at the start\tVersion at the end");
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (settings->version[node][0] != '\0')
            document_add(document, BLOCK_ROW, "%s\t%s\t%s", node_name(node),
                         settings->first_version[node], settings->version[node]);
    }
}

static void add_server_settings(struct document *document, const struct trace_header *header,
                                const struct server_settings *settings) {
    static const char *const sources[SOURCE_DERIVED] = {
        "Read back from the running server.", "Configured, but not reported by the server.",
        "Configured, but overridden by the server."
    };
    if (!settings_are_known(settings))
        return;

    document_add(document, BLOCK_PARAGRAPH,
                 "The nodes had these settings after the cluster started. Names and units are "
                 "those of the system.");
    document_add(document, BLOCK_TABLE, "Setting of the system\tValue\tNodes\t~Source");
    for (enum setting_source source = 0; source < SOURCE_DERIVED; source++) {
        struct server_setting setting;
        for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);)
            document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s", setting.name, setting.value,
                         format_nodes(header, setting.nodes).data, sources[source]);
    }

    if (settings->omitted_count > 0)
        document_add(document, BLOCK_NOTE, UNLISTED_SETTINGS, settings->omitted_count);
}

void configuration_add_tables(struct document *document, const struct run_record *record) {
    const struct trace_header *header = &record->header;
    const struct server_settings *settings = &system_state(&record->state)->settings;
    add_versions(document, settings);
    add_files(document, header);
    add_changes(document, &system_setup(header)->changes);
    add_server_settings(document, header, settings);

    struct text lines = text_local(8000);
    describe_mismatches(header, &lines);
    describe_overrides(header, settings, &lines);
    for (const char *at = lines.data, *end = at + lines.length; at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        document_add(document, BLOCK_NOTE, "%.*s", (int)length, line);
    }
}

/* ---- JSON ---- */

static void write_nodes(struct node_set nodes, struct writer *out) {
    writer_begin(out, "nodes", '[');
    while (!set_is_empty(nodes))
        writer_put(out, NULL, node_name(set_pop(&nodes)));
    writer_end(out);
}

static void write_node_lines(const char *key, const char *lines, struct writer *out) {
    writer_begin(out, key, '[');
    for (struct node_line line; node_lines_next(&lines, &line);) {
        writer_begin(out, NULL, '{');
        writer_put(out, "name", line.text);
        write_nodes(line.nodes, out);
        writer_end(out);
    }
    writer_end(out);
}

static void write_changes(const char *key, const char *lines, struct writer *out) {
    writer_begin(out, key, '[');
    for (struct change_group group; config_changes_next(&lines, &group);) {
        for (char name[CHANGE_FIELD_BYTES]; change_group_next_name(&group, name);) {
            writer_begin(out, NULL, '{');
            writer_put(out, "file", group.file);
            writer_put(out, "name", name);
            writer_put(out, "reason", group.reason);
            writer_end(out);
        }
    }
    writer_end(out);
}

static void write_config(const struct system_setup *setup, struct writer *out) {
    writer_begin(out, "config", '{');
    writer_begin(out, "files", '[');
    for (const char *at = setup->config_paths, *end = at + strlen(at); at < end;) {
        struct text path = text_local(PROGRAM_BYTES);
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        text_append_n(&path, line, length);
        writer_put(out, NULL, path.data);
    }
    writer_end(out);

    write_node_lines("assigned", setup->assignment.files, out);
    write_node_lines("same_identity", setup->assignment.same_identity, out);
    if (setup->assignment.node_count > 0)
        writer_put(out, "described_nodes", (uint32_t)setup->assignment.node_count);
    if (setup->assignment.proxy_port != 0)
        writer_put(out, "proxy_port", (uint32_t)setup->assignment.proxy_port);
    write_changes("replaced", setup->changes.lines[CHANGE_REPLACED], out);
    write_changes("dropped", setup->changes.lines[CHANGE_LEFT_OUT], out);
    if (setup->changes.omitted_count > 0)
        writer_put(out, "unlisted", setup->changes.omitted_count);
    writer_end(out);
}

static void write_settings(const struct server_settings *settings, struct writer *out) {
    writer_begin(out, "settings", '[');
    for (enum setting_source source = 0; source < SOURCE_DERIVED; source++) {
        struct server_setting setting;
        for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);) {
            writer_begin(out, NULL, '{');
            writer_put(out, "name", setting.name);
            writer_put(out, "value", setting.value);
            writer_put(out, "source", setting_source_names[source]);
            write_nodes(setting.nodes, out);
            writer_end(out);
        }
    }
    writer_end(out);

    if (settings->omitted_count > 0)
        writer_put(out, "settings_unlisted", settings->omitted_count);
}

static void write_versions(const struct server_settings *settings, struct writer *out) {
    writer_begin(out, "versions", '{');
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (settings->version[node][0] == '\0')
            continue;

        writer_begin(out, node_name(node), '{');
        writer_put(out, "first", settings->first_version[node]);
        writer_put(out, "last", settings->version[node]);
        writer_end(out);
    }
    writer_end(out);
}

void configuration_write_json(const struct finished_run *run, struct writer *out) {
    if (system_setup(run->header)->config_paths[0] != '\0')
        write_config(system_setup(run->header), out);
    if (settings_are_known(settings_of(run)))
        write_settings(settings_of(run), out);
    if (versions_are_known(settings_of(run)))
        write_versions(settings_of(run), out);
}
