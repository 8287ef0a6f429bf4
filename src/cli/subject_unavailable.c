/* Guesses which commands and traces belong to subjects that this build omits. */
#include "cli/subject_unavailable.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "runtime/io/builtin.h"
#include "runtime/io/text_file.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/memory.h"

enum { SOURCE_BYTES_MAX = 256 << 10 }; /* the rest of a file is not searched */

enum file_class { FILES_NONE, FILES_PLAIN, FILES_ADAPTER };

/* Returns true if the file's header marks it as an adapter (assets/manual/embedded.md). */
static bool is_adapter(const char *path) {
    char *text = xmalloc(SOURCE_BYTES_MAX + 1);
    size_t length;
    (void)text_file_read_regular(path, text, SOURCE_BYTES_MAX + 1, &length, &(struct err_info){});

    bool found = false;
    for (struct text_lines lines = text_lines_of(text, length); !found && text_lines_next(&lines);)
        found = lines.line[0] == '#' && text_lines_comment_value(&lines, "system") != NULL;

    free(text);
    return found;
}

static enum file_class classify_files(const char *command) {
    enum file_class found = FILES_NONE;
    for (const char *at = command; *at != '\0';) {
        struct text word = text_local_exact(PATH_MAX);
        struct stat status;
        at = text_read_shell_word(at, &word, &(bool){ true });

        if (word.truncated || stat(word.data, &status) != 0 || !S_ISREG(status.st_mode))
            continue;
        if (is_adapter(word.data))
            return FILES_ADAPTER;
        found = FILES_PLAIN;
    }

    return found;
}

/* A node program is a file, or an interpreter with a file.  A bare name may be in another subject's
 * catalog. */
static bool matches(const struct settings *settings) {
    const char *command = settings->programs.command;
    if (!settings_have_command(settings) || example_program_find(command) != NULL)
        return false;

    const enum file_class file_class = classify_files(command);
    if (file_class != FILES_NONE)
        return file_class == FILES_ADAPTER;

    struct text program = text_local(PATH_MAX);
    (void)text_read_shell_word(command, &program, &(bool){ true });
    return strchr(program.data, '/') == NULL;
}

static void reject_command(struct run_draft *draft) {
    const char *command = draft->settings.programs.command;
    const char *reason =
        classify_files(command) == FILES_ADAPTER
            ? "needs the full build: run `make`"
            : "may need the full build: run `make`, or specify a node program's path";
    diagnostics_add(draft->diagnostics, EXIT_USAGE, 0, 0,
                    text_temp("`%s` %s", text_excerpt(command, 100), reason));
}

static bool matches_header(const struct trace_header *header) {
    return header->has_unknown_fields;
}

static const char *reject_header(const struct trace_header *header) {
    (void)header;
    return "this trace needs the full build: run `make`";
}

static const struct subject_session session = { .matches = matches,
                                                .apply_defaults = reject_command };
static const struct subject_trace trace = { .matches_header = matches_header,
                                            .check_header = reject_header };

const struct subject subject_unavailable = { .name = "left out",
                                             .session = &session,
                                             .trace = &trace };
