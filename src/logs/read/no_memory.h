/* The out-of-memory error of the log reader. */
#pragma once

#include "core/base/error.h"

/* Writes "out of memory" into *info, and returns ERR_NO_MEMORY. */
static inline enum err logs_no_memory(struct err_info *info) {
    return err_describe(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
}
