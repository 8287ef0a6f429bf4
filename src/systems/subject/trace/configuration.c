/* Both lists are kept as text, since their entries differ much in length. */
#include "systems/subject/trace/configuration.h"

#include <string.h>

#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

const char *const setting_source_words[SETTING_SOURCES] = { "read", "given" };

/* Copies the text up to `separator` or the end of the line, and moves *at past that separator. */
static void take_field(const char **at, char separator, char *out, size_t bytes) {
    struct text field = text_in(out, bytes);
    const size_t length = strcspn(*at, (const char[]){ separator, '\n', '\0' });
    text_add_n(&field, *at, length);
    *at += length + ((*at)[length] == separator);
}

/* Inserts `more` at an offset into the string in lines[0, bytes).  False: it does not fit. */
static bool insert(char *lines, size_t bytes, size_t offset, const char *more) {
    const size_t used = strlen(lines), length = strlen(more);
    if (used + length >= bytes)
        return false;

    memmove(lines + offset + length, lines + offset, used - offset + 1);
    for (size_t i = 0; i < length; i++)
        lines[offset + i] = more[i];
    return true;
}

/* ---- changes ---- */

bool config_changes_next(const char **at, struct change_group *out) {
    *at += strspn(*at, "\n");
    if (**at == '\0')
        return false;

    take_field(at, '\t', out->reason, sizeof out->reason);
    take_field(at, '\t', out->file, sizeof out->file);
    out->names = *at;
    *at += strcspn(*at, "\n");
    return true;
}

bool change_group_next_name(struct change_group *self, char name[CHANGE_WORD_BYTES]) {
    take_field(&self->names, '\t', name, CHANGE_WORD_BYTES);
    return name[0] != '\0';
}

static bool has_name(struct change_group group, const char *wanted) {
    for (char name[CHANGE_WORD_BYTES]; change_group_next_name(&group, name);) {
        if (text_equal(name, wanted))
            return true;
    }

    return false;
}

void config_changes_add(struct config_changes *self, enum change_kind kind, const char *change) {
    struct change_group added, group;
    char name[CHANGE_WORD_BYTES], *lines = self->lines[kind];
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
        text_addf(&more, "\t%s", name);
    else
        text_addf(&more, "%s\t%s\t%s\n", added.reason, added.file, name);
    self->unlisted += !insert(lines, CHANGES_BYTES, (size_t)(end - lines), more.data);
}

/* ---- settings ---- */

void server_settings_event(struct server_settings *self, const struct event *event) {
    char *lines = self->lines[system_event(event)->setting_source];
    self->node = event->node;
    self->unlisted +=
        !insert(lines, sizeof self->lines[0], strlen(lines), text_temp("%s\n", event->own_text));
}

void server_settings_describe_event(const struct event *event, struct text *out) {
    text_addf(out, "%s %s %s", node_name(event->node),
              system_event(event)->setting_source == SOURCE_READ ? "reports" : "was started with",
              event->own_text);
}

bool server_settings_next(const char **at, struct server_setting *out) {
    if (**at == '\0')
        return false;

    take_field(at, '=', out->name, sizeof out->name);
    take_field(at, '\n', out->value, sizeof out->value);
    return true;
}

/* ---- advice that depends on the settings ---- */

/* `values` are separated by `|`. */
static bool has_value(const struct server_settings *self, const char *name, const char *values) {
    const char *list = text_temp("|%s|", values);
    struct server_setting setting;
    for (enum setting_source source = 0; source < SETTING_SOURCES; source++) {
        for (const char *at = self->lines[source]; server_settings_next(&at, &setting);) {
            if (text_equal(setting.name, name))
                return strstr(list, text_temp("|%s|", setting.value)) != NULL;
        }
    }

    return strstr(list, "||") != NULL;
}

/* Cuts the conditions off the end of a clause, and returns whether all hold. */
static bool strip_conditions(const struct server_settings *self, char *clause) {
    for (char *open; (open = strrchr(clause, '[')) != NULL;) {
        char *sign = strchr(open, '='), *close = open + strlen(open) - 1;
        if (open == clause || open[-1] != ' ' || sign == NULL || *close != ']')
            break;

        const bool is_negated = sign[-1] == '!';
        open[-1] = sign[is_negated ? -1 : 0] = *close = '\0';
        if (has_value(self, open + 1, sign + 1) == is_negated)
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
            text_addf(out, "%s%s", out->length > before ? "; " : "", clause);
        advice += length + (end != NULL ? strlen("; ") : 0);
    }
}
