/* Writes the index of the built-in files of rules (logs/read/rule_index.h) as C.  The build runs
 * it, and so a mistake in such a file fails the build.
 *
 * Usage: index_rules FILE.logs... > rule_index_table.c */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "logs/read/rule_index.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"

/* Parses a file of rules, or ends the program. */
static struct rule_file *read_or_exit(const char *path) {
    static char text[RULES_BYTES_MAX];
    FILE *in = fopen(path, "rb");
    const size_t length = in != NULL ? fread(text, 1, sizeof text, in) : 0;
    const bool is_whole = in != NULL && feof(in);
    if (in != NULL)
        (void)fclose(in);

    struct rule_file *file = calloc(1, sizeof *file);
    if (!is_whole || file == NULL) {
        fprintf(stderr, "%s: cannot be read, or is too long\n", path);
        exit(EXIT_FAILURE);
    }

    struct err_info info;
    if (rules_read(file, slice_of(path), (struct slice){ text, length }, &info) != ERR_NONE) {
        fprintf(stderr, "%s\n", info.text);
        exit(EXIT_FAILURE);
    }

    return file;
}

/* Writes the index of a system as a constant with this number in its name. */
static void write_index(const struct log_system *system, int number) {
    printf("static const unsigned char patterns_%d[] = {\n", number);
    for (int i = 0; i < system->rule_count; i++) {
        for (const char *at = system->rules[i].pattern; *at != '\0'; at++)
            printf("%d,", (unsigned char)*at);
        printf("\n");
    }

    printf("};\nstatic const struct indexed_rule rules_%d[] = {\n", number);
    for (int i = 0; i < system->rule_count; i++) {
        const struct indexed_rule rule = rule_index_entry(&system->rules[i]);
        printf("    { %d, %d, %d },\n", rule.pattern_bytes, rule.rivalry, rule.is_step);
    }

    printf("};\nstatic const struct rule_index index_%d = {\n", number);
    printf("    \"%s\", %d, (const char *)patterns_%d, rules_%d, %d\n};\n", system->name,
           system->is_common, number, number, system->rule_count);
}

int main(int argc, char **argv) {
    printf("#include \"logs/read/rule_index.h\"\n");
    for (int i = 1; i < argc; i++) {
        struct rule_file *file = read_or_exit(argv[i]);
        write_index(&file->system, i);
        rules_free(file);
    }

    printf("const struct rule_index *const builtin_rule_indexes[] = {\n");
    for (int i = 1; i < argc; i++)
        printf("    &index_%d,\n", i);
    printf("};\n");
    return fflush(stdout) == 0 && !ferror(stdout) ? EXIT_SUCCESS : EXIT_FAILURE;
}
