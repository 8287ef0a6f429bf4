/* Matches a service's lines with PCRE2.  Lines are bytes, since a service may print anything. */
#include "systems/workload/patterns.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <inttypes.h>
#include <pcre2.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/macros.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"

struct patterns {
    bool has_given_up;
    int count;
    struct pattern {
        enum work_kind kind;
        int index; /* among those of its kind */
        pcre2_code *code;
        pcre2_match_data *match;
    } items[PATTERN_KINDS * PATTERNS_MAX]; /* by ascending kind */
    pcre2_match_context *limits;
};

const char *patterns_option_name(enum work_kind kind) {
    static const char *const options[PATTERN_KINDS] = { "--works", "--begins", "--ends" };
    return options[kind];
}

void patterns_describe_option(const struct system_setup *setup, enum work_kind kind,
                              struct text *out) {
    const char *const sources[PATTERN_KINDS] = { setup->works, setup->begins, setup->ends };
    char pattern[PATTERN_BYTES];
    text_append(out, patterns_option_name(kind));
    for (int i = 0; setup_get_pattern(sources[kind], i, pattern); i++)
        text_appendf(out, "%s `%s`", i > 0 ? " or" : "", text_excerpt(pattern, 50));
}

static enum err compile(struct patterns *self, enum work_kind kind, int index, const char *source,
                        struct err_info *info) {
    PCRE2_UCHAR message[120];
    PCRE2_SIZE offset;
    int error;
    if (index == PATTERNS_MAX)
        return err_describe(info, ERR_USAGE, "%s: at most %d are allowed; join some with `|`",
                            patterns_option_name(kind), PATTERNS_MAX);

    struct pattern *pattern = &self->items[self->count++];
    *pattern = (struct pattern){ .kind = kind, .index = index };
    pattern->code = pcre2_compile((PCRE2_SPTR)source, PCRE2_ZERO_TERMINATED, PCRE2_DUPNAMES, &error,
                                  &offset, NULL);
    if (pattern->code == NULL && error != PCRE2_ERROR_HEAP_FAILED) {
        (void)pcre2_get_error_message(error, message, sizeof message);
        return err_describe(info, ERR_USAGE,
                            "%s is not a valid regular expression: %s, after `%.*s`; escape a "
                            "special character with `\\`",
                            patterns_option_name(kind), (const char *)message, (int)offset, source);
    }

    pattern->match =
        memory_check(pcre2_match_data_create_from_pattern(memory_check(pattern->code), NULL));

    return ERR_NONE;
}

enum err patterns_open(const char *const sources[PATTERN_KINDS], struct patterns **out,
                       struct err_info *info) {
    struct patterns *self = xcalloc(1, sizeof *self);
    *out = NULL;
    self->limits = memory_check(pcre2_match_context_create(NULL));

    (void)pcre2_set_match_limit(self->limits, MATCH_STEPS_MAX);
    for (enum work_kind kind = WORK_PIECE; kind <= WORK_ENDS; kind++) {
        char source[PATTERN_BYTES];
        for (int i = 0; sources[kind] != NULL && setup_get_pattern(sources[kind], i, source); i++) {
            const enum err err = compile(self, kind, i, source, info);
            if (err != ERR_NONE) {
                patterns_close(self);
                return err;
            }
        }
    }

    *out = self;
    return ERR_NONE;
}

void patterns_close(struct patterns *self) {
    if (self == NULL)
        return;

    for (int i = 0; i < self->count; i++) {
        pcre2_match_data_free(self->items[i].match);
        pcre2_code_free(self->items[i].code);
    }

    pcre2_match_context_free(self->limits);
    free(self);
}

/* ---- matching ---- */

/* Copies what the group of this name has matched, if anything, as struct work_line describes. */
static void copy_group(pcre2_match_data *match, const char *name, char *out, size_t bytes) {
    char value[PATTERN_LINE_BYTES];
    PCRE2_SIZE length = sizeof value;
    if (pcre2_substring_copy_byname(match, (PCRE2_SPTR)name, (PCRE2_UCHAR *)value, &length) != 0)
        return;

    const uint64_t hash = hash_string(value);
    redact_in_place(value, length);
    if (hash_string(text_format(out, bytes, "%s", value)) == hash)
        return;

    const struct short_text hex = short_format("%016" PRIx64, hash);
    const size_t digits = bytes / 4;
    size_t prefix_length = strnlen(out, bytes - digits - 2);
    while (text_is_continuation(out[prefix_length]))
        prefix_length--;
    text_format(out + prefix_length, bytes - prefix_length, "~%s",
                hex.data + strlen(hex.data) - digits);
}

