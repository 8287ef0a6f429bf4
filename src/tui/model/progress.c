/* Reads and writes the progress file, which has one scenario name per line. */
#include "tui/model/progress.h"

#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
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
 * NULL.  Returns NULL or an error message. */
static const char *read_progress(struct text *others) {
    const char *error = xdg_file_read(&progress);
    for (const char *at = progress.bytes; at < progress.end;) {
        struct text name = text_local(NAME_BYTES);
        size_t length;
        const char *line = text_next_line(&at, progress.end, &length);
        text_append_n(&name, line, length);

        const struct builtin *scenario = builtin_find(name.data);
        if (scenario != NULL)
            done[scenario - builtins] = true;
        if (scenario != NULL || others == NULL)
            continue;

        text_append_n(others, line, length);
        text_append(others, "\n");
    }

    return error;
}

bool progress_read(const struct tui_options *options) {
    const char *path = options->progress_path;
    REQUIRE(builtin_count <= SCENARIOS_MAX);

    bool fits = true;
    if (path != NULL)
        fits = text_copy_exact(progress.path, sizeof progress.path, path);
    else if (options->key_script == NULL)
        fits = xdg_file_set_path(&progress, "XDG_STATE_HOME", "/.local/state", "done");
    read_progress(NULL);
    return fits;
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
    if (progress.path[0] == '\0' || xdg_file_read(&progress) != NULL)
        return;

    /* The name, and a line break on each side. */
    struct text line = text_local(NAME_BYTES + 2);
    /* A hand-edited file may not end with a newline. */
    if (progress.end > progress.bytes && progress.end[-1] != '\n')
        text_append(&line, "\n");
    text_appendf(&line, "%s\n", scenario->name);
    append_progress(&line);
}

void progress_reset(struct dashboard *d) {
    /* Two extra bytes for a missing final newline and the terminator. */
    char bytes[XDG_FILE_BYTES_MAX + 2];
    struct text kept = text_init(bytes, sizeof bytes);
    const char *error = read_progress(&kept);
    memset(done, 0, sizeof done);

    struct err_info info;
    const bool has_removed_lines = progress.bytes + kept.length < progress.end;
    if (has_removed_lines && output_replace(progress.path, &kept, &info) != ERR_NONE)
        status_message_error(d, "%s", info.text);
    else if (!has_removed_lines && error != NULL)
        status_message_error(d, "cannot write %s: %s", progress.path, error);
    else
        status_message_info(d, "your progress is reset: no lesson is done");
}
