/* The `new` command: creates a node program template, a copy of a scenario, or a subclass of a real
 * system. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "systems/subject/session/systems.h"
#include "systems/adapters.h"

/* Prints the node program template, replacing every NAME with `quoted_path`. */
static void print_template(FILE *out, const char *quoted_path) {
    /* The example program "new" always exists. */
    const char *at = example_program_find("new")->contents;
    for (const char *next; (next = strstr(at, "NAME")) != NULL; at = next + strlen("NAME")) {
        print_lines_until(out, at, next);
        print(out, "%s", quoted_path);
    }

    print_lines(out, at);
}

static enum err find_scenario(const char *path, const char *name, const char **out,
                              struct err_info *info) {
    const struct builtin *scenario =
        builtin_find(name) != NULL ? builtin_find(name) : catalog_find_scenario(name);
    if (scenario == NULL)
        return err_describe(info, ERR_USAGE,
                            "new: `%s`: there is no built-in scenario of this name to copy "
                            "(ringleader list scenarios)",
                            text_excerpt(path, 100));

    *out = scenario->contents;
    return ERR_NONE;
}

/* Sets *out to the source of a subclass of `system`, to be saved as NAME.py. */
static enum err find_subclass(const struct builtin *system, const char *name, const char **out,
                              struct err_info *info) {
    /* Python searches the script's directory first, and client libraries are named after their
     * systems. */
    if (text_equal(name, "ringleader") || system_find(name) != NULL || store_find(name) != NULL)
        return err_describe(info, ERR_USAGE,
                            "new: %s.py would hide a Python package of that name; call it my_%s.py",
                            name, name);

    return systems_generate_subclass(system, out, info);
}

/* Creates the file named by the operand, which must not exist.  If a system or lock store follows
 * `--`, the file is a subclass of its adapter.  Otherwise NAME.ring is a copy of the built-in
 * scenario NAME, and NAME.py is the node program template.  Makes a program executable and prints
 * how to run it. */
static int new_main(const struct options *options) {
    const char *path = options->operands[0], *slash = strrchr(path, '/');
    const char *base = slash != NULL ? slash + 1 : path, *dot = strrchr(base, '.');
    const struct builtin *store = store_find(options->settings.programs.command);
    const struct builtin *system =
        store != NULL ? store : system_find(options->settings.programs.command);
    const bool is_scenario = system == NULL && dot != NULL && text_equal(dot, ".ring");
    if (options->program != NULL && system == NULL)
        return diagnostics_usage_error(
            "new: expected the name of a system after -- (ringleader list systems)");
    if (!is_scenario && (dot == NULL || !text_equal(dot, ".py")))
        return diagnostics_usage_error(
            "new: `%s`: the name must end in .py, or in .ring for a scenario "
            "(other languages: ringleader help nodes)",
            text_excerpt(path, 100));

    struct text name = text_local(NAME_BYTES), quoted = text_local(1 << 15);
    struct err_info info;
    const char *text = NULL;
    enum err err = ERR_NONE;
    text_append_n(&name, base, (size_t)(dot - base));
    if (is_scenario)
        err = find_scenario(path, name.data, &text, &info);
    else if (system != NULL)
        err = find_subclass(system, name.data, &text, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    FILE *out = output_create(path, false, &info);
    if (out == NULL)
        return diagnostics_report(errno == EEXIST ? ERR_USAGE : ERR_WRITE, &info);

    text_append_shell_path(&quoted, path);
    if (text != NULL)
        print_lines(out, text);
    else
        print_template(out, quoted.data);

    err = output_close(out, path, &info);
    if (err != ERR_NONE || is_scenario)
        return diagnostics_report(err, &info);

    (void)chmod(path, 0755);
    if (system != NULL)
        print(stdout, "%s %s%s\n",
              store != NULL ? "use it with: --store" : "watch it: ringleader --",
              path[0] == '/' ? "" : "./", quoted.data);
    else
        print(stdout,
              "test it:  ringleader test -- python3 %s\n"
              "watch it: ringleader -n 3 -- python3 %s\n",
              quoted.data, quoted.data);

    return EXIT_PASS;
}

const struct subcommand cmd_new = {
    .name = "new",
    .operands = "FILE",
    .operand_traits = OPERANDS_ONE | OPERANDS_REQUIRED | OPERANDS_FILES,
    .operands_help = "the name of a file",
    .example = "node.py",
    .summary = "create a node program or a scenario from a template",
    .takes_program = true,
    .main = new_main,
};
