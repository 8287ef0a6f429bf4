/* Goal: no file, whoever hands it over, breaks a command that reads traces.  Method: any bytes go
 * through all of them, each as a command line would start it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "all_subjects.h"
#include "cli/full/commands.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "tui/themes.h"
#include "tui/tui_main.h"
#include "tui/tui_options.h"

#include "fuzz/fuzz.h"

static FILE *nowhere;

static int snapshot(const struct options *options) {
    const struct tui_options asked = options_tui(options);
    const enum picture_format format = options_has(options, "format") ? PICTURE_SVG : PICTURE_TEXT;
    return tui_snapshot(&asked, format, nowhere, nowhere);
}

static int play(int (*command)(const struct options *), char **words) {
    struct options options;
    struct err_info info = { "" };
    int count = 0;
    while (words[count] != NULL)
        count++;
    if (options_parse(&options, count, words, &info) != ERR_NONE) {
        fprintf(stderr, "%s\n", info.text);
        abort();
    }
    const int code = command(&options);
    if (code > EXIT_INCONCLUSIVE)
        abort(); /* nothing here is the environment's fault */
    return code;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static FILE *file;
    static char path[40];
    if (file == NULL) {
        command_set = full_commands;
        file = tmpfile();
        nowhere = fopen("/dev/null", "w");
        if (file == NULL || nowhere == NULL || dup2(fileno(nowhere), STDOUT_FILENO) < 0)
            abort();
        snprintf(path, sizeof path, "/dev/fd/%d", fileno(file));
    }
    rewind(file);
    if (ftruncate(fileno(file), 0) != 0 || fwrite(data, 1, size, file) != size)
        abort();
    fflush(file);
#define PLAY(command, ...)                                                                         \
    play(command, (char *[]){ (char[]){ "ringleader" }, __VA_ARGS__, path, NULL })
    if (PLAY(cmd_verify.main, "verify") == EXIT_USAGE)
        return 0; /* refused by all */
    PLAY(cmd_replay.main, "replay", "--headless");
    PLAY(cmd_why.main, "why", "--format", "json");
    PLAY(cmd_export.main, "export", "--format", "story");
    PLAY(cmd_export.main, "export", "--format", "story-json");
    PLAY(snapshot, "export", "--view", "why");
    PLAY(snapshot, "export", "--view", "space", "--format", "svg");
    return 0;
}
