/* The settings that a subject (a kind of system under test) adds.  Settings are parsed before the
 * subject is chosen, so those of all subjects are accepted. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/subject.h"

struct subject_settings {
    /* Terminated by a zeroed entry.  Subjects that are adjacent in subjects_all() may share a
     * table.  Entries are numbered from SETTING_CUSTOM, in that order. */
    const struct setting_info *entries;
    /* SETTING_BIT()s of the common settings and shared entries that the subject does not
     * support. */
    uint64_t excluded;
    /* The bits of SETTINGS_BUILT_IN_ONLY that the subject also supports. */
    uint64_t included;
    /* Describes the subject and how to select it.  Completes "--OPTION is only for ...". */
    const char *usage;

    /* Adjusts the values that settings_from_header() has copied from a trace header. */
    void (*adjust_from_header)(struct settings *settings);
    /* Appends to the text after "default" in a setting's help.  `is_replaced` is true if the
     * subcommand has its own default. */
    void (*append_default)(enum setting setting, bool is_replaced, struct text *out);
};

/* Returns subject->settings, or an empty struct if that is NULL. */
static inline const struct subject_settings *subject_settings_of(const struct subject *subject) {
    static const struct subject_settings empty;
    return subject->settings != NULL ? subject->settings : &empty;
}
