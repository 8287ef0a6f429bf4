/* Fuzzes all commands that read a trace file, each invoked as from the command line. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "unit/all_subjects.h"
#include "cli/full/commands.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "runtime/io/file_type.h"

#include "stress/fuzz/fuzz.h"

static int run_command(int (*command)(const struct options *), char **argv) {
    struct options options;
    struct err_info info = {};
    int count = 0;
    while (argv[count] != NULL)
        count++;
    if (options_parse(&options, count, argv, &info) != ERR_NONE) {
        fprintf(stderr, "%s\n", info.text);
        abort();
    }
    const int code = command(&options);
    if (code > EXIT_INCONCLUSIVE)
        abort(); /* a system error is never legitimate here */
    return code;
}

/* Writes a key script that draws the pages "why" and "space-time", and stores its name in `path`.
 */
static void write_keys(char *path, size_t bytes) {
    FILE *file = tmpfile();
    if (file == NULL || fputs("key y\nscreen -\nkey Esc t\nscreen -\n", file) < 0 ||
        fflush(file) != 0)
        abort();
    snprintf(path, bytes, "/dev/fd/%d", fileno(file));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static FILE *file;
    static char path[40], keys[40];
    if (file == NULL) {
        command_set = full_commands;
        file = tmpfile();
        write_keys(keys, sizeof keys);
        FILE *null_output = fopen("/dev/null", "w");
        if (file == NULL || null_output == NULL || dup2(fileno(null_output), STDOUT_FILENO) < 0)
            abort();
        snprintf(path, sizeof path, "/dev/fd/%d", fileno(file));
    }
    rewind(file);
    if (ftruncate(fileno(file), 0) != 0 || fwrite(data, 1, size, file) != size)
        abort();
    fflush(file);
#define RUN_COMMAND(command, ...)                                                                  \
    run_command(command, (char *[]){ (char[]){ "ringleader" }, __VA_ARGS__, path, NULL })
    if (file_type_detect(path) != FILE_TYPE_TRACE)
        return 0;
    if (RUN_COMMAND(cmd_explain.main, "explain") == EXIT_USAGE)
        return 0; /* every command would reject it */
    RUN_COMMAND(cmd_explain.main, "explain", "-vv");
    RUN_COMMAND(cmd_explain.main, "explain", "--at", "86400s", "--format", "json");
    RUN_COMMAND(cmd_dashboard.main, "--no-terminal", "--keys", keys, "--at", "86400s");
    return 0;
}
