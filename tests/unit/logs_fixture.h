/* A log reader with a few rules, and helpers that feed a log to it. */
#pragma once

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/log_reader.h"
#include "logs/read/reader_state.h"

#include "unit/test.h"

#define FEW_RULES                                                                                  \
    "= writer in node.name logging_pod\n"                                                          \
    "leader  became leader{ at term |}{term}\n"                                                    \
    "leads  I lead\n"                                                                              \
    "follows  owner {who}; I am {me}\n"                                                            \
    "leads  I hold term {term}\n"                                                                  \
    "candidate  I run in term {term}\n"                                                            \
    "note  id={me}\n"                                                                              \
    "start  begins\n"                                                                              \
    "cause slow\n    message it waited {long}\n    line  took {long}\n    advice  Look.\n"
#define MARCH_5_US (INT64_C(1709596800) * US_PER_S) /* 2024, at midnight */

static struct log_reader *reader;
static struct log_input *input;
static struct err_info info;

AFTER_EACH_TEST {
    log_reader_close(reader);
    reader = NULL;
}

static inline enum err load_rules(const char *rules) {
    log_reader_close(reader);
    reader = log_reader_open();
    return log_reader_add_rules(reader, "rules/mine.logs", rules, strlen(rules), &info);
}

/* Starts a log whose file was last modified on 6 March 2024. */
static inline void begin_log(void) {
    assert_int_equal(load_rules(FEW_RULES), ERR_NONE);
    input = log_input_open(reader, "a.log");
    input->modified_us = MARCH_5_US + US_PER_DAY;
}

static inline void feed(const char *text) {
    assert_int_equal(log_input_feed(input, text, strlen(text), &info), ERR_NONE);
}

static inline const struct facts *end_log(void) {
    log_input_end(input);
    return log_reader_finish(reader);
}

static inline const struct facts *read_log(const char *text) {
    begin_log();
    feed(text);
    return end_log();
}

/* The results of these functions are valid until the next call. */
static inline const char *totals(const struct facts *facts) {
    static char bytes[100];
    return text_format(bytes, sizeof bytes, "%d logs, %d lines, %d damaged, %d without a timestamp",
                       (int)facts->log_count, (int)facts->lines, (int)facts->damaged_lines,
                       (int)facts->lines_without_time);
}

static inline const char *date_of(int64_t us) {
    static char bytes[40];
    struct text out = text_init(bytes, sizeof bytes);
    calendar_append_date(&out, us, DATE_WITH_YEAR);
    text_append_char(&out, ' ');
    calendar_append_time(&out, us, 3);
    return bytes;
}
