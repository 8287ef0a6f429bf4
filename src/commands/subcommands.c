/* The list of commands.  The browser build has a shorter one. */
#include "commands/subcommands.h"

#include <stdio.h>
#include <unistd.h>

#include "base/error.h"
#include "commands/reference.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "run/options.h"
#include "run/programs.h"

const struct subcommand *const subcommands[] = {
#define X(name) &cmd_##name,
    SUBCOMMANDS(X)
#undef X
    NULL
};

static void advise_to_flush(void) {
    print(
        stderr,
        "ringleader: still waiting for the program to answer \"init\"; does it flush stdout after "
        "each line?\n(Python: print(..., flush=True); C: setvbuf(stdout, NULL, _IOLBF, 0))\n");
}

int subcommand_run(const struct options *line) {
    const struct subcommand *command = subcommand_find(line->command);
    int code = EXIT_HOLDS;
    /* Only for a person who is waiting, and not across the dashboard. */
    if (isatty(STDERR_FILENO) && command != &cmd_tui && command != &cmd_replay)
        programs_launcher.slow_init = advise_to_flush;
    if (options_has(line, "help")) help_print(line->command_given ? command : NULL);
    else if (options_has(line, "version")) print(stdout, "%s\n", program_version);
    else code = command->main(line);
    return output_end(code);
}

const char *subcommand_suggest(const struct subcommand *self, const char *word) {
    const char *words[100], *help;
    int count = 0;
    while (count < 100 && self->operand_word(count, &words[count], &help)) count++;
    return did_you_mean(word, words, count);
}
