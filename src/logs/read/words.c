/* Classifies the words that tools and people put around log lines. */
#include "logs/read/words.h"

#include <string.h>

#include "core/base/macros.h"
#include "logs/read/slice.h"

#define ANY_LOG                                                                                    \
    "paste pasted log logs out output stdin stdout stderr all both combined merged cluster "       \
    "excerpt snippet issue report incident outage export dump journal syslog messages error "      \
    "debug server servers nodes pods default main tmp kibana grafana loki stern docker compose "

static bool is_name_char(char c) {
    return is_word_char(c) || c == '.' || c == '-';
}

static bool is_alphanumeric(char c) {
    return is_letter(c) || is_digit(c);
}

/* Consumes the next run of characters that belong together, from a letter or digit on. */
static inline struct slice next_run(struct slice *text, bool (*belongs)(char)) {
    if (text->length == 0)
        return *text;

    const char *from = text->data, *end = from + text->length;
    while (from < end && !is_alphanumeric(*from))
        from++;

    const char *to = from;
    while (to < end && belongs(*to))
        to++;
    while (to > from && !is_alphanumeric(to[-1]))
        to--;

    *text = slice_between(to, end);
    return slice_between(from, to);
}

struct slice word_next(struct slice *text) {
    return next_run(text, is_name_char);
}

/* The parts of "my-etcd_0" are "my", "etcd" and "0". */
static struct slice next_part(struct slice *word) {
    return next_run(word, is_alphanumeric);
}

/* How many of its characters are in this set. */
static size_t count_of(struct slice word, const char *set) {
    size_t count = 0;
    for (size_t i = 0; i < word.length; i++)
        count += strchr(set, word.data[i]) != NULL;
    return count;
}

static struct slice without_number(struct slice word) {
    while (word.length > 0 && !is_letter(word.data[word.length - 1]))
        word.length--;
    return word;
}

bool word_among(struct slice word, const char *words) {
    char lower[16];
    if (word.length == 0 || word.length > sizeof lower)
        return false;

    for (size_t i = 0; i < word.length; i++)
        lower[i] = is_upper(word.data[i]) ? (char)(word.data[i] - 'A' + 'a') : word.data[i];
    return slice_among((struct slice){ lower, word.length }, words);
}

bool word_is_level(struct slice word) {
    if (word.length == 1)
        return strchr("IWEF", *word.data) != NULL;

    /* This is asked of nearly every line, so only the levels of the right length are tried. */
    static const char *const by_length[] = { [3] = "err inf wrn dbg log ",
                                             [4] = "info warn crit note ",
                                             [5] = "error debug trace fatal panic alert ",
                                             [6] = "notice severe stdout stderr ",
                                             [7] = "warning ",
                                             [8] = "critical " };
    return word.length >= 3 && word.length < COUNT_OF(by_length) &&
           is_letter(word.data[word.length - 1]) && word_among(word, by_length[word.length]);
}

bool word_is_prose(struct slice word) {
    return word_among(word, "at on in of to is was the for from since until before after than by "
                            "and with around about ");
}

bool word_is_address(struct slice word) {
    return word.length >= strlen("1.1.1.1") && count_of(word, ".") == 3 &&
           count_of(word, "0123456789.") == word.length;
}

/* Is it a hash, a UUID, or a key in base 64? */
static bool is_random(struct slice word) {
    enum { HASH_BYTES_MIN = 8, CASE_CHANGES_MIN = 3 };
    int case_changes = 0;
    for (size_t i = 1; i < word.length; i++)
        case_changes += is_upper(word.data[i]) && !is_upper(word.data[i - 1]);

    return word.length >= HASH_BYTES_MIN &&
           (case_changes >= CASE_CHANGES_MIN || count_of(word, "0123456789abcdef-") == word.length);
}

bool word_is_name(struct slice word) {
    if (word.length == 0 || !is_letter(*word.data))
        return word_is_address(word);
    if (word_is_level(word) || is_random(word))
        return false;

    for (struct slice rest = word; rest.length > 0;) {
        if (word_among(without_number(next_part(&rest)), "thread goroutine "))
            return false;
    }

    return !word_among(without_number(word), "pid tid conn req request seq line l row id event ");
}

/* Does a digit stand for the letters between the first and the last, as in "k8s"? */
static bool is_numeronym(struct slice word) {
    return word.length == 3 && is_letter(word.data[0]) && is_digit(word.data[1]) &&
           is_letter(word.data[2]);
}

bool word_is_numbered(struct slice word) {
    for (struct slice rest = word; rest.length > 0;) {
        const struct slice part = next_part(&rest);
        const bool has_digit = count_of(part, "0123456789") > 0;
        if (part.length == 1 || (has_digit && !is_numeronym(part)))
            return true;
    }

    return false;
}

bool word_has_program(struct slice word, const char *programs) {
    while (word.length > 0) {
        if (word_among(without_number(next_part(&word)), programs))
            return true;
    }
    return false;
}

bool word_is_generic(struct slice word, const char *programs) {
    while (word.length > 0) {
        const struct slice part = next_part(&word);
        if (!word_among(part, programs) && !word_among(part, ANY_LOG))
            return false;
    }
    return true;
}

bool word_fits_any_log(struct slice word) {
    return word_is_generic(word, "");
}
