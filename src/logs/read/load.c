/* Loads the built-in and user-supplied rule files into a log reader. */
#include "logs/read/load.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "logs/read/log_reader.h"
#include "logs/read/log_rules.h"
#include "runtime/io/builtin.h"
#include "runtime/io/lines.h"
#include "runtime/threads/memory.h"

/* Adds a user-supplied rule file.  ERR_USAGE: it is unreadable or invalid. */
static enum err add_rules_file(struct log_reader *reader, const char *path, struct err_info *info) {
    struct lines lines;
    char *text = xmalloc(RULES_BYTES_MAX);
    size_t length = 0;
    enum err err = lines_open(&lines, path, RULES_BYTES_MAX, info);

    for (size_t bytes = 1; err == ERR_NONE && bytes > 0; length += bytes) {
        const char *line;
        err = lines_next(&lines, &line, &bytes, info);
        if (err == ERR_NONE && bytes > RULES_BYTES_MAX - length)
            err = err_describe(info, ERR_USAGE, "%s: a rule file must not exceed %d KiB",
                               lines.path, RULES_BYTES_MAX >> 10);
        if (err == ERR_NONE && bytes > 0)
            memcpy(text + length, line, bytes);
    }

    if (err == ERR_NONE)
        err = log_reader_add_rules(reader, lines.path, text, length, info);
    lines_close(&lines);
    free(text);
    /* An unreadable rule file is a usage error, not a bad trace. */
    return err == ERR_TRACE ? ERR_USAGE : err;
}

enum err logs_load(struct log_reader **out, const char *rule_paths, struct err_info *info) {
    struct log_reader *reader = log_reader_open();
    *out = NULL;

    enum err err = ERR_NONE;
    for (int i = 0; err == ERR_NONE && i < log_rule_count; i++) {
        const struct builtin *file = &log_rules[i];
        err = log_reader_add_rules(reader, file->name, file->contents, file->length, info);
    }

    while (err == ERR_NONE && rule_paths != NULL && *rule_paths != '\0') {
        const size_t length = strcspn(rule_paths, ",");
        char *path = xstrndup(rule_paths, length);
        if (length > 0)
            err = add_rules_file(reader, path, info);
        free(path);
        rule_paths += length + (rule_paths[length] == ',');
    }

    if (err != ERR_NONE)
        log_reader_close(reader);
    else
        *out = reader;

    return err;
}
