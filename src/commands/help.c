/* `help`: a page of the manual, or the options of a command. */
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "commands.h"
#include "commands/page.h"

enum { COLUMNS = 80, COLUMNS_MIN = 30, COLUMNS_MAX = 100 /* longer lines are hard to read */ };

static bool can_be_bold(void) {
    const char *unwanted = getenv("NO_COLOR"), *terminal = getenv("TERM");
    return isatty(STDOUT_FILENO) != 0 && (unwanted == NULL || *unwanted == '\0') &&
           terminal != NULL && strcmp(terminal, "dumb") != 0;
}

static void print_page(const struct builtin *page) {
    struct winsize size;
    int columns = COLUMNS;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) columns = size.ws_col;
    if (columns < COLUMNS_MIN) columns = COLUMNS_MIN;
    if (columns > COLUMNS_MAX) columns = COLUMNS_MAX;
    page_print(stdout, page->bytes, columns, can_be_bold());
}

static int refuse_topic(const char *topic) {
    const char *names[100];
    int count = 0;
    for (; count < manual_page_count && count < 50; count++)
        names[count] = manual_pages[count].name;
    for (int i = 0; i < APP_COMMAND_COUNT; i++) names[count++] = command_rows[i].name;
    return setup_refuse(
        "help: there is nothing about `%.60s`%s (`ringleader help` lists the pages)", topic,
        did_you_mean(topic, names, count));
}

int help_main(const struct options *options, const struct manual_of_dashboard *dashboard) {
    const char *topic = options->operand_count > 0 ? options->operands[0] : NULL;
    int command = 0;
    if (topic != NULL && manual_page_find(topic) != NULL) {
        print_page(manual_page_find(topic));
        return EXIT_HOLDS;
    }
    while (command < APP_COMMAND_COUNT && topic != NULL &&
           strcmp(command_rows[command].name, topic) != 0) {
        command++;
    }
    if (topic != NULL && command == APP_COMMAND_COUNT) return refuse_topic(topic);
    manual_help(stdout, topic == NULL ? APP_COMMAND_COUNT : command, dashboard);
    return EXIT_HOLDS;
}
