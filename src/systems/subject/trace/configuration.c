/* Stores configuration lists as text, because their entries vary widely in length. */
#include "systems/subject/trace/configuration.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define FAILOVER_MAX_US (3600 * US_PER_S)

const char *const setting_source_names[SETTING_SOURCE_COUNT] = { "read", "configured", "overridden",
                                                                 "derived" };

/* Copies the text up to `separator` or the end of the line, and moves *at past that separator. */
static void parse_field(const char **at, char separator, char *out, size_t bytes) {
    struct text field = text_init(out, bytes);
    const size_t length = strcspn(*at, (const char[]){ separator, '\n', '\0' });
    text_append_n(&field, *at, length);
    *at += length + ((*at)[length] == separator);
}

/* Inserts `more` at `offset` into the string in lines[0, bytes).  Returns false if it does not
 * fit. */
static bool insert(char *lines, size_t bytes, size_t offset, const char *more) {
    const size_t used = strlen(lines), length = strlen(more);
    if (used + length >= bytes)
        return false;

    memmove(lines + offset + length, lines + offset, used - offset + 1);
    for (size_t i = 0; i < length; i++)
        lines[offset + i] = more[i];
    return true;
}

/* ---- node lines ---- */

bool node_lines_next(const char **at, struct node_line *out) {
    if (**at == '\0')
        return false;

    for (out->nodes = SET_EMPTY; **at >= 'A' && **at < 'A' + NODES_MAX; (*at)++)
        out->nodes = set_with(out->nodes, (uint8_t)(**at - 'A'));
    *at += **at == '\t';
    parse_field(at, '\n', out->text, sizeof out->text);
    return true;
}

bool node_lines_add(char *lines, size_t bytes, struct node_set nodes, const char *text) {
    struct node_line line;
    for (const char *begin = lines, *at = lines; node_lines_next(&at, &line); begin = at) {
        if (text_equal(line.text, text))
            return insert(lines, bytes, (size_t)(begin - lines),
                          short_letters(set_minus(nodes, line.nodes)).data);
    }

    struct text added = text_local(ESCAPED_CHAR_BYTES * sizeof line.text);
    text_appendf(&added, "%s\t%s\n", short_letters(nodes).data, text);
    return !added.truncated && insert(lines, bytes, strlen(lines), added.data);
}

/* ---- scopes ---- */

struct node_set config_parse_scope(const char **argument) {
    struct node_set nodes = SET_EMPTY;
    for (const char *at = *argument; at[0] >= 'A' && at[0] < 'A' + NODES_MAX; at += strlen("A,")) {
        nodes = set_with(nodes, (uint8_t)(at[0] - 'A'));
        if (at[1] == ':') {
            *argument = at + strlen("A:");
            return nodes;
        }
        if (at[1] != ',')
            break;
    }

    return SET_EMPTY;
}

/* ---- changes ---- */

/* A change of a lower rank is more likely to affect a failover. */
enum { RANK_RELOCATION = 4, RELOCATIONS_BYTES = CHANGES_BYTES * 3 / 4 };

/* See Reason in the adapters' config.py. */
static const struct change_reason {
    const char *name;
    int rank;
    const char *explanation;
} reasons[] = {
    { "behaviour", 0, "The test bench could not reproduce the configured behaviour." },
    { "command", 1, "A command written for other machines could be unsafe to run." },
    { "unset", 1, "Not set in any file; the test bench's value replaced the server's default." },
    { "service", 2, "Auxiliary services, such as mail or metrics, were not run." },
    { "installed", 2, "The plugins, locales and time zones of other machines were not used." },
    { "access", 3, "The test's clients and nodes needed full access." },
    { "certificate", 3, "The certificates and keys of other machines were not used." },
    { "address", RANK_RELOCATION, "The nodes had their own names, network and ports." },
    { "peers", RANK_RELOCATION, "The test's nodes formed a new, separate cluster." },
    { "path", RANK_RELOCATION, "Only the files and directories of the run were used." },
    { "process", RANK_RELOCATION,
      "The test bench chose the program, and its user, log, priority and resource limits." },
};

static struct change_reason find_reason(const char *name) {
    for (size_t i = 0; i < COUNT_OF(reasons); i++) {
        if (text_equal(name, reasons[i].name))
            return reasons[i];
    }

    return (struct change_reason){ name, 0, name };
}

