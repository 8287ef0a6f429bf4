/* The settings that a subject adds.  They are read before a subject is chosen, so those of all
 * subjects are offered. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/subject.h"

struct subject_settings {
    /* The table ends with a row of zeroes, and neighbours in the list of subjects may share one.
     * Rows are numbered from SETTING_CUSTOM on, in the order of that list. */
    const struct setting_info *rows;
    /* SETTING_BIT()s of the common settings and shared rows that it does not take. */
    uint64_t excluded;
    /* Those of SETTINGS_BUILT_IN_ONLY that it takes, too. */
    uint64_t included;
    /* What it is and how to ask for it.  This completes "--OPTION is only for ...". */
    const char *usage;

    /* Corrects what settings_from_header() has copied from a header, where the two differ. */
    void (*adjust_from_header)(struct settings *settings);
    /* Continues the words that follow "default" in the help of any setting.  With `is_replaced`,
     * the command has a default of its own. */
    void (*add_default)(enum setting setting, bool is_replaced, struct text *out);
};

/* Returns this part of a subject, or an empty one. */
static inline const struct subject_settings *subject_settings_of(const struct subject *subject) {
    static const struct subject_settings empty;
    return subject->settings != NULL ? subject->settings : &empty;
}
