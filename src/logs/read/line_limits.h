/* The size limits of the buffers that hold a log line. */
#pragma once

enum {
    LOG_LINE_BYTES = 65536, /* longer lines are truncated */
    LOG_PADDING_BYTES = 32, /* readable after a line's NUL, for loads of eight bytes at a time */
};
