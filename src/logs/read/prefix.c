/* Finds a stamp behind a prefix of no known form, and the writer's name in that prefix. */
#include "logs/read/prefix.h"

#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"
#include "logs/read/words.h"

/* ---- where a prefix ends --------------------------------------------------------------------- */

struct slice prefix_next_stamp(const char *at, const char *limit, struct stamp *out) {
    for (char before = ' '; at < limit; before = *at++) {
        if (!is_digit(*at) && !is_upper(*at))
            continue;
        /* Only a year is distinct enough to be recognised at the end of a word. */
        if (is_digit(before) || (is_letter(before) && skip_digits(at) != at + 4))
            continue;

        const char *end = timestamp_read(at, out);
        if (end != NULL && (out->form != STAMP_CLOCK || out->grain_us < US_PER_S))
            return slice_between(at, end);
    }

    return (struct slice){ 0 };
}

/* "log" of "kubernetes.log". */
static struct slice last_component(struct slice key) {
    const char *dot = memrchr(key.data, '.', key.length);
    return dot != NULL ? slice_between(dot + 1, key.data + key.length) : key;
}

/* Does `=` or `":` follow the word? */
static bool is_key(struct slice word) {
    const char *end = word.data + word.length;
    return *end == '=' || (*end == '"' && end[1] == ':');
}

bool prefix_announces_time(struct slice text, const char *programs) {
    struct slice last = { 0 };
    int words = 0;
    for (struct slice word; (word = word_next(&text)).length > 0; words++)
        last = word;
    if (words == 0)
        return false;

    const char *end = last.data + last.length;
    if (is_key(last) && end[1] != '=')
        return !word_among(last_component(last),
                           "time ts t timestamp date log line message msg textpayload ");

    const bool is_caption = words > 1 && *end == ':' && !word_is_numbered(last) &&
                            !word_is_level(last) && !word_is_generic(last, programs) &&
                            !word_among(last, "message ");
    return is_caption || word_is_prose(last) || word_among(last, "built ");
}

bool prefix_is_plausible(struct slice text, const char *programs) {
    enum { PLAIN_WORDS_MAX = 4 }; /* in a row, with one blank after each */
    int plain_words = 0;

    for (struct slice rest = text, word; (word = word_next(&rest)).length > 0;) {
        const bool is_plain = word.data[word.length] == ' ' && !word_is_numbered(word);
        plain_words = is_plain ? plain_words + 1 : 0;
        if (plain_words > PLAIN_WORDS_MAX || (is_plain && word_is_prose(word)))
            return false;
    }

    return !prefix_announces_time(text, programs);
}

/* ---- labels ---------------------------------------------------------------------------------- */

/* Docker Swarm's SERVICE.SLOT.TASK@HOST has a new task after each restart. */
static struct slice without_task(struct slice word) {
    const char *dot = memrchr(word.data, '.', word.length);
    return dot != NULL && word.data[word.length] == '@' ? slice_between(word.data, dot) : word;
}

/* Is this word of `text` a label?  `key` is the word before it, if that is a key. */
static bool is_label(struct slice text, struct slice key, struct slice word) {
    const char before = word.data > text.data ? word.data[-1] : ' ';
    const char after = word.data[word.length];
    if (key.length > 0)
        return word_among(last_component(key), "pod pod_name host hostname node instance name "
                                               "container container_name ");

    /* These are a part of the program's own line: the role in "12:M", and the tag of a stamp. */
    const bool is_tag = timestamp_may_follow_tag(skip_lower(word.data));
    if ((before == ':' && word.length == 1) || is_tag || !word_is_name(word))
        return false;
    /* So is a place in its source code, "main.go:12". */
    const struct slice extension = last_component(word);
    if (after == ':' && extension.length < word.length &&
        word_among(extension, "go c cc cpp py java rs "))
        return false;

    /* Without a number, "[main]" is rather a thread, "agent(resource)" a program, and "Starting"
     * the beginning of a sentence. */
    const bool is_enclosed =
        (before == '[' && after == ']') || after == '(' ||
        (before == '(' && word.data - 1 > text.data && is_lower(word.data[-2]));
    return word_is_numbered(word) || (is_lower(*word.data) && !is_enclosed);
}

