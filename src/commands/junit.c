/* Text for reports in JUnit's XML. */
#include "commands/junit.h"

#include <stdio.h>
#include <string.h>

#include "io/print.h"

/* Prints `markup` as it is, and then `text` with XML's special characters escaped. */
void junit_print(FILE *out, const char *markup, const char *text) {
    static const char special[] = "<>&\"";
    static const char *const entities[] = { "lt", "gt", "amp", "quot" };
    print_lines(out, markup);

    while (*text != '\0') {
        const char *found = strchr(special, *text);
        if (found != NULL)
            print(out, "&%s;", entities[found - special]);
        /* print_character() prints one character, of one or more bytes, and returns how many. */
        text += found != NULL ? 1 : print_character(out, text);
    }
}
