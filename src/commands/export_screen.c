/* Exports one screen of the dashboard, without a terminal. */
#include "commands/export_screen.h"

#include <stdio.h>

#include "base/macros.h"
#include "base/text.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "run/setup.h"
#include "tui/reference.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

const struct option_row export_screen_options[] = {
    AT_OPTION,
    { "view", "PAGE", NULL, TAKES_WORD, .word = reference_view_name },
    { 0 },
};

static const char *const format_names[] = {
    [PICTURE_TEXT] = "text",
    [PICTURE_ANSI] = "ansi",
    [PICTURE_SVG] = "svg",
};

/* Sets *out to the format that --format names, or to text without that option.  Returns false if
 * it names one that is no screen. */
static bool find_format(const struct options *options, enum picture_format *out) {
    const char *name = options_has(options, "format") ? options_text(options, "format") : "text";
    for (size_t i = 0; i < COUNT_OF(format_names); i++) {
        *out = (enum picture_format)i;
        if (text_equal(name, format_names[i]))
            return true;
    }

    return false;
}

/* Returns the name of the first option of a table that was given, or NULL. */
static const char *first_given(const struct options *options, const struct option_row *row) {
    while (row->name != NULL && !options_has(options, row->name))
        row++;
    return row->name;
}

/* Returns the name of a given option that only screens have, or NULL. */
static const char *screen_option(const struct options *options) {
    const char *name = first_given(options, export_screen_options);
    return name != NULL ? name : first_given(options, screen_options);
}

bool export_screen_is_asked(const struct options *options) {
    enum picture_format format;
    return screen_option(options) != NULL ||
           (options_has(options, "format") && find_format(options, &format));
}

int export_screen(const struct options *options) {
    enum picture_format format;
    if (!find_format(options, &format))
        return setup_refuse("export: --%s is for the formats text, ansi and svg; %s takes --from "
                            "and --to",
                            screen_option(options), options_text(options, "format"));
    if (options_has(options, "from") || options_has(options, "to"))
        return setup_refuse("export: a screen shows one moment, so use --at instead of --from and "
                            "--to");

    const struct tui_options asked = options_tui(options);
    return tui_snapshot(&asked, format, stdout, stderr);
}
