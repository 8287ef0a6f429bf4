/* The `new` command: creates an adapter, a node program or a scenario from a template. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/full/commands.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/systems.h"
#include "systems/adapters.h"

/* The file to create. */
struct new_file {
    const char *path;
    const char *quoted_path; /* for a shell */
    const char *stem;        /* without the directory and the suffix */
    const char *suffix;      /* such as ".py", or "" */
    /* The built-in system or lock store after `--`, or NULL. */
    const struct builtin *system;
};

struct new_kind {
    const char *name, *help;
    const char *suffixes[2];     /* the second may be NULL */
    const char *other_languages; /* a help topic; NULL if the file is not a program */
    /* Prints the file's contents to `out`, and the commands to try next to `advice`. */
    enum err (*generate)(const struct new_file *file, FILE *out, FILE *advice,
                         struct err_info *info);
};

/* ---- the kinds ---- */

static enum err generate_adapter(const struct new_file *file, FILE *out, FILE *advice,
                                 struct err_info *info) {
    /* Python searches the script's directory first, and client libraries are named after their
     * systems. */
    const bool is_python = text_equal(file->suffix, ".py");
    if (is_python && (text_equal(file->stem, "ringleader") || system_find(file->stem) != NULL ||
                      store_find(file->stem) != NULL))
        return err_describe(info, ERR_USAGE,
                            "new: %s.py would hide a Python package of that name; call it my_%s.py",
                            file->stem, file->stem);
    if (file->system != NULL && !is_python)
        return err_describe(info, ERR_USAGE,
                            "new: the adapter of %s is a Python class, so the name of its subclass "
                            "must end in .py",
                            file->system->name);

    const char *template = is_python ? "template.py" : "template.sh";
    const char *text = builtin_lookup(adapter_templates, template, strlen(template))->contents;
    const enum err err =
        file->system != NULL ? systems_generate_subclass(file->system, &text, info) : ERR_NONE;
    if (err != ERR_NONE)
        return err;

    const char *dir = file->path[0] == '/' || text_starts_with(file->quoted_path, "./") ? "" : "./";
    print_lines(out, text);
    if (file->system == NULL)
        print(advice,
              "It runs etcd. For your server, change the parts that are marked EDIT.\n"
              "test it:   ringleader survey --only kill -- %s%s\n"
              "reference: ringleader help adapter\n",
              dir, file->quoted_path);
    else
        print(advice, "%s %s%s\n",
              store_find(file->system->name) != NULL ? "use it with: --store"
                                                     : "watch it: ringleader --",
              dir, file->quoted_path);
    return ERR_NONE;
}

/* Replaces every NAME in the template with the file's path. */
static enum err generate_node(const struct new_file *file, FILE *out, FILE *advice,
                              struct err_info *) {
    /* The example program "new" always exists. */
    const char *at = example_program_find("new")->contents;
    for (const char *next; (next = strstr(at, "NAME")) != NULL; at = next + strlen("NAME")) {
        print_lines_until(out, at, next);
        print(out, "%s", file->quoted_path);
    }

    print_lines(out, at);
    print(advice,
          "test it:  ringleader test -- python3 %s\n"
          "watch it: ringleader -n 3 -- python3 %s\n",
          file->quoted_path, file->quoted_path);
    return ERR_NONE;
}

static enum err generate_scenario(const struct new_file *file, FILE *out, FILE *,
                                  struct err_info *info) {
    const struct builtin *scenario = builtin_find(file->stem);
    if (scenario == NULL)
        scenario = catalog_find_scenario(file->stem);
    if (scenario == NULL)
        return err_describe(info, ERR_USAGE,
                            "new: `%s`: there is no built-in scenario of this name to copy "
                            "(ringleader list scenarios)",
                            text_excerpt(file->path, 100));

    print_lines(out, scenario->contents);
    return ERR_NONE;
}

static const struct new_kind kinds[] = {
    { "adapter", "runs a server of yours", { ".sh", ".py" }, "adapter", generate_adapter },
    { "node", "an election algorithm, without sockets", { ".py" }, "nodes", generate_node },
    { "scenario", "a copy of the built-in scenario", { ".ring" }, NULL, generate_scenario },
};

static bool get_kind(int nth, const char **word, const char **help) {
    if (nth >= (int)COUNT_OF(kinds))
        return false;

    *word = kinds[nth].name;
    *help = kinds[nth].help;
    return true;
}

/* ---- the command line ---- */

static const char *suffix_of(const char *path) {
    const char *dot = strrchr(path, '.');
    return dot != NULL && strchr(dot, '/') == NULL ? dot : path + strlen(path);
}

static bool accepts_suffix(const struct new_kind *kind, const char *suffix) {
    return text_equal(kind->suffixes[0], suffix) ||
           (kind->suffixes[1] != NULL && text_equal(kind->suffixes[1], suffix));
}

