/* Goal: no file, whoever hands it over, breaks the adding up of sweeps.  Method: any bytes are
 * stdin of `sweep --merge`; what was understood is printed, and reads the same again. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "all_subjects.h"
#include "cli/full/commands.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"

#include "fuzz/fuzz.h"

static FILE *in, *out;

static void must(int holds, const char *what) {
    if (holds)
        return;
    fprintf(stderr, "%s\n", what);
    abort();
}

static void put_in(const void *bytes, size_t size) {
    rewind(in);
    must(ftruncate(fileno(in), 0) == 0, "no file");
    must(fwrite(bytes, 1, size, in) == size && fflush(in) == 0, "no file");
    rewind(in);
}

/* What it prints goes to `said`; 0: it was refused. */
static size_t merge(char *said, size_t bytes) {
    static const struct options options = {
        .value_count = 2, .value = { { .name = "merge" }, { "format", .text = "json" } }
    };
    rewind(out);
    must(ftruncate(STDOUT_FILENO, 0) == 0, "no file");
    const int code = cmd_sweep.main(&options);
    fflush(stdout);
    const ssize_t length = pread(STDOUT_FILENO, said, bytes - 1, 0);
    must(length >= 0 && (length == 0) == (code == EXIT_USAGE), "neither a sum nor refused");
    said[length] = '\0';
    return (size_t)length;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static char first[1 << 20], second[1 << 20];
    if (in == NULL) {
        command_set = full_commands;
        in = tmpfile();
        out = tmpfile();
        must(in != NULL && out != NULL, "no file");
        must(dup2(fileno(in), STDIN_FILENO) >= 0 && dup2(fileno(out), STDOUT_FILENO) >= 0, "no fd");
    }
    put_in(data, size);
    const size_t length = merge(first, sizeof first);
    if (length == 0)
        return 0;
    put_in(first, length);
    must(merge(second, sizeof second) > 0, "the printed sum is no good");
    must(strstr(first, "\"missing\"") != NULL || strcmp(first, second) == 0,
         "read again it differs");
    return 0;
}
