/* Loads the built-in and user-supplied rule files into a log reader. */
#include "logs/read/load.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "logs/read/log_reader.h"
#include "logs/read/log_rules.h"
#include "runtime/io/builtin.h"
#include "runtime/io/text_file.h"
#include "runtime/threads/memory.h"

/* Adds a user-supplied rule file.  ERR_USAGE: it is unreadable or invalid. */
static enum err add_rules_file(struct log_reader *reader, const char *path, struct err_info *info) {
    char *text = xmalloc(RULES_BYTES_MAX + 1);
    size_t length;
    enum err err = text_file_read(path, text, RULES_BYTES_MAX + 1, &length, info);
    if (err == ERR_NONE)
        err = log_reader_add_rules(reader, text_equal(path, "-") ? "stdin" : path, text, length,
                                   info);
    free(text);
    return err;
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
