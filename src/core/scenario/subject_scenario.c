/* Enumerates the conditions of all subjects, and rejects statements that a subject does not
 * support. */
#include "core/scenario/subject_scenario.h"

#include "core/base/removed_words.h"
#include "core/scenario/condition.h"
#include "core/trace/command.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"

const struct condition_info *subjects_condition_at(int nth) {
    const struct condition_info *listed = NULL;
    int index = CONDITION_CUSTOM - 1; /* CONDITION_NONE is left out */
    if (nth < index)
        return &condition_info[nth + 1];

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct condition_info *info = subject_scenario_of(*each)->conditions;
        if (info == NULL || info == listed)
            continue;

        for (listed = info; info->keyword != NULL; info++) {
            if (index++ == nth)
                return info;
        }
    }

    return NULL;
}

static const struct removed_word removed_settings[] = {
    { "patience", .new_name = "wait-timeout" },
    { "tells", .new_name = "sends" },
    { "lasting", .new_name = "permanent-faults" },
    { "beside", .instead = "use the option `--compare`" },
    { "links", .instead = "use `skip` in the file of `--expected`" },
    { .phrase = "atomic-replies" },
    { .phrase = "whole-answers" },
    {},
};

const struct removed_word *subjects_find_removed_setting(const char *text, size_t length) {
    const struct removed_word *found = removed_word_find(removed_settings, text, length);
    for (const struct subject *const *each = subjects_all(); found == NULL && *each != NULL;
         each++) {
        if (subject_scenario_of(*each)->removed_settings != NULL)
            found = removed_word_find(subject_scenario_of(*each)->removed_settings, text, length);
    }

    return found;
}

const char *subject_missing_feature_reason(const struct subject *subject, enum feature feature) {
    const struct feature_support *support = &subject_scenario_of(subject)->features[feature];
    if (support->is_supported)
        return NULL;
    if (support->unsupported_message != NULL)
        return support->unsupported_message;

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct feature_support *other = &subject_scenario_of(*each)->features[feature];
        if (other->is_supported && other->unsupported_message != NULL)
            return other->unsupported_message;
    }

    return "the nodes of this run do not support this";
}

/* Fails with `entry_message`, or if that is NULL with the default message of `owner`. */
static bool reject(const char *entry_message, const struct subject *owner,
                   struct statement_error *error) {
    const char *message =
        entry_message != NULL ? entry_message : subject_scenario_of(owner)->unsupported_message;
    if (message != NULL)
        return statement_fail(error, 1, "%s", message);
    return statement_fail(error, 1, "this needs `-- %s`", owner->name);
}

static bool defines_command(const struct subject *subject, const struct command *command) {
    const struct command_info *info = subject_trace_of(subject)->commands;
    for (; info != NULL && info->keyword != NULL; info++) {
        if (info == command_info_of(command))
            return true;
    }

    return false;
}

/* Returns the feature that a command needs, or FEATURE_COUNT. */
static enum feature feature_of(const struct command *command) {
    switch (command->kind) {
    case COMMAND_WIPE:
        return FEATURE_WIPE;
    case COMMAND_BACKUP:
    case COMMAND_RESTORE:
        return FEATURE_BACKUP;
    case COMMAND_CLOCK:
        return FEATURE_CLOCK;
    case COMMAND_TELL:
        return FEATURE_TELL;
    case COMMAND_HOLD:
        return FEATURE_HOLD;
    case COMMAND_SHUTDOWN:
        return FEATURE_SHUTDOWN;
    case COMMAND_DISK:
        return command_fills_volume(command) ? FEATURE_VOLUME : FEATURE_DISK;
    case COMMAND_PAUSE:
        return command->before_write ? FEATURE_BEFORE_WRITE : FEATURE_COUNT;
    default:
        return FEATURE_COUNT;
    }
}

bool subject_check_command(const struct subject *subject, const struct command *command,
                           struct statement_error *error) {
    if (feature_of(command) != FEATURE_COUNT)
        return statement_fail_if(error,
                                 subject_missing_feature_reason(subject, feature_of(command)));
    if (defines_command(subject, command))
        return true;

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        if (defines_command(*each, command))
            return reject(command->custom_info->unsupported_text, *each, error);
    }

    return true;
}

static bool defines_condition(const struct subject *subject, const struct condition *condition) {
    const struct condition_info *info = subject_scenario_of(subject)->conditions;
    for (; info != NULL && info->keyword != NULL; info++) {
        if (info == condition->custom_info)
            return true;
    }

    return property_is_defined_by(condition_property(condition), subject);
}

bool subject_check_condition(const struct subject *subject, const struct condition *condition,
                             struct statement_error *error) {
    if (defines_condition(subject, condition))
        return true;

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        if (defines_condition(*each, condition))
            return reject(condition_info_of(condition)->unsupported_message, *each, error);
    }

    return true;
}
