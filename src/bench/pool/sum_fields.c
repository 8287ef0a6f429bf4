/* Each function gives a harmless value for a member that is missing or wrong. */
#include "bench/pool/sum_fields.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "runtime/io/lines.h"

const char *sum_member(const char *object, const char *key, struct err_info *info) {
    const char *value = json_type_of(object) == JSON_OBJECT ? json_find(object, key) : NULL;
    if (value == NULL)
        sum_refuse(info, "`%s` is missing", key);
    return value != NULL ? value : "null";
}

const char *sum_read_list(const char *object, const char *key, struct err_info *info) {
    const char *list = sum_member(object, key, info);
    if (json_type_of(list) == JSON_LIST)
        return list;
    sum_refuse(info, "`%s`: expected a list", key);
    return "[]";
}

uint64_t sum_count_in(const char *value, const char *key, struct err_info *info) {
    int64_t count = 0;
    if (!json_integer(value, 0, SUM_COUNT_MAX, &count))
        sum_refuse(info, "`%s`: expected a number from 0 to %" PRId64, key, SUM_COUNT_MAX);
    return (uint64_t)count;
}

uint64_t sum_read_count(const char *object, const char *key, struct err_info *info) {
    return sum_count_in(sum_member(object, key, info), key, info);
}

void sum_read_text(const char *object, const char *key, char *out, size_t bytes,
                   struct err_info *info) {
    const char *value = sum_member(object, key, info);
    struct text text = text_in(out, bytes);
    if (json_type_of(value) == JSON_STRING)
        json_string(value, &text);
    else if (json_type_of(value) != JSON_NULL)
        sum_refuse(info, "`%s`: expected a string", key);
    if (text.cut)
        sum_refuse(info, "`%s` is too long", key);
}

uint64_t sum_read_seed(const char *object, const char *key, struct err_info *info) {
    char digits[40];
    uint64_t seed = 0;
    sum_read_text(object, key, digits, sizeof digits, info);
    if (!text_parse_uint(digits, strlen(digits), &seed))
        sum_refuse(info, "`%s`: expected a number in quotes", key);
    return seed;
}

bool sum_read_bool(const char *object, const char *key, struct err_info *info) {
    const char *value = sum_member(object, key, info);
    if (json_type_of(value) != JSON_BOOL)
        sum_refuse(info, "`%s`: expected true or false", key);
    return value[0] == 't';
}

bool sum_name_missing(uint64_t shard, uint64_t shards, struct text *out) {
    if (out->length > 0)
        text_add_char(out, ' ');

    /* 64 bytes hold two numbers of 20 digits, and the dots after them. */
    if (out->bytes - out->length < 64) {
        text_add(out, "...");
        return false;
    }

    text_addf(out, "%" PRIu64 "/%" PRIu64, shard, shards);
    return true;
}

static bool is_progress(const char *line, size_t bytes) {
    static const char prefix[] = "ringleader: ";
    return bytes >= strlen(prefix) && memcmp(line, prefix, strlen(prefix)) == 0;
}

enum err sum_read_lines(const char *command, sum_taker *take, void *context,
                        struct err_info *info) {
    struct lines in;
    const char *line;
    size_t bytes, column = 0, wrong;
    bool has_any = false;
    enum err err = lines_open(&in, "-", 1 << 24, info); /* a line may have thousands of failures */
    while (err == ERR_NONE) {
        err = lines_next(&in, &line, &bytes, info);
        if (err != ERR_NONE || bytes == 0)
            break;

        if (json_check(line, bytes, &wrong)) {
            has_any = true;
            err = take(context, line + strspn(line, " \t\r"), info);
        } else if (!is_progress(line, bytes)) {
            column = wrong;
            err = err_describe(info, ERR_USAGE,
                               "expected one object per line, as `%s --format json` prints it",
                               command);
        }
    }

    if (err == ERR_NONE && !has_any) {
        in.line_no = 1;
        err = err_describe(info, ERR_USAGE,
                           "there is nothing to merge; expected the output of `%s --format json`",
                           command);
    }

    /* Put the line and the column in front of the message. */
    if (err == ERR_USAGE)
        (void)lines_refuse(&in, (int)column + 1, info->text, info);
    lines_close(&in);
    return err;
}
