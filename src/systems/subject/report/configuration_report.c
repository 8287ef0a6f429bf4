/* The changes and the settings as lines, as tables and as JSON. */
#include "systems/subject/report/configuration_report.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"

#define UNLISTED_CHANGES "%u more were replaced or left out, for which this list has no room."
#define UNLISTED_SETTINGS "The trace has %u more."

static const struct server_settings *settings_of(const struct ended_run *run) {
    return &((const struct system_state *)run->own_state)->settings;
}

static bool are_known(const struct server_settings *settings) {
    return settings->lines[SOURCE_READ][0] != '\0' || settings->lines[SOURCE_GIVEN][0] != '\0';
}

static void add_names(struct change_group group, struct text *out) {
    const char *before = "";
    for (char name[CHANGE_WORD_BYTES]; change_group_next_name(&group, name); before = ", ")
        text_addf(out, "%s%s", before, name);
}

/* ---- lines ---- */

/* Adds the line for the file of `group`, if that is the first of its groups in `lines`. */
static void describe_file(const char *lines, const struct change_group *group, const char *verb,
                          struct text *out) {
    int count = 0;
    for (struct change_group other; config_changes_next(&lines, &other);) {
        if (!text_equal(other.file, group->file))
            continue;
        if (other.names < group->names)
            return;

        text_add(out, count++ > 0 ? "; " : text_temp("%s %s: ", verb, group->file));
        add_names(other, out);
        text_addf(out, " (%s)", other.reason);
    }

    text_add_char(out, '\n');
}

void configuration_describe_changes(const struct config_changes *changes, struct text *out) {
    static const char *const verbs[CHANGE_KINDS] = { "Replaced in", "Left out of" };
    for (enum change_kind kind = 0; kind < CHANGE_KINDS; kind++) {
        struct change_group group;
        for (const char *at = changes->lines[kind]; config_changes_next(&at, &group);)
            describe_file(changes->lines[kind], &group, verbs[kind], out);
    }

    if (changes->unlisted > 0)
        text_addf(out, UNLISTED_CHANGES "\n", changes->unlisted);
}

static void describe_settings(const char *lines, const char *heading, struct text *out) {
    if (lines[0] == '\0')
        return;

    const char *before = heading;
    for (struct server_setting setting; server_settings_next(&lines, &setting); before = ",")
        text_addf(out, "%s %s=%s", before, setting.name, setting.value);
    text_add_char(out, '\n');
}

void configuration_describe(const struct ended_run *run, struct text *out) {
    const struct system_setup *setup = system_setup(run->header);
    const struct server_settings *settings = settings_of(run);
    if (setup->config_paths[0] == '\0')
        return;

    configuration_describe_changes(&setup->changes, out);
    describe_settings(settings->lines[SOURCE_READ], "Read back from the server:", out);
    describe_settings(settings->lines[SOURCE_GIVEN],
                      "Given to the server, but not read back:", out);
    if (settings->unlisted > 0)
        text_addf(out, UNLISTED_SETTINGS "\n", settings->unlisted);
}

/* ---- tables ---- */

static const char *explain_reason(const char *reason) {
    static const char *const reasons[][2] = {
        { "address", "The nodes had their own names, network and ports." },
        { "peers", "The test's nodes formed one new cluster of their own." },
        { "path", "Only the files and folders of the run were used." },
        { "certificate", "The certificates and keys of other machines were not used." },
        { "command", "A command that was written for other machines could do harm." },
        { "process", "The test bench chose what ran, with which user, log, priority and room." },
        { "access", "The test's clients and nodes needed full access." },
        { "service", "Services beside the cluster, as for mail or metrics, were not run." },
        { "installed", "The plugins, locales and time zones of other machines were not used." },
        { "unset", "No file had it, and the test bench's value replaced the server's default." },
    };
    for (size_t i = 0; i < COUNT_OF(reasons); i++) {
        if (text_equal(reason, reasons[i][0]))
            return reasons[i][1];
    }

    return reason;
}