/* The number that completes a name, as in "[node 1]", "db #2:" and "Server 3 |"; or an empty
 * slice.  `rest` is the text after the word. */
static struct slice number_of_name(struct slice word, struct slice rest) {
    enum { DIGITS_MAX = 3 };
    const char *gap = rest.data;
    const struct slice number = word_next(&rest);
    if (number.length == 0 || number.length > DIGITS_MAX || skip_digits(number.data) != rest.data)
        return (struct slice){ 0 };

    const struct slice between = slice_between(gap, number.data);
    const bool is_attached =
        slice_is(between, " ") || slice_is(between, " #") || slice_is(between, "#");
    /* "12:M " is a process, and "10:00" a time. */
    const char *after = rest.data;
    const bool is_more =
        *after == ':' && (is_digit(after[1]) || (is_upper(after[1]) && after[2] == ' '));
    if (!is_attached || is_more || !word_is_name(word) || word_is_numbered(word))
        return (struct slice){ 0 };

    /* These words count other things than nodes. */
    if (word_among(word, "task job step attempt try cpu core process port "))
        return (struct slice){ 0 };

    /* Unless the word is one for a machine, a number that nothing closes may be that of the line.
     */
    const bool is_closed = strchr("]):>|\t", after[strspn(after, " ")]) != NULL;
    return is_closed || word_among(word, MACHINES) ? number : (struct slice){ 0 };
}

void prefix_add_labels(struct text *labels, struct slice text) {
    struct slice key = { 0 };
    for (struct slice rest = text, word; (word = word_next(&rest)).length > 0;) {
        if (is_key(word)) {
            key = word;
            continue;
        }

        const struct slice number = number_of_name(word, rest);
        if (is_label(text, key, word) || (number.length > 0 && key.length == 0)) {
            const struct slice label = without_task(word);
            if (labels->length > 0)
                text_add_char(labels, ' ');
            text_add_n(labels, label.data, label.length);
            if (number.length > 0) {
                text_add_char(labels, '-');
                text_add_n(labels, number.data, number.length);
                (void)word_next(&rest);
            }
        }

        key.length = 0;
    }
}

/* ---- which label is the writer --------------------------------------------------------------- */

/* How many of the lists have this label. */
static size_t lists_with(struct slice label, const char *const *all, size_t count) {
    size_t found = 0;
    for (size_t i = 0; i < count; i++) {
        struct slice rest = slice_of(all[i]), word;
        do
            word = word_next(&rest);
        while (word.length > 0 && !slice_equal(word, label));
        found += word.length > 0;
    }

    return found;
}

/* How likely a label is the writer's name, the least first.  A plain word that differs beside a
 * numbered one that does not is a container of one pod. */
enum rank { NO_NAME, PLAIN, PLAIN_DIFFERS, NUMBERED, POD, NUMBERED_DIFFERS, POD_DIFFERS };

static enum rank rank_of(struct slice label, const char *const *all, size_t count,
                         const char *programs) {
    const size_t lists = lists_with(label, all, count);
    const bool differs = lists < count;
    if (word_is_numbered(label) && word_has_program(label, programs))
        return differs ? POD_DIFFERS : POD;
    if (word_is_numbered(label))
        return differs ? NUMBERED_DIFFERS : NUMBERED;
    if (word_is_generic(label, programs) || (lists == 0 && count > 0))
        return NO_NAME;

    return differs ? PLAIN_DIFFERS : PLAIN;
}

struct slice prefix_writer(const char *labels, const char *const *all, size_t count,
                           bool has_counter, const char *programs) {
    struct slice best = { labels, 0 };
    enum rank best_rank = NO_NAME;

    for (struct slice rest = slice_of(labels), word; (word = word_next(&rest)).length > 0;) {
        const enum rank rank = rank_of(word, all, count, programs);
        if (rank <= best_rank || (has_counter && lists_with(word, all, count) <= 1))
            continue;
        best = word;
        best_rank = rank;
    }

    return best;
}
