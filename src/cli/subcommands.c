/* The table of subcommands: finding one, listing its options, and running it. */
#include "cli/subcommands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/help.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/session/programs.h"
#include "runtime/threads/waiting.h"

struct command_set command_set;

static const struct option_row set_row = {
    "set", "NAME=VALUE", "set advanced timers and bounds (ringleader list settings)",
    .type = TAKES_SETTINGS
};
static const struct option_row help_row = { "help", "", "show this help", .letter = 'h' };
static const struct option_row version_row = { "version", "", "show the version", .letter = 'V' };

const struct subcommand *subcommand_find(const char *name) {
    const struct subcommand *const *command = command_set.list;
    while (*command != NULL && !text_equal((*command)->name, name))
        command++;
    return *command;
}

struct line_text subcommand_invocation(const struct subcommand *self) {
    struct line_text typed;
    text_format(typed.data, sizeof typed.data, "ringleader%s%s", self == &cmd_dashboard ? "" : " ",
                self->name);
    return typed;
}

const struct option_row *option_of_setting(enum setting setting) {
    static struct option_row options[SETTINGS_MAX];
    if (options[setting].name == NULL) {
        const struct setting_info *row = setting_info_of(setting);
        options[setting] = (struct option_row){ row->name,
                                                row->argument,
                                                row->help,
                                                TAKES_SETTING,
                                                row->option_letter,
                                                .is_setting = !row->is_option,
                                                .listing = row->listing,
                                                .min = setting };
        options[setting].is_repeatable = setting_is_repeatable(setting);
    }

    return &options[setting];
}

/* Appends `table`, which may be NULL, to the first `count` rows.  Returns the new count. */
static int add_rows(const struct option_row *table, const struct option_row *rows[OPTIONS_MAX],
                    int count) {
    for (const struct option_row *row = table; row != NULL && row->name != NULL; row++) {
        REQUIRE(count + 3 < OPTIONS_MAX);
        rows[count++] = row;
    }

    return count;
}

int subcommand_get_options(const struct subcommand *self,
                           const struct option_row *rows[OPTIONS_MAX]) {
    int count = add_rows(self->options[0], rows, 0);
    for (enum setting i = 0; i < settings_count(); i++) {
        if ((self->settings >> i & 1) != 0)
            rows[count++] = option_of_setting(i);
    }

    for (size_t i = 1; i < COUNT_OF(self->options); i++)
        count = add_rows(self->options[i], rows, count);

    bool has_settings = false;
    for (int i = 0; i < count; i++)
        has_settings |= rows[i]->is_setting;
    if (has_settings)
        rows[count++] = &set_row;

    rows[count++] = &help_row;
    rows[count++] = &version_row;
    return count;
}

const struct option_row *subcommand_find_row(const struct subcommand *self, const char *name) {
    const struct option_row *rows[OPTIONS_MAX];
    for (int i = 0, count = subcommand_get_options(self, rows); i < count; i++) {
        if (text_equal(rows[i]->name, name))
            return rows[i];
    }

    return NULL;
}

const struct option_row *subcommand_find_option(const struct subcommand *self, const char *word) {
    const struct option_row *rows[OPTIONS_MAX];
    for (int i = 0, count = subcommand_get_options(self, rows); i < count; i++) {
        if (!rows[i]->is_setting && text_starts_with(word, "--") &&
            text_equal(word + 2, rows[i]->name))
            return rows[i];
        if (rows[i]->letter != '\0' && text_equal(word, (char[]){ '-', rows[i]->letter, '\0' }))
            return rows[i];
    }

    return NULL;
}

/* Prints a hint when a program is slow to answer its first message: the usual cause is buffered
 * output. */
static void advise_to_flush(void) {
    print(stderr, "ringleader: still waiting for the program to reply to \"init\"; does it flush "
                  "stdout after each line?\n"
                  "(Python: print(..., flush=True); C: setvbuf(stdout, NULL, _IOLBF, 0))\n");
}

static struct waiting_style progress_style(void) {
    const char *terminal = getenv("TERM"), *after = getenv("RINGLEADER_NOTICE_AFTER");
    struct waiting_style style = {
        .is_terminal = isatty(STDERR_FILENO) && terminal != NULL && !text_equal(terminal, "dumb"),
    };

    int64_t us;
    if (after != NULL && text_parse_duration(after, strlen(after), &us))
        style.delay_us = us > 0 ? us : TIME_NEVER;
    return style;
}

int subcommand_run(const struct options *options) {
    const struct subcommand *command = subcommand_find(options->command);
    int code = EXIT_PASS;

    /* Show the hint only on a terminal, and never over the dashboard. */
    if (isatty(STDERR_FILENO) && command != &cmd_dashboard && command != &cmd_course)
        programs_launcher.on_slow_init = advise_to_flush;

    waiting_enable(progress_style());
    if (options_has(options, "help"))
        code = help_show(command);
    else if (options_has(options, "version"))
        print(stdout, "%s\n", program_version);
    else
        code = command->main(options);

    waiting_disable();
    return output_end(code);
}

struct line_text subcommand_suggest(const struct subcommand *self, const char *word) {
    const char *choices[100], *help;
    int count = 0;
    while (count < 100 && self->operand_choice(count, &choices[count], &help))
        count++;
    return did_you_mean(word, choices, count);
}
