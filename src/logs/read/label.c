/* Parses labels, and decides which of them name nodes. */
#include "logs/read/label.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/log_rules.h"
#include "logs/read/string_pool.h"
#include "runtime/threads/memory.h"

enum { LABEL_BYTES_MAX = 100, LABEL_WORDS_MAX = 3, LABELLED_ONE_IN = 4 };

/* ---- parsing ---- */

bool label_is_level(struct slice word) {
    static const char *const levels[] = { "err",     "inf",    "wrn",    "dbg",    "log",
                                          "info",    "warn",   "crit",   "note",   "error",
                                          "debug",   "trace",  "fatal",  "panic",  "alert",
                                          "notice",  "severe", "stdout", "stderr", "warning",
                                          "critical" };
    if (word.length == 1)
        return strchr("IWEF", *word.data) != NULL;

    for (size_t i = 0; word.length > 0 && i < COUNT_OF(levels); i++) {
        if ((*word.data | 0x20) == *levels[i] && strlen(levels[i]) == word.length &&
            strncasecmp(word.data, levels[i], word.length) == 0)
            return true;
    }

    return false;
}

/* Returns the end of a name such as "db1", "root@10.0.0.1" or "db1:6379". */
static const char *skip_word(const char *at) {
    const char *first = at;
    while (at - first < LABEL_BYTES_MAX &&
           (is_word_char(*at) || (unsigned char)*at >= 0x80 ||
            (at > first && (*at == '.' || *at == '-' || *at == '@' || *at == '/' || *at == '#'))))
        at++;
    if (at == first || *at != ':')
        return at;

    /* A shorter or longer number begins a date. */
    const char *end = skip_digits(at + 1);
    const bool is_port = end - at > 3 && end - at <= 6 &&
                         (is_blank(*end) || *end == ']' || (*end == ':' && is_blank(end[1])));
    return is_port ? end : at;
}

/* Returns the end of the separator at `at`, such as ": ", "] " or " - ", or NULL. */
static const char *skip_separator(const char *at) {
    const char *first = skip_blanks(at), *end = first + strspn(first, ":|])>=-,;");
    return end > first && (*first != '=' || first > at) ? end : NULL;
}

/* A name has a letter or is an IPv4 address.  Other numbers count lines, seconds or processes. */
static bool is_name(struct slice word) {
    int dots = 0;
    for (size_t i = 0; i < word.length; i++) {
        if (is_letter(word.data[i]) || (unsigned char)word.data[i] >= 0x80)
            return !label_is_level(word);
        dots += word.data[i] == '.';
    }

    return dots == 3;
}

static bool is_thread(struct slice name) {
    return slice_equals_string(name, "main") || text_find(name.data, name.length, "thread") >= 0;
}

struct label label_parse(const char *line, const char *timestamp) {
    const char *start = skip_blanks(line);
    const bool has_bracket = *start == '[' || *start == '(' || *start == '<';
    start = skip_blanks(start + has_bracket);
    const char *name_end = skip_word(start);
    if ((timestamp != NULL && name_end >= timestamp) || !is_name(slice_between(start, name_end)))
        return (struct label){};

    /* Further words belong to it if a separator follows them, as in "node 1: ", or if they are
     * names before the timestamp. */
    const char *end = name_end;
    for (int words = 1; words < LABEL_WORDS_MAX && *end == ' '; words++) {
        const struct slice word = slice_between(end + 1, skip_word(end + 1));
        end = word.data + word.length;
        if (word.length == 0 || (word.length > 1 && label_is_level(word)) ||
            (timestamp != NULL && end >= timestamp))
            break;

        const char *after = skip_separator(end);
        if ((after != NULL && is_blank(*after)) ||
            (timestamp != NULL && is_blank(*end) && is_name(word)))
            name_end = end;
    }

    const struct slice name = slice_between(start, name_end);
    const char *after = skip_separator(name_end);
    if (after == NULL && !is_blank(*name_end))
        return (struct label){};
    return (struct label){ name, skip_blanks(after != NULL ? after : name_end),
                           has_bracket && is_thread(name) };
}

/* ---- naming ---- */

static bool shows_role_change(const struct log *log) {
    for (size_t i = 0; i < log->fact_count; i++) {
        if ((log->facts[i].rule->meanings & MEANS_CHANGE) != 0)
            return true;
    }

    return false;
}

/* Returns how many labels tell apart the writers of the logs in [first, end) that have this source.
 * That is none unless every line has one of several labels, or roles change under several and many
 * lines have one.  A few may just follow the unfinished output of another program. */
static size_t count_writers(const struct log *first, const struct log *end, const char *source) {
    size_t count = 0, labels = 0, with_roles = 0;
    uint64_t lines = 0, labelled_lines = 0;
    for (const struct log *log = first; log < end; log++) {
        const bool has_label = *log->label != '\0';
        if (log->source != source || (!log->has_time && !has_label))
            continue;

        count++;
        labels += has_label;
        with_roles += shows_role_change(log);
        lines += log->timed_lines;
        labelled_lines += has_label ? log->timed_lines : 0;
    }

    const bool is_common = labelled_lines * LABELLED_ONE_IN >= lines;
    return count > 1 && (labels == count || (with_roles > 1 && is_common)) ? labels : 0;
}

/* Returns true if another file, whose name says that it is another node's, has the same label. */
static bool is_shared(const struct log *logs, size_t count, const struct log *log) {
    for (const struct log *other = logs; other < logs + count; other++) {
        if (other->label == log->label &&
            (other->stem != log->stem || other->source != log->source))
            return true;
    }

    return false;
}

static const char *qualified_name(const char *owner, const char *label, struct pool *names) {
    char *text;
    if (asprintf(&text, "%s/%s", owner, label) < 0)
        out_of_memory();

    const char *name = pool_intern(names, slice_of(text));
    free(text);
    return name;
}

void label_name_sources(struct log *logs, size_t count, struct pool *names) {
    const char **sources = xcalloc(count + 1, sizeof *sources);
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && logs[end].file == logs[first].file)
            end++;

        for (size_t i = first; i < end; i++) {
            const struct log *log = &logs[i];
            const char *owner = *log->source != '\0' ? log->source : log->stem;
            const size_t writers = count_writers(&logs[first], &logs[end], log->source);
            /* A line without a label may be from any of several writers. */
            if (writers == 0 || (writers > 1 && *log->label == '\0'))
                continue;

            if (*log->label == '\0')
                sources[i] = owner;
            else if (is_shared(logs, count, log))
                sources[i] = qualified_name(owner, log->label, names);
            else
                sources[i] = log->label;
        }
    }

    for (size_t i = 0; i < count; i++) {
        if (sources[i] != NULL)
            logs[i].source = sources[i];
        else
            logs[i].label = "";
    }

    free(sources);
}