static void add_changes(struct document *document, const struct config_changes *changes) {
    static const char *const verbs[CHANGE_KINDS] = { "replaced", "left out" };
    if (changes->lines[CHANGE_REPLACED][0] == '\0' && changes->lines[CHANGE_LEFT_OUT][0] == '\0')
        return;

    document_add(document, BLOCK_PARAGRAPH,
                 "These settings of the configuration were changed for the test.");
    document_add(document, BLOCK_TABLE, "File\tSettings\tChange\t~Reason");
    for (enum change_kind kind = 0; kind < CHANGE_KINDS; kind++) {
        struct change_group group;
        for (const char *at = changes->lines[kind]; config_changes_next(&at, &group);) {
            struct text names = text_local(2 * CHANGES_BYTES);
            add_names(group, &names);
            document_add(document, BLOCK_ROW, "%s\t%s\t%s\t%s", group.file, names.data, verbs[kind],
                         explain_reason(group.reason));
        }
    }

    if (changes->unlisted > 0)
        document_add(document, BLOCK_REMARK, UNLISTED_CHANGES, changes->unlisted);
}

static void add_server_settings(struct document *document, const struct server_settings *settings) {
    static const char *const sources[SETTING_SOURCES] = {
        "Read back from the running server.", "Given to the server, which does not report it."
    };
    if (!are_known(settings))
        return;

    document_add(document, BLOCK_PARAGRAPH,
                 "The leader had these settings when the cluster had started. Their names and "
                 "units are the system's own.");
    document_add(document, BLOCK_TABLE, "Setting of the system\tValue\t~Source");
    for (enum setting_source source = 0; source < SETTING_SOURCES; source++) {
        struct server_setting setting;
        for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);)
            document_add(document, BLOCK_ROW, "%s\t%s\t%s", setting.name, setting.value,
                         sources[source]);
    }

    if (settings->unlisted > 0)
        document_add(document, BLOCK_REMARK, UNLISTED_SETTINGS, settings->unlisted);
}

void configuration_add_tables(struct document *document, const struct run_record *record) {
    add_changes(document, &system_setup(&record->header)->changes);
    add_server_settings(document, &system_state(&record->state)->settings);
}

/* ---- JSON ---- */

static void write_changes(const char *key, const char *lines, struct writer *out) {
    writer_begin(out, key, '[');
    for (struct change_group group; config_changes_next(&lines, &group);) {
        for (char name[CHANGE_WORD_BYTES]; change_group_next_name(&group, name);) {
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
        text_add_n(&path, line, length);
        writer_put(out, NULL, path.data);
    }
    writer_end(out);

    write_changes("replaced", setup->changes.lines[CHANGE_REPLACED], out);
    write_changes("left_out", setup->changes.lines[CHANGE_LEFT_OUT], out);
    if (setup->changes.unlisted > 0)
        writer_put(out, "unlisted", setup->changes.unlisted);
    writer_end(out);
}

static void write_settings(const struct server_settings *settings, struct writer *out) {
    writer_begin(out, "settings", '[');
    for (enum setting_source source = 0; source < SETTING_SOURCES; source++) {
        struct server_setting setting;
        for (const char *at = settings->lines[source]; server_settings_next(&at, &setting);) {
            writer_begin(out, NULL, '{');
            writer_put(out, "name", setting.name);
            writer_put(out, "value", setting.value);
            writer_put(out, "source", setting_source_words[source]);
            writer_end(out);
        }
    }
    writer_end(out);

    if (settings->unlisted > 0)
        writer_put(out, "settings_unlisted", settings->unlisted);
}

void configuration_write(const struct ended_run *run, struct writer *out) {
    if (system_setup(run->header)->config_paths[0] != '\0')
        write_config(system_setup(run->header), out);
    if (are_known(settings_of(run)))
        write_settings(settings_of(run), out);
}