const char *config_explain_reason(const char *reason) {
    return find_reason(reason).explanation;
}

bool config_changes_next(const char **at, struct change_group *out) {
    *at += strspn(*at, "\n");
    if (**at == '\0')
        return false;

    parse_field(at, '\t', out->reason, sizeof out->reason);
    parse_field(at, '\t', out->file, sizeof out->file);
    out->names = *at;
    *at += strcspn(*at, "\n");
    return true;
}

bool change_group_next_name(struct change_group *self, char name[CHANGE_FIELD_BYTES]) {
    parse_field(&self->names, '\t', name, CHANGE_FIELD_BYTES);
    return name[0] != '\0';
}

static bool has_name(struct change_group group, const char *expected) {
    for (char name[CHANGE_FIELD_BYTES]; change_group_next_name(&group, name);) {
        if (text_equal(name, expected))
            return true;
    }

    return false;
}

void config_changes_add(struct config_changes *self, enum change_kind kind, const char *change) {
    struct change_group added, group;
    char name[CHANGE_FIELD_BYTES], *lines = self->lines[kind];
    if (!config_changes_next(&change, &added) || !change_group_next_name(&added, name))
        return;

    const char *end = lines;
    bool has_group = false;
    while (!has_group && config_changes_next(&end, &group))
        has_group = text_equal(group.reason, added.reason) && text_equal(group.file, added.file);
    if (has_group && has_name(group, name))
        return;

    struct text more = text_local(CHANGES_BYTES + 1);
    if (has_group)
        text_appendf(&more, "\t%s", name);
    else
        text_appendf(&more, "%s\t%s\t%s\n", added.reason, added.file, name);

    /* Relocations leave room for the changes that the verdict must name. */
    const bool is_relocation = find_reason(added.reason).rank == RANK_RELOCATION;
    self->omitted_count += !insert(lines, is_relocation ? RELOCATIONS_BYTES : CHANGES_BYTES,
                                   (size_t)(end - lines), more.data);
}

static void list_names(const char *lines, int rank, struct text *out) {
    for (struct change_group group; config_changes_next(&lines, &group);) {
        if (find_reason(group.reason).rank != rank)
            continue;

        for (char name[CHANGE_FIELD_BYTES]; change_group_next_name(&group, name);) {
            const char *line = text_temp("\n%s\n", name);
            if (!text_starts_with(out->data, line + 1) && strstr(out->data, line) == NULL)
                text_append(out, line + 1);
        }
    }
}

void config_changes_list_altered(const struct config_changes *self, struct text *out) {
    for (int rank = 0; rank < RANK_RELOCATION; rank++) {
        for (enum change_kind kind = 0; kind < CHANGE_KIND_COUNT; kind++)
            list_names(self->lines[kind], rank, out);
    }
}

/* ---- settings ---- */

static void add_setting(struct server_settings *self, const struct event *event) {
    const enum setting_source source = system_event(event)->setting_source;
    if (source != SOURCE_DERIVED) {
        self->omitted_count += !node_lines_add(self->lines[source], sizeof self->lines[source],
                                               set_of(event->node), event->custom_text);
        return;
    }

    const char *value = event->custom_text + strlen(SETTING_FAILOVER_NAME "=");
    int64_t failover_us;
    if (text_starts_with(event->custom_text, SETTING_FAILOVER_NAME "=") &&
        text_parse_duration(value, strlen(value), &failover_us))
        self->failover_us = time_max(self->failover_us, time_min(failover_us, FAILOVER_MAX_US));
}

void server_settings_handle_event(struct server_settings *self, const struct event *event) {
    const uint8_t node = event->node;
    if (node >= NODES_MAX)
        return;

    if (event->kind == EVENT_START) {
        self->has_current_version = set_without(self->has_current_version, node);
    } else if (system_event_kind(event) == SYSTEM_EVENT_SETTING) {
        add_setting(self, event);
    } else if (system_event_kind(event) == SYSTEM_EVENT_VERSION) {
        self->has_current_version = set_with(self->has_current_version, node);
        text_copy(self->version[node], NAME_BYTES, event->custom_text);
        if (self->first_version[node][0] == '\0')
            text_copy(self->first_version[node], NAME_BYTES, event->custom_text);
    }
}

