/* Guesses which commands and traces belong to subjects that this build omits. */
#include "cli/subject_unavailable.h"

#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "runtime/io/builtin.h"
#include "runtime/io/lines.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"

enum { SOURCE_LINE_BYTES = 65536 }; /* a longer line ends the search */

enum file_class { FILES_NONE, FILES_PLAIN, FILES_ADAPTER };

/* Returns true if the file's header marks it as an adapter (assets/manual/embedded.md). */
static bool is_adapter(const char *path) {
    static const char mark[] = "# system:";
    struct lines file;
    struct err_info ignored;
    enum err err = lines_open(&file, path, SOURCE_LINE_BYTES, &ignored);
    bool found = false;
    for (size_t bytes = 1; err == ERR_NONE && bytes > 0 && !found;) {
        const char *line;
        err = lines_next(&file, &line, &bytes, &ignored);
        found = err == ERR_NONE && bytes >= strlen(mark) && memcmp(line, mark, strlen(mark)) == 0;
    }

    lines_close(&file);
    return found;
}

static enum file_class classify_files(const char *command) {
    enum file_class found = FILES_NONE;
    for (const char *at = command; *at != '\0'; at += strspn(at, " ")) {
        const size_t length = strcspn(at, " ");
        struct text word = text_local_exact(PATH_MAX);
        struct stat status;
        text_append_n(&word, at, length);
        at += length;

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

    return command[strcspn(command, " /")] != '/';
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
