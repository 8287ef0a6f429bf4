/* `help`: a page of the manual, or the options of a command. */
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "commands/help.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "io/builtin.h"
#include "io/print.h"
#include "run/setup.h"

/* Gives the name and summary of the nth topic, from 0: the pages of the manual, then the
 * commands.  Returns false after the last. */
static bool topic(int nth, const char **word, const char **help) {
    if (nth < manual_page_count) {
        *word = manual_pages[nth].name;
        *help = manual_pages[nth].title;
        return true;
    }

    /* The table of commands ends with NULL, and callers stop there. */
    const struct subcommand *command = subcommands[nth - manual_page_count];
    if (command == NULL)
        return false;

    *word = command->name;
    *help = command->summary;
    return true;
}

/* Prints the page or the command's help that the operand names, or the overview if there is no
 * operand.  A page wins over a command of the same name.  Returns the exit code. */
static int help_main(const struct options *options) {
    const char *name = options->operand_count > 0 ? options->operands[0] : "";
    const struct builtin *page = manual_page_find(name);
    const struct subcommand *command = subcommand_find(name);
    /* subcommand_suggest() words a hint at a similar topic, if there is one. */
    if (page == NULL && command == NULL && options->operand_count > 0)
        return setup_refuse(
            "help: there is nothing about `%.60s`%s (`ringleader help` lists the pages)", name,
            subcommand_suggest(&cmd_help, name));
    /* With neither a page nor a command, help_print(NULL) prints the overview. */
    if (page != NULL)
        print_lines(stdout, page->bytes); /* laid out by assets/embed.sh */
    else
        help_print(command);

    return EXIT_HOLDS;
}

const struct subcommand cmd_help = {
    .name = "help",
    .operands = "[TOPIC]",
    .summary = "a page of the manual, or the options of a command",
    .operand_word = topic,
    .main = help_main,
};
