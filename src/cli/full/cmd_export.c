/* `export`: one screen of the dashboard for a recorded run, or the story of that run. */
#include <stdio.h>

#include "cli/full/export_story.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "cli/trace_input.h"
#include "core/base/time.h"
#include "runtime/session/setup.h"
#include "tui/reference.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

/* In the order of the words of --format. */
enum export_format { EXPORT_TEXT, EXPORT_ANSI, EXPORT_SVG, EXPORT_STORY, EXPORT_STORY_JSON };

static const struct option_row export_options[] = {
    FORMAT_OPTION("text", "ansi", "svg", "story", "story-json"),
    { "from", "DUR", "the cluster time at which the story begins", .type = TAKES_DURATION },
    { "to", "DUR", "the cluster time at which the story ends", .type = TAKES_DURATION },
    { 0 },
};

static const struct option_row moment_options[] = {
    AT_OPTION,
    { "view", "PAGE", NULL, TAKES_WORD, .word = reference_view_name },
    { 0 },
};

/* Returns the name of the first option of a table that was given, or NULL. */
static const char *first_given(const struct options *options, const struct option_row *row) {
    while (row->name != NULL && !options_has(options, row->name))
        row++;
    return row->name;
}

static int print_screen(const struct options *options, enum export_format format) {
    static const enum picture_format pictures[] = {
        [EXPORT_TEXT] = PICTURE_TEXT,
        [EXPORT_ANSI] = PICTURE_ANSI,
        [EXPORT_SVG] = PICTURE_SVG,
    };
    if (options_has(options, "from") || options_has(options, "to"))
        return setup_refuse("export: --from and --to are for a story; a screen takes --at");

    const struct tui_options asked = options_tui(options);
    return tui_snapshot(&asked, pictures[format], stdout, stderr);
}

static int print_story(const struct options *options, enum export_format format) {
    const char *misplaced = first_given(options, moment_options);
    if (misplaced == NULL)
        misplaced = first_given(options, screen_options);
    if (misplaced != NULL)
        return setup_refuse("export: --%s is for a screen; a story takes --from and --to",
                            misplaced);

    const int64_t from_us = options_us(options, "from", 0);
    const int64_t to_us = options_us(options, "to", TIME_NEVER);
    if (from_us > to_us)
        return setup_refuse("export: --from %s is later than --to %s",
                            options_text(options, "from"), options_text(options, "to"));

    struct trace_input input;
    trace_input_open(&input, options);
    if (!trace_input_failed(&input))
        export_story(&input, from_us, to_us, format == EXPORT_STORY_JSON);
    return trace_input_close(&input);
}

static int export_main(const struct options *options) {
    const enum export_format format =
        (enum export_format)options_word_index(options, "format", EXPORT_TEXT);
    const bool is_story = format == EXPORT_STORY || format == EXPORT_STORY_JSON;
    return is_story ? print_story(options, format) : print_screen(options, format);
}

const struct subcommand cmd_export = {
    .name = "export",
    .operands = "TRACE",
    .summary = "turn a trace into one screen of the dashboard, or into its story",
    .options = { export_options, moment_options, screen_options },
    .main = export_main,
};
