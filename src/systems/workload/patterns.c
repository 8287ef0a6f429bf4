/* Matches a service's lines with PCRE2.  Lines are bytes, since a service may print anything. */
#include "systems/workload/patterns.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "systems/subject/trace/events.h"

/* A line on which a pattern backtracks more often than this does not match. */
enum { MATCH_STEPS_MAX = 200000 };

struct patterns {
    pcre2_code *code[PATTERN_KINDS];
    pcre2_match_data *match[PATTERN_KINDS];
    pcre2_match_context *limits;
};

const char *patterns_option(enum work_kind kind) {
    static const char *const options[PATTERN_KINDS] = { "--works", "--begins", "--ends" };
    return options[kind];
}

static enum err compile(struct patterns *self, enum work_kind kind, const char *source,
                        struct err_info *info) {
    PCRE2_UCHAR message[120];
    PCRE2_SIZE offset;
    int error;
    self->code[kind] = pcre2_compile((PCRE2_SPTR)source, PCRE2_ZERO_TERMINATED, PCRE2_DUPNAMES,
                                     &error, &offset, NULL);
    if (self->code[kind] == NULL && error != PCRE2_ERROR_HEAP_FAILED) {
        (void)pcre2_get_error_message(error, message, sizeof message);
        return err_describe(info, ERR_USAGE,
                            "%s is a regular expression: %s, after `%.*s`; a `\\` before a "
                            "character takes its meaning away",
                            patterns_option(kind), (const char *)message, (int)offset, source);
    }

    if (self->code[kind] != NULL)
        self->match[kind] = pcre2_match_data_create_from_pattern(self->code[kind], NULL);
    if (self->match[kind] == NULL)
        return err_describe(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));

    return ERR_NONE;
}

enum err patterns_open(const char *const sources[PATTERN_KINDS], struct patterns **out,
                       struct err_info *info) {
    struct patterns *self = calloc(1, sizeof *self);
    *out = NULL;
    if (self == NULL || (self->limits = pcre2_match_context_create(NULL)) == NULL) {
        free(self);
        return err_describe(info, ERR_NO_MEMORY, "%s", err_text(ERR_NO_MEMORY));
    }

    (void)pcre2_set_match_limit(self->limits, MATCH_STEPS_MAX);
    for (int kind = 0; kind < PATTERN_KINDS; kind++) {
        if (sources[kind] == NULL || sources[kind][0] == '\0')
            continue;

        const enum err err = compile(self, (enum work_kind)kind, sources[kind], info);
        if (err != ERR_NONE) {
            patterns_close(self);
            return err;
        }
    }

    *out = self;
    return ERR_NONE;
}

void patterns_close(struct patterns *self) {
    if (self == NULL)
        return;

    for (int kind = 0; kind < PATTERN_KINDS; kind++) {
        pcre2_match_data_free(self->match[kind]);
        pcre2_code_free(self->code[kind]);
    }

    pcre2_match_context_free(self->limits);
    free(self);
}

/* Adds what the named groups have matched, in the order of their names, so that two patterns agree
 * wherever they have them. */
static void add_groups(const pcre2_code *code, pcre2_match_data *match, const char *line,
                       struct text *out) {
    const PCRE2_SIZE *spans = pcre2_get_ovector_pointer(match);
    uint32_t count = 0, entry_bytes = 0;
    PCRE2_SPTR entry = NULL;
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMECOUNT, &count);
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMEENTRYSIZE, &entry_bytes);
    (void)pcre2_pattern_info(code, PCRE2_INFO_NAMETABLE, (void *)&entry);

    for (uint32_t i = 0; i < count; i++, entry += entry_bytes) {
        /* An entry begins with the group's number, in two bytes. */
        const PCRE2_SIZE *span = spans + 2 * (size_t)(entry[0] << 8 | entry[1]);
        if (span[0] == PCRE2_UNSET || span[1] <= span[0])
            continue;

        text_add(out, out->length > 0 ? "/" : "");
        text_add_n(out, line + span[0], span[1] - span[0]);
    }
}

bool patterns_match(struct patterns *self, const char *line, enum work_kind *kind,
                    struct text *lock) {
    static const enum work_kind order[] = { WORK_ENDS, WORK_BEGINS, WORK_PIECE };
    for (size_t i = 0; i < COUNT_OF(order); i++) {
        const pcre2_code *code = self->code[order[i]];
        pcre2_match_data *match = self->match[order[i]];
        if (code == NULL ||
            pcre2_match(code, (PCRE2_SPTR)line, strlen(line), 0, 0, match, self->limits) <= 0)
            continue;

        *kind = order[i];
        add_groups(code, match, line, lock);
        return true;
    }

    return false;
}

enum err patterns_check(const char *const sources[PATTERN_KINDS], struct err_info *info) {
    struct patterns *patterns;
    enum work_kind kind;
    struct text lock = text_local(EVENT_WORD_BYTES);
    const enum err err = patterns_open(sources, &patterns, info);
    const bool matches_all = err == ERR_NONE && patterns_match(patterns, "", &kind, &lock);
    patterns_close(patterns);
    if (matches_all)
        return err_describe(info, ERR_USAGE, "%s `%.100s` matches even an empty line",
                            patterns_option(kind), sources[kind]);
    return err;
}
