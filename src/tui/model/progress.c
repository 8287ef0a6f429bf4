/* Reads and writes the progress file, which has one scenario name per line. */
#include "tui/model/progress.h"

#include <limits.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/xdg_file.h"
#include "tui/tui_options.h"

enum { SCENARIOS_MAX = 96 };

static struct xdg_file progress;
static bool done[SCENARIOS_MAX]; /* by index in builtins */

/* Reads the file and marks its scenarios as done.  Appends all other lines to *others unless it is
 * NULL.  Returns the errors of xdg_file_read(). */
static enum err read_progress(struct text *others, struct err_info *info) {
    const enum err err = xdg_file_read(&progress, info);
    struct text_lines lines = text_lines_of(progress.bytes, progress.length);
    for (const char *begin = lines.at; text_lines_next(&lines); begin = lines.at) {
        struct text name = text_local(NAME_BYTES);
        const size_t indent = text_blanks_length(lines.line, lines.line + lines.length);
        text_append_n(&name, lines.line + indent, lines.length - indent);

        const struct builtin *scenario = builtin_find(name.data);
        if (scenario != NULL)
            done[scenario - builtins] = true;
        else if (others != NULL)
            text_append_n(others, begin, (size_t)(lines.at - begin));
    }

    return err;
}

void progress_read(const struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]) {
    const char *path = options->progress_path;
    REQUIRE(builtin_count <= SCENARIOS_MAX);

    bool fits = true;
    if (path != NULL)
        fits = text_copy_exact(progress.path, sizeof progress.path, path);
    else if (options->key_script == NULL)
        fits = xdg_file_set_path(&progress, "XDG_STATE_HOME", "/.local/state", "done");
    if (!fits)
        text_format(warning, STATUS_MESSAGE_BYTES,
                    "the progress file's path is longer than %d bytes", PATH_MAX - 1);

    (void)read_progress(NULL, &(struct err_info){});
    struct text_lines lines = text_lines_of(progress.bytes, progress.length);
    while (warning[0] == '\0' && text_lines_next(&lines)) {
        const size_t valid = text_utf8_length(lines.line, lines.length);
        if (valid < lines.length)
            text_format(warning, STATUS_MESSAGE_BYTES, "%s:%u: " NOT_UTF8, progress.path,
                        lines.number, (unsigned char)lines.line[valid]);
    }
}

bool progress_is_finished(const struct builtin *scenario) {
    return done[scenario - builtins];
}

int progress_next_lesson(void) {
    for (int i = 0; i < lesson_count(); i++) {
        if (!progress_is_finished(&builtins[i]))
            return i;
    }
    return -1;
}

const char *progress_lesson_to_begin(void) {
    const int lesson = progress_next_lesson();
    return builtins[lesson < 0 ? 0 : lesson].name;
}

/* Creates missing directories with mode 0700, as XDG requires.  A lesson is not interrupted for a
 * file that cannot be written, so errors are ignored. */
static void append_progress(const struct text *text) {
    struct output_file file;
    struct err_info ignored;
    output_make_parents(progress.path, 0700);
    if (output_file_open(&file, progress.path, OUTPUT_APPEND, &ignored) != ERR_NONE)
        return;

    print_lines(file.stream, text->data);
    (void)output_file_close(&file, &ignored);
}

void progress_mark_finished(const struct builtin *scenario) {
    /* Append, because another dashboard may also be writing the file. */
    if (progress_is_finished(scenario))
        return;

    done[scenario - builtins] = true;
    if (progress.path[0] == '\0' || xdg_file_read(&progress, &(struct err_info){}) != ERR_NONE)
        return;

    /* The name, and a line break on each side. */
    struct text line = text_local(NAME_BYTES + 2);
    /* A hand-edited file may not end with a newline. */
    if (progress.length > 0 && progress.bytes[progress.length - 1] != '\n')
        text_append(&line, "\n");
    text_appendf(&line, "%s\n", scenario->name);
    append_progress(&line);
}

void progress_reset(struct dashboard *d) {
    char bytes[XDG_FILE_BYTES_MAX + 1];
    struct text kept = text_init(bytes, sizeof bytes);
    struct err_info info;
    enum err err = read_progress(&kept, &info);
    memset(done, 0, sizeof done);

    if (kept.length < progress.length)
        err = output_replace(progress.path, &kept, &info);
    if (err != ERR_NONE)
        status_message_error(d, "%s", info.text);
    else
        status_message_info(d, "your progress is reset: no lesson is done");
}
