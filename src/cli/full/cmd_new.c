/* `new`: a node program to start from, or a copy of a scenario or of a real system's file. */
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
#include "runtime/session/setup.h"
#include "systems/adapters.h"

/* Prints the template of a node program, with `path`, the file being written, in place of every
 * NAME. */
static void print_template(FILE *out, const char *path) {
    /* The template is the gallery's entry "new", which is always there. */
    const char *at = gallery_find("new")->bytes;
    struct text whole = text_local(16000);
    for (const char *next; (next = strstr(at, "NAME")) != NULL; at = next + strlen("NAME")) {
        text_add_n(&whole, at, (size_t)(next - at));
        text_add_argument(&whole, path);
    }

    text_add(&whole, at);
    print_lines(out, whole.data);
}

/* Writes the file that the operand names, which must not exist: a copy of the real system's file
 * if one is named after `--`, a copy of the built-in scenario for NAME.ring, the module that
 * systems' files share under its own name, and otherwise the template.  A program is made
 * executable, with a hint on how to run it.  Returns the exit code. */
static int new_main(const struct options *options) {
    const char *path = options->operands[0], *slash = strrchr(path, '/');
    const char *base = slash != NULL ? slash + 1 : path, *dot = strrchr(base, '.');
    const struct builtin *original = system_find(options->settings.programs.command);
    const bool is_scenario = original == NULL && dot != NULL && text_equal(dot, ".ring");
    const bool is_module = text_equal(base, text_temp("%s.py", system_module->name));
    struct text name = text_local(NAME_BYTES), quoted = text_local(1 << 15);
    struct err_info info;
    if (options->program != NULL && original == NULL)
        return setup_refuse(
            "new: expected the name of a system to copy after -- (ringleader list systems)");

    if (is_module && original != NULL)
        return setup_refuse(
            "new: %s is the module that a system's file imports; choose another name", base);

    if (is_module) {
        original = system_module;
    } else if (is_scenario) {
        text_add_n(&name, base, (size_t)(dot - base));
        original = builtin_find(name.data);
        if (original == NULL)
            original = catalog_scenario(name.data);
        if (original == NULL)
            return setup_refuse("new: `%.100s`: there is no built-in scenario of this name to copy "
                                "(ringleader list scenarios)",
                                path);
        /* The template and the files of real systems are both Python. */
    } else if (dot == NULL || !text_equal(dot, ".py")) {
        return setup_refuse("new: `%.100s`: the name must end in .py, or in .ring for a scenario "
                            "(other languages: ringleader help nodes)",
                            path);
    }

    FILE *out = output_new(path, false, &info);
    if (out == NULL)
        return exit_code_report(errno == EEXIST ? ERR_USAGE : ERR_WRITE, &info);
    if (original != NULL)
        print_lines(out, original->bytes);
    else
        print_template(out, path);

    const enum err err = output_close(out, path, &info);
    if (err != ERR_NONE || is_scenario || is_module)
        return exit_code_report(err, &info);

    (void)chmod(path, 0755);
    text_add_shell_path(&quoted, path);
    if (original != NULL)
        print(stdout,
              "watch it: ringleader -- %s%s\n"
              "read the module that it imports: ringleader new %s.py\n",
              path[0] == '/' ? "" : "./", quoted.data, system_module->name);
    else
        print(stdout,
              "test it:  ringleader test -- python3 %s\n"
              "watch it: ringleader -n 3 -- python3 %s\n",
              quoted.data, quoted.data);

    return EXIT_HOLDS;
}

const struct subcommand cmd_new = {
    .name = "new",
    .operands = "FILE",
    .summary = "write a node program or a scenario to start from",
    .takes_program = true,
    .main = new_main,
};
