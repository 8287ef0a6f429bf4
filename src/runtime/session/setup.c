/* Reads and parses scenarios, and rejects what an untrusted scenario file may not choose. */
#include "runtime/session/setup.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/lines.h"
#include "runtime/io/print.h"
#include "runtime/io/file_type.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/waiting.h"

enum { SCENARIO_BYTES_MAX = 1 << 20 };
/* One byte more than a scenario may have, so that parse() notices a longer one. */
enum { LOADED_BYTES = SCENARIO_BYTES_MAX + 1 };

/* Returns true if the settings run only the built-in election or an example program.  A scenario
 * file is untrusted, and may not choose a command, an argument or another subject. */
static bool runs_only_builtins(const struct settings *settings) {
    const struct builtin *program = example_program_find(settings->programs.command);

    /* These settings include shell commands. */
    if ((settings->specified_mask & settings_command_line_only()) != 0)
        return false;
    if (!settings_have_command(settings))
        return true;
    return program != NULL && text_equal(program->name, settings->programs.command);
}

/* Adds an error if the scenario selects a program that an untrusted file may not choose. */
static void check_only_builtins(const struct scenario *scenario, struct diagnostics *diagnostics) {
    if (!runs_only_builtins(&scenario->settings))
        diagnostics_add(diagnostics, EXIT_USAGE, scenario->settings.line[SETTING_PROGRAM],
                        scenario->program_column, SCENARIO_ONLY_EXAMPLES);
}

/* Returns a description of the text if it is a trace or JSON results, otherwise NULL. */
static const char *detect_non_scenario(const char *bytes, size_t length) {
    struct text start = text_local(32);
    text_append_n(&start, bytes, length);

    if (text_starts_with(start.data, TRACE_BEGIN))
        return "a trace";
    return text_starts_with(start.data, RESULTS_BEGIN) ? "a results file" : NULL;
}

static bool is_empty(const struct scenario *scenario) {
    return scenario->count == 0 && scenario->settings.specified_mask == 0 &&
           scenario->needs_line == 0;
}

/* Parses and checks the text of the scenario that diagnostics->source names.  Returns it in memory
 * from malloc, or NULL after adding the errors. */
static struct scenario *parse(const char *bytes, size_t length, struct diagnostics *diagnostics) {
    const char *other = detect_non_scenario(bytes, length);
    if (other != NULL) {
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0,
                        text_temp("%s is %s, not a scenario; read it with `ringleader explain`",
                                  text_excerpt(diagnostics->source, 300), other));
        return NULL;
    }

    if (length > SCENARIO_BYTES_MAX) {
        diagnostics_add(diagnostics, EXIT_USAGE, 0, 0,
                        text_temp("%s is larger than %d bytes",
                                  text_excerpt(diagnostics->source, 300), SCENARIO_BYTES_MAX));
        return NULL;
    }

    struct scenario *scenario = xmalloc(sizeof *scenario);

    struct text name = text_local(NAME_BYTES);
    const char *slash = strrchr(diagnostics->source, '/');
    const char *base = slash != NULL ? slash + 1 : diagnostics->source, *end = strrchr(base, '.');
    if (end == NULL || !text_equal(end, ".ring"))
        end = base + strlen(base);
    if (!text_equal(diagnostics->source, INLINE_SCENARIO_SOURCE))
        text_append_n(&name, base, (size_t)(end - base));

    struct statement_error errors[DIAGNOSTICS_SHOWN_MAX];
    diagnostics_add_errors(
        diagnostics, errors,
        scenario_parse(bytes, length, name.data, scenario, errors, DIAGNOSTICS_SHOWN_MAX));
    scenario->text_hash = hash_bytes(bytes, length);
    if (diagnostics->exit_code == EXIT_PASS)
        check_only_builtins(scenario, diagnostics);
    if (diagnostics->exit_code == EXIT_PASS && is_empty(scenario))
        diagnostics_add(
            diagnostics, EXIT_USAGE, 0, 0,
            text_temp("%s: the scenario is empty; it needs a line such as `expect leader`",
                      text_excerpt(diagnostics->source, 300)));
    if (diagnostics->exit_code == EXIT_PASS)
        return scenario;

    free(scenario);
    return NULL;
}

size_t setup_split_one_liner(char *bytes, size_t length) {
    if (length == 0 || length > SCENARIO_BYTES_MAX || memchr(bytes, '\n', length - 1) != NULL)
        return length;

    size_t new_length = 0;
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] == '\\' && i + 1 < length && bytes[i + 1] == ';')
            i++;
        else if (bytes[i] == ';')
            bytes[i] = '\n';
        bytes[new_length++] = bytes[i];
    }

    return new_length;
}

bool setup_is_readable_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

int setup_read_file(const char *path, char *out, size_t bytes, size_t *length) {
    struct wait_handle waiting = lines_begin_waiting(path);
    FILE *file = text_equal(path, "-") ? stdin : fopen(path, "re");
    *length = file != NULL ? fread(out, 1, bytes, file) : 0;
    const int error = file == NULL || ferror(file) ? errno : 0;
    waiting_end(&waiting);
    if (file != NULL && file != stdin)
        fclose(file);

    errno = error; /* NOLINT(clang-analyzer-unix.Stream): only stdin stays open */
    if (error == 0)
        return EXIT_PASS;
    return error == ENOENT || error == EISDIR || error == ENOTDIR ? EXIT_USAGE : EXIT_ENVIRONMENT;
}

static void add_read_error(const char *path, int code, struct diagnostics *diagnostics) {
    const char *reason = strerror(errno);

    const char *names[100];
    int count = 0;
    for (; count < builtin_count && count < 100; count++)
        names[count] = builtins[count].name;
    diagnostics_add(diagnostics, code, 0, 0,
                    text_temp("cannot read %s: %s%s", text_excerpt(path, 300), reason,
                              did_you_mean(path, names, count).data));
}

struct scenario *setup_load(const char *path, struct diagnostics *diagnostics) {
    if (builtin_find(path) != NULL && !setup_is_readable_file(path))
        return setup_load_builtin(path, diagnostics);

    diagnostics_init(diagnostics, path);
    const struct builtin *listed = catalog_find_scenario(path);
    if (listed != NULL && !setup_is_readable_file(path))
        return parse(listed->contents, listed->length, diagnostics);

    char *loaded = xmalloc(LOADED_BYTES);

    struct scenario *scenario = NULL;
    size_t length;
    const int code = setup_read_file(path, loaded, LOADED_BYTES, &length);
    if (text_equal(path, "-"))
        length = setup_split_one_liner(loaded, length);
    if (code == EXIT_PASS)
        scenario = parse(loaded, length, diagnostics);
    else
        add_read_error(path, code, diagnostics);

    free(loaded);
    return scenario;
}

struct scenario *setup_load_builtin(const char *name, struct diagnostics *diagnostics) {
    const struct builtin *builtin = builtin_find(name);
    diagnostics_init(diagnostics, name);

    struct scenario *scenario = parse(builtin->contents, builtin->length, diagnostics);
    if (scenario != NULL)
        scenario->is_built_in = true;
    return scenario;
}

struct scenario *setup_load_inline(const char *lines, struct diagnostics *diagnostics) {
    diagnostics_init(diagnostics, INLINE_SCENARIO_SOURCE);
    char *loaded = xmalloc(LOADED_BYTES);

    const size_t length = strnlen(lines, LOADED_BYTES);
    memcpy(loaded, lines, length);

    struct scenario *scenario = parse(loaded, setup_split_one_liner(loaded, length), diagnostics);
    free(loaded);
    return scenario;
}
