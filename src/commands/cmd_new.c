/* `new`: a node's program to begin with, or a copy of a scenario or of a real system's file. */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "commands.h"

/* Where the text says NAME, it is the file's. */
static void put(FILE *out, const struct builtin *program, const char *path) {
    static const char name[] = "NAME";
    const char *at = program->bytes;
    struct text whole = text_local(16000);
    for (const char *next; (next = strstr(at, name)) != NULL; at = next + strlen(name)) {
        text_add_n(&whole, at, (size_t)(next - at));
        text_add_argument(&whole, path);
    }
    text_add(&whole, at);
    print_lines(out, whole.at);
}

/* The built-in scenario that a file of this name is a copy of; NULL: none. */
static const struct builtin *scenario_named(const char *path, const char *end) {
    const char *slash = strrchr(path, '/'), *base = slash != NULL ? slash + 1 : path;
    struct text name = text_local(NAME_BYTES);
    if (end == NULL || strcmp(end, ".ring") != 0) return NULL;
    text_add_n(&name, base, (size_t)(end - base));
    return builtin_find(name.at);
}

static int new_main(const struct options *options) {
    const char *path = options->operands[0], *end = strrchr(path, '.');
    const struct builtin *program = gallery_find("new");
    const struct builtin *system = system_find(options->settings.programs.command);
    const struct builtin *scenario = system == NULL ? scenario_named(path, end) : NULL;
    struct err_info info;
    if (options->program != NULL && system == NULL)
        return setup_refuse("new: behind -- stands the system to copy (ringleader list systems)");
    if (scenario == NULL && system == NULL && end != NULL && strcmp(end, ".ring") == 0) {
        return setup_refuse("new: `%.100s`: a copy of a built-in scenario has its name "
                            "(ringleader list scenarios)",
                            path);
    }
    if (scenario == NULL && (end == NULL || strcmp(end, ".py") != 0)) {
        return setup_refuse("new: `%.100s`: what it writes is Python: ringleader new NAME.py (any "
                            "language will do: ringleader help nodes)",
                            path);
    }
    FILE *out = output_new(path, false, &info);
    if (out == NULL) return setup_fail(errno == EEXIST ? ERR_USAGE : ERR_WRITE, &info);
    if (system != NULL) print_lines(out, system->bytes);
    else if (scenario != NULL) print_lines(out, scenario->bytes);
    else put(out, program, path);
    const enum err err = output_close(out, path, &info);
    if (err != ERR_NONE || scenario != NULL) return setup_fail(err, &info);
    (void)chmod(path, 0755);
    if (system != NULL) {
        print_command(stdout,
                      path[0] == '/' ? "watch it: ringleader -- " : "watch it: ringleader -- ./",
                      path);
        return EXIT_HOLDS;
    }
    print_command(stdout, "watch it: ringleader -n 3 -- python3 ", path);
    print_command(stdout, "test it:  ringleader run leader-dies --engine sim -- python3 ", path);
    return EXIT_HOLDS;
}

const struct subcommand cmd_new = {
    .name = "new",
    .operands = "FILE",
    .summary = "write a simple node program to start from: new raft.py",
    .notes = "NAME.ring is a copy of the built-in scenario of that name: new build-raft.ring\n",
    .takes_program = true,
    .main = new_main,
};
