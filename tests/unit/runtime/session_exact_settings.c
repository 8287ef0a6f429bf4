/* Tests that commands and patterns are stored, printed and traced exactly as the user gave them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/trace_file.h"

#include "systems/subject/trace/system_setup.h"
#include "unit/test.h"

static struct settings settings;

static void set(const char *name, const char *value) {
    struct statement_error error;
    enum setting setting = 0;
    while (!text_equal(setting_name(setting), name))
        setting++;
    assert_true(settings_set(&settings, setting, value, &error));
}

TEST(a_tab_in_a_command_or_a_repeated_pattern_stays_a_tab) {
    struct text options = text_local(200);
    settings_init(&settings);
    set("state", "cut -d '\t'");
    set("works", "a\tb");
    set("works", "c");
    settings_print_options(&settings, &options);
    assert_string_equal(options.data,
                        " --state $'cut -d \\'\\x09\\'' --works $'a\\x09b' --works c");
}

TEST(the_header_of_a_trace_fits_even_if_all_its_text_is_escaped) {
    static struct trace_header header;
    static struct diagnostics diagnostics;
    char *written;
    size_t bytes;
    settings_init(&settings);
    set("program", "true");
    set("state", "true");
    assert_true(run_header_build(&settings, NULL, NULL, &header, &diagnostics));
    memset(header.programs.command, '\t', PROGRAM_BYTES - 1);
    for (int i = 0; i < ADVICE_TOPIC_COUNT; i++)
        memset(system_setup(&header)->advice[i], '\t', ADAPTER_ADVICE_BYTES - 1);

    struct trace_file trace;
    FILE *out = open_memstream(&written, &bytes);
    trace_file_begin(&trace, &header, out);
    fclose(out);
    assert_true(bytes > TRACE_LINE_BYTES);
    assert_string_equal(written + bytes - 2, "}\n");
    free(written);
}
