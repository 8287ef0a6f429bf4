/* Reads and parses scenarios, and rejects what an untrusted scenario file may not choose. */
#include "runtime/session/setup.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"
#include "core/scenario/one_liner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/io/file_type.h"
#include "runtime/io/text_file.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"

enum { SCENARIO_BYTES_MAX = 1 << 20 };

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
    struct text_lines lines = text_lines_of(bytes, length);
    struct text start = text_local(32);
    if (text_lines_next(&lines))
        text_append_n(&start, lines.line, lines.length);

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

/* Like parse(), for a text that may be a one-liner. */
static struct scenario *parse_typed(const char *bytes, size_t length,
                                    struct diagnostics *diagnostics) {
    const size_t capacity = one_liner_split_bytes(length);
    struct text lines = text_init(xmalloc(capacity), capacity);
    one_liner_split(bytes, length, &lines);

    struct scenario *scenario = parse(lines.data, lines.length, diagnostics);
    free(lines.data);
    return scenario;
}

bool setup_is_readable_file(const char *path) {
    struct stat status;
    return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, R_OK) == 0;
}

static void add_read_error(const char *path, enum err err, const struct err_info *info,
                           struct diagnostics *diagnostics) {
    const char *names[100];
    int count = 0;
    for (; count < builtin_count && count < 100; count++)
        names[count] = builtins[count].name;
    diagnostics_add(diagnostics, err_exit_code(err), 0, 0,
                    text_temp("%s%s", info->text, did_you_mean(path, names, count).data));
}

struct scenario *setup_load(const char *path, struct diagnostics *diagnostics) {
    if (builtin_find(path) != NULL && !setup_is_readable_file(path))
        return setup_load_builtin(path, diagnostics);

    diagnostics_init(diagnostics, path);
    const struct builtin *listed = catalog_find_scenario(path);
    if (listed != NULL && !setup_is_readable_file(path))
        return parse(listed->contents, listed->length, diagnostics);

    char *loaded = xmalloc(SCENARIO_BYTES_MAX + 1);
    struct scenario *scenario = NULL;
    struct err_info info;
    size_t length;
    const enum err err = text_file_read(path, loaded, SCENARIO_BYTES_MAX + 1, &length, &info);

    /* A trace is named as such, however large it is. */
    if (err != ERR_NONE && detect_non_scenario(loaded, length) == NULL)
        add_read_error(path, err, &info, diagnostics);
    else if (text_equal(path, "-"))
        scenario = parse_typed(loaded, length, diagnostics);
    else
        scenario = parse(loaded, length, diagnostics);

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
    return parse_typed(lines, strlen(lines), diagnostics);
}
