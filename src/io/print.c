#include "io.h"

/* Room for the longest path, of nothing but controls. */
enum { PRINTED_BYTES_MAX = 1 << 15 };

void print(FILE *out, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    print_arguments(out, format, arguments);
    va_end(arguments);
}

void print_arguments(FILE *out, const char *format, va_list arguments) {
    char buffer[PRINTED_BYTES_MAX];
    struct text text = text_in(buffer, sizeof buffer);
    text_vaddf(&text, format, arguments);
    fputs(buffer, out);
    if (text.cut) fputs("...\n", out);
}

static void put_command(FILE *out, const char *command, const char *path) {
    char buffer[PRINTED_BYTES_MAX];
    struct text word = text_in(buffer, sizeof buffer);
    text_add_shell_word(&word, path);
    print(out, "%s%s", command, buffer);
}

void print_command(FILE *out, const char *command, const char *path) {
    put_command(out, command, path);
    fputc('\n', out);
}

void print_again(FILE *out, const char *command, const char *path) {
    put_command(out, command, path);
    print(out, VERSION_COMMENT "\n", program_version);
}

size_t print_character(FILE *out, const char *string) {
    char buffer[VISIBLE_BYTES];
    struct text text = text_in(buffer, sizeof buffer);
    const size_t bytes = text_add_visible(&text, string);
    fputs(buffer, out);
    return bytes;
}

void print_lines(FILE *out, const char *string) {
    while (*string != '\0') {
        if (*string == '\n') fputc(*string++, out);
        else string += print_character(out, string);
    }
}