void server_settings_describe_event(const struct event *event, struct text *out) {
    static const char *const verbs[SETTING_SOURCE_COUNT] = { "reports", "was started with",
                                                             "overrode", "needs" };
    const bool is_version = system_event_kind(event) == SYSTEM_EVENT_VERSION;
    text_appendf(out, "%s %s %s", node_name(event->node),
                 is_version ? "runs" : verbs[system_event(event)->setting_source],
                 event->custom_text);
}

bool server_settings_next(const char **at, struct server_setting *out) {
    struct node_line line;
    if (!node_lines_next(at, &line))
        return false;

    const char *text = line.text;
    out->nodes = line.nodes;
    parse_field(&text, '=', out->name, sizeof out->name);
    text_copy(out->value, sizeof out->value, text);
    return true;
}

bool server_settings_differ(const struct server_settings *self, const char *name) {
    struct server_setting first = { .name = "" }, setting;
    for (enum setting_source source = 0; source <= SOURCE_CONFIGURED; source++) {
        for (const char *at = self->lines[source]; server_settings_next(&at, &setting);) {
            if (!text_equal(setting.name, name))
                continue;
            if (first.name[0] != '\0' && !text_equal(first.value, setting.value))
                return true;
            first = setting;
        }
    }

    return false;
}

/* ---- versions ---- */

static struct node_set nodes_with(const char versions[NODES_MAX][NAME_BYTES], const char *version) {
    struct node_set nodes = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (text_equal(versions[node], version))
            nodes = set_with(nodes, node);
    }

    return nodes;
}

bool versions_differ(const char versions[NODES_MAX][NAME_BYTES]) {
    const struct node_set known = set_minus(set_all(NODES_MAX), nodes_with(versions, ""));
    return !set_is_empty(known) &&
           !set_equal(known, nodes_with(versions, versions[set_first(known)]));
}

void versions_describe(const char versions[NODES_MAX][NAME_BYTES], struct text *out) {
    const char *separator = "";
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct node_set nodes = nodes_with(versions, versions[node]);
        if (versions[node][0] == '\0' || set_first(nodes) != node)
            continue;

        text_appendf(out, "%s%s on %s", separator, versions[node], short_names(nodes).data);
        separator = "; ";
    }
}

/* ---- advice that depends on the settings ---- */

/* Returns true if some node has one of the `|`-separated `values` or, with is_negated, none of
 * them. */
static bool setting_matches(const struct server_settings *self, const char *name,
                            const char *values, bool is_negated) {
    const char *list = text_temp("|%s|", values);
    struct server_setting setting;
    bool is_reported = false;
    for (enum setting_source source = 0; source <= SOURCE_CONFIGURED; source++) {
        for (const char *at = self->lines[source]; server_settings_next(&at, &setting);) {
            if (!text_equal(setting.name, name))
                continue;
            if ((strstr(list, text_temp("|%s|", setting.value)) != NULL) != is_negated)
                return true;
            is_reported = true;
        }
    }

    return !is_reported && (strstr(list, "||") != NULL) != is_negated;
}

bool server_settings_have(const struct server_settings *self, const char *setting) {
    const size_t name_bytes = strcspn(setting, "=");
    return setting[name_bytes] == '=' &&
           !setting_matches(self, text_temp("%.*s", (int)name_bytes, setting),
                            setting + name_bytes + 1, true);
}

/* Removes the trailing conditions from a clause, and returns true if all hold. */
static bool strip_conditions(const struct server_settings *self, char *clause) {
    for (char *open; (open = strrchr(clause, '[')) != NULL;) {
        char *sign = strchr(open, '='), *close = open + strlen(open) - 1;
        if (open == clause || open[-1] != ' ' || sign == NULL || *close != ']')
            break;

        const bool is_negated = sign[-1] == '!';
        open[-1] = sign[is_negated ? -1 : 0] = *close = '\0';
        if (!setting_matches(self, open + 1, sign + 1, is_negated))
            return false;
    }

    return true;
}

void server_settings_filter_advice(const struct server_settings *self, const char *advice,
                                   struct text *out) {
    const size_t before = out->length;
    while (*advice != '\0') {
        const char *end = strstr(advice, "; ");
        const size_t length = end != NULL ? (size_t)(end - advice) : strlen(advice);
        char *clause = text_temp("%.*s", (int)length, advice);
        if (strip_conditions(self, clause))
            text_appendf(out, "%s%s", out->length > before ? "; " : "", clause);
        advice += length + (end != NULL ? strlen("; ") : 0);
    }
}