/* Rejects a first operand that is not a kind.  If it is a file, suggests the kinds that fit it. */
static enum err reject_kind(const char *word, struct err_info *info) {
    err_info_set(info, "new: expected `adapter`, `node` or `scenario`, not `%s`%s",
                 text_excerpt(word, 60), subcommand_suggest(&cmd_new, word).data);
    for (const struct new_kind *kind = kinds; kind < kinds + COUNT_OF(kinds); kind++) {
        if (accepts_suffix(kind, suffix_of(word)))
            err_info_add_detail(info, "            ringleader new %s %s  # %s", kind->name,
                                text_excerpt(word, 60), kind->help);
    }

    return ERR_USAGE;
}

static enum err check_arguments(const struct options *options, const struct new_kind *kind,
                                const struct new_file *file, struct err_info *info) {
    if (options->operand_count != 2)
        return err_describe(
            info, ERR_USAGE, "new: expected one file, as in: ringleader new %s %s%s", kind->name,
            kind->other_languages != NULL ? "mine" : "leader-dies", kind->suffixes[0]);
    if (!accepts_suffix(kind, file->suffix))
        return err_describe(
            info, ERR_USAGE, "new: `%s`: the name must end in %s%s%s",
            text_excerpt(file->path, 100), kind->suffixes[0],
            kind->suffixes[1] != NULL ? text_temp(" or %s", kind->suffixes[1]) : "",
            kind->other_languages != NULL
                ? text_temp(" (other languages: ringleader help %s)", kind->other_languages)
                : "");

    if (options->program == NULL && file->system == NULL)
        return ERR_NONE;
    if (kind->generate != generate_adapter)
        return err_describe(info, ERR_USAGE, "new: only an adapter can extend a system");
    if (file->system == NULL)
        return err_describe(info, ERR_USAGE,
                            "new: `%s` is not a built-in system to extend (ringleader list "
                            "systems); for a new system, omit `--` and what follows",
                            text_excerpt(options->settings.programs.command, 60));
    return ERR_NONE;
}

/* Creates the file, which must not exist. */
static enum err write_file(const char *path, const char *text, struct err_info *info) {
    struct output_file file;
    const enum err err = output_file_open(&file, path, OUTPUT_CREATE, info);
    if (err != ERR_NONE)
        return err;

    print_lines(file.stream, text);
    return output_file_close(&file, info);
}

static enum err create_file(const struct new_kind *kind, const struct new_file *file,
                            struct err_info *info) {
    struct memory_stream contents, advice;
    enum err err =
        kind->generate(file, memory_stream_open(&contents), memory_stream_open(&advice), info);
    (void)memory_stream_close(&contents);
    (void)memory_stream_close(&advice);

    if (err == ERR_NONE)
        err = write_file(file->path, contents.text, info);
    if (err == ERR_NONE && kind->other_languages != NULL)
        (void)chmod(file->path, 0755);
    if (err == ERR_NONE)
        print_lines(stdout, advice.text);

    free(contents.text);
    free(advice.text);
    return err;
}

static int new_main(const struct options *options) {
    struct err_info info;
    const struct new_kind *kind = kinds;
    while (kind < kinds + COUNT_OF(kinds) && !text_equal(kind->name, options->operands[0]))
        kind++;
    if (kind == kinds + COUNT_OF(kinds))
        return diagnostics_report(reject_kind(options->operands[0], &info), &info);

    const char *path = options->operands[options->operand_count - 1], *slash = strrchr(path, '/');
    const char *base = slash != NULL ? slash + 1 : path;
    const char *command = options->settings.programs.command;
    struct text stem = text_local(NAME_BYTES), quoted = text_local(1 << 15);
    text_append_n(&stem, base, (size_t)(suffix_of(path) - base));
    text_append_shell_path(&quoted, path);

    const struct new_file file = {
        .path = path,
        .quoted_path = quoted.data,
        .stem = stem.data,
        .suffix = suffix_of(path),
        .system = store_find(command) != NULL ? store_find(command) : system_find(command),
    };
    const enum err err = check_arguments(options, kind, &file, &info);
    return diagnostics_report(err == ERR_NONE ? create_file(kind, &file, &info) : err, &info);
}

const struct subcommand cmd_new = {
    .name = "new",
    .operands = "KIND FILE",
    .operand_traits = OPERANDS_MANY | OPERANDS_REQUIRED | OPERANDS_FILES,
    .operands_help = "`adapter`, `node` or `scenario`, and the name of a file",
    .example = "adapter mine.sh",
    .summary = "create an adapter, a node program or a scenario from a template",
    .operand_choice = get_kind,
    .takes_program = true,
    .main = new_main,
};
