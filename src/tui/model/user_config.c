/* Reads the user's configuration file. */
#include "tui/model/user_config.h"

#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "tui/model/limits.h"
#include "tui/model/pace.h"
#include "tui/model/xdg_file.h"
#include "tui/themes.h"
#include "tui/tui_options.h"

/* Reads a speed such as "0.5" or "2x" as permille of real time, or "auto" as 0.  Anything else
 * makes the reader fail. */
static void read_speed(struct reader *in, uint32_t *permille) {
    const struct reader before = *in;
    const char *word = "";
    uint32_t ppm = 0;
    *permille = 0;
    if (reader_word(in, "auto"))
        return;

    size_t length = reader_any_word(in, &word);
    if (length > 0 && word[length - 1] == 'x')
        length--;

    /* Parsed as a percentage, a factor of 1 is 10,000 ppm. */
    if (memchr(word, '%', length) == NULL && text_parse_percent(word, length, &ppm))
        *permille = ppm / 10;
    if (*permille >= SPEED_MIN_PERMILLE && *permille <= SPEED_MAX_PERMILLE)
        return;

    /* Go back, so that the error points at the start of the word. */
    *in = before;
    if (!reader_reject_decimal_comma(in))
        reader_fail_with(in, "expected a speed from 0.01 to 10, or auto");
}

bool config_parse_line(const char *line, size_t length, struct user_config *out,
                       struct statement_error *error) {
    struct user_config config = *out;
    struct reader in;
    /* The file never names nodes, so any node count will do. */
    reader_init(&in, line, length, NODES_MAX);
    if (reader_word(&in, "theme")) {
        const int theme = reader_choice(&in, theme_names, THEME_COUNT);
        if (theme < 0)
            reader_fail(&in);
        else
            config.theme = (enum theme)theme;
    } else if (reader_word(&in, "speed")) {
        read_speed(&in, &config.speed_permille);
    } else if (reader_has_word(&in)) {
        reader_fail(&in);
    }

    if (in.failed || !reader_end(&in)) {
        *error = in.error;
        return false;
    }

    *out = config;
    return true;
}

void config_read(struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]) {
    struct xdg_file file;
    struct text message = text_init(warning, STATUS_MESSAGE_BYTES);
    struct user_config config = { .theme = THEME_NEUTRAL };
    if (!xdg_file_set_path(&file, "XDG_CONFIG_HOME", "/.config", "config"))
        text_appendf(&message, "the configuration's path is longer than %d bytes", PATH_MAX - 1);
    struct err_info info;
    if (xdg_file_read(&file, &info) != ERR_NONE)
        text_append(&message, info.text);

    for (struct text_lines lines = text_lines_of(file.bytes, file.length);
         text_lines_next(&lines);) {
        struct statement_error error;
        if (!config_parse_line(lines.line, lines.length, &config, &error) && message.length == 0)
            text_appendf(&message, "%s:%u:%u: %s", file.path, lines.number, error.column,
                         error.message);
    }

    /* The default theme does not count as a choice.  A speed of 0 is automatic. */
    if (!options->has_theme && config.theme != THEME_NEUTRAL) { /* otherwise the display chooses */
        options->has_theme = true;
        options->theme = config.theme;
    }

    if (!options->has_speed) {
        options->has_speed = true;
        options->speed_permille = config.speed_permille;
    }
}
