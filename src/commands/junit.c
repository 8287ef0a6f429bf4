#include "commands/junit.h"

#include <stdio.h>
#include <string.h>

#include "io/print.h"

void junit_print(FILE *out, const char *markup, const char *text) {
    static const char signs[] = "<>&\"";
    static const char *const entities[] = { "lt", "gt", "amp", "quot" };
    print_lines(out, markup);

    while (*text != '\0') {
        const char *sign = strchr(signs, *text);
        if (sign != NULL)
            print(out, "&%s;", entities[sign - signs]);
        text += sign != NULL ? 1 : print_character(out, text);
    }
}