bool patterns_match(struct patterns *self, const char *line, struct pattern_match *out) {
    const struct pattern *found = NULL;
    uint8_t works = 0;
    for (const struct pattern *pattern = self->items; pattern < self->items + self->count;
         pattern++) {
        const int status = pcre2_match(pattern->code, (PCRE2_SPTR)line, strlen(line), 0, 0,
                                       pattern->match, self->limits);
        if (status == PCRE2_ERROR_NOMEMORY)
            out_of_memory();
        self->has_given_up |= status < 0 && status != PCRE2_ERROR_NOMATCH;
        if (status <= 0)
            continue;

        if (pattern->kind == WORK_PIECE)
            works |= (uint8_t)(1 << pattern->index);
        if (found == NULL || pattern->kind > found->kind)
            found = pattern;
    }
    if (found == NULL)
        return false;

    *out = (struct pattern_match){ .kind = found->kind, .works = works };
    copy_group(found->match, "lock", out->lock, sizeof out->lock);
    copy_group(found->match, "job", out->line.job, sizeof out->line.job);
    copy_group(found->match, "token", out->line.token, sizeof out->line.token);
    return true;
}

bool patterns_have_given_up(const struct patterns *self) {
    return self->has_given_up;
}

/* ---- checking ---- */

static bool *find_group(struct pattern_groups *groups, const char *name) {
    if (text_equal(name, "lock"))
        return &groups->has_lock;
    if (text_equal(name, "job"))
        return &groups->has_job;
    return text_equal(name, "token") ? &groups->has_token : NULL;
}

static enum err add_group(struct system_setup *setup, enum work_kind kind, const char *name,
                          struct err_info *info) {
    bool *has_group = find_group(&setup->groups, name);
    if (setup->has_app && has_group != &setup->groups.has_job)
        return err_describe(info, ERR_USAGE,
                            "%s has a group `%s`, but with --app only a group `job` is checked; "
                            "write any other group as (...)",
                            patterns_option_name(kind), name);
    if (has_group == NULL)
        return err_describe(
            info, ERR_USAGE,
            "%s has a group `%s`, but a named group must be `lock` (the name of a lock), `job` (a "
            "job that must run only once) or `token` (a fencing token, which increases with each "
            "takeover); write any other group as (...)",
            patterns_option_name(kind), name);
    if (kind == WORK_ENDS && !*has_group && !setup->has_app)
        return err_describe(
            info, ERR_USAGE,
            "--ends has the group `%s`, so %s needs it too, to identify which work ends", name,
            patterns_option_name(setup->works[0] != '\0' ? WORK_PIECE : WORK_BEGINS));

    *has_group = true;
    setup->groups.ends_have_job |= kind == WORK_ENDS && has_group == &setup->groups.has_job;
    return ERR_NONE;
}

static enum err add_groups(struct system_setup *setup, enum work_kind kind, const pcre2_code *code,
                           struct err_info *info) {
    enum { NAME_OFFSET = 2 }; /* an entry begins with the number of its group */
    uint32_t count = 0, entry_bytes = 0;
    const char *entry = NULL;
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMECOUNT, &count);
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMEENTRYSIZE, &entry_bytes);
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMETABLE, (void *)&entry);

    enum err err = ERR_NONE;
    for (uint32_t i = 0; i < count && err == ERR_NONE; i++, entry += entry_bytes)
        err = add_group(setup, kind, entry + NAME_OFFSET, info);
    return err;
}

static bool has_job_group(const struct patterns *self, enum work_kind kind) {
    for (int i = 0; i < self->count; i++) {
        if (self->items[i].kind == kind &&
            pcre2_substring_number_from_name(self->items[i].code, (PCRE2_SPTR) "job") !=
                PCRE2_ERROR_NOSUBSTRING)
            return true;
    }

    return false;
}

/* An application's processes share their jobs, so only the name pairs two lines. */
static enum err check_job_pairs(const struct patterns *self, const struct system_setup *setup,
                                struct err_info *info) {
    if (setup->begins[0] == '\0' ||
        (has_job_group(self, WORK_BEGINS) &&
         has_job_group(self, setup->ends[0] != '\0' ? WORK_ENDS : WORK_PIECE)))
        return ERR_NONE;

    return err_describe(info, ERR_USAGE,
                        "with --app, --begins and --ends both need a group `job`, as in "
                        "--begins 'accepted (?<job>\\d+)' --ends 'finished (?<job>\\d+)'");
}

enum err patterns_check(struct system_setup *setup, struct err_info *info) {
    const char *const sources[PATTERN_KINDS] = { setup->works, setup->begins, setup->ends };
    struct patterns *patterns;
    struct pattern_match match;
    enum err err = patterns_open(sources, &patterns, info);
    if (patterns == NULL)
        return err;

    if (patterns_match(patterns, "", &match))
        err =
            err_describe(info, ERR_USAGE, "%s `%s` matches even an empty line",
                         patterns_option_name(match.kind), text_excerpt(sources[match.kind], 100));

    setup->groups = (struct pattern_groups){};
    for (int i = 0; i < patterns->count && err == ERR_NONE; i++)
        err = add_groups(setup, patterns->items[i].kind, patterns->items[i].code, info);

    if (err == ERR_NONE && setup->has_app)
        err = check_job_pairs(patterns, setup, info);
    patterns_close(patterns);
    return err;
}
