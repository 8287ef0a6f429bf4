/* tests/unit/logs_fed.h - a reader with a few rules, and logs that are fed to it. */
#ifndef UNIT_LOGS_FED_H
#define UNIT_LOGS_FED_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "logs/parsing.h"

#define LOG_RULES                                                                                  \
    "leader  became leader{ at term |}{term}\n"                                                    \
    "leads  I lead\n"                                                                              \
    "follows  owner {who}; I am {me}\n"                                                            \
    "missed  missed {who}\n"                                                                       \
    "hears  heard {who}\n"                                                                         \
    "note  id={me}\n"                                                                              \
    "start  begins\n"
#define MARCH_5_US (INT64_C(1709596800) * US_PER_S) /* 2024, at midnight */

static struct log_reader *reader;
static struct log_input *input;
static struct err_info info;

static inline int close_reader(void **state) {
    log_reader_close(reader);
    reader = NULL;
    return 0;
}

static inline enum err begin_with(const char *rules) {
    close_reader(NULL);
    reader = log_reader_open();
    return log_reader_rules(reader, "rules/mine.logs", rules, strlen(rules), &info);
}

/* A file that was last written to on 6 March 2024. */
static inline void begin_file(void) {
    assert_int_equal(begin_with(LOG_RULES), ERR_NONE);
    input = log_reader_input(reader, "a.log", NULL);
    input->written_us = MARCH_5_US + US_PER_DAY;
}

static inline void feed(const char *text) {
    assert_int_equal(log_input_feed(input, text, strlen(text), &info), ERR_NONE);
}

static inline const struct facts *end_file(void) {
    assert_int_equal(log_input_end(input, &info), ERR_NONE);
    return log_reader_facts(reader);
}

static inline const struct facts *read_text(const char *text) {
    begin_file();
    feed(text);
    return end_file();
}

/* "2024-03-05 07:08:09.250", until the next call. */
static inline const char *when(int64_t us) {
    static char bytes[40];
    struct text words = text_in(bytes, sizeof bytes);
    calendar_add_date(&words, us, true);
    text_add_char(&words, ' ');
    calendar_add_time(&words, us, 3);
    return bytes;
}

#endif
