/* Private data of a view for real systems and services. */
#pragma once

#include "core/describe/view.h"
#include "core/trace/subject.h"
#include "systems/subject/describe/log_lines.h"
#include "systems/subject/describe/work_log.h"

struct system_view {
    struct work_log work;
    struct log_lines logs;
};
PRIVATE_DATA_FITS(struct system_view, struct view);
#define system_view(view) PRIVATE_DATA(struct system_view, view)
