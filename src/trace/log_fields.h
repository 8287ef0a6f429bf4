/* The JSON fields of a trace that is made from log files. */
#pragma once

#include "trace/fields.h"

extern const struct json_field log_fields[];        /* of an EVENT_LOG */
extern const struct json_field log_header_fields[]; /* of the header */
