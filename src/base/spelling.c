/* The one table of earlier spellings.  A word means the same wherever it stands, so the table does
 * not say whether it is an option, a statement or a value. */
#include "base/spelling.h"

#include <string.h>

#include "base/macros.h"
#include "base/text.h"

static const struct spelling {
    const char *earlier, *current;
    bool stays_in_data; /* traces and JSON still have the earlier one */
} spellings[] = {
    /* Statements, roles and kinds of random faults. */
    { "stall", "pause", true },
    { "wake", "resume", true },
    { "mid-duty", "before-write", true },
    { "stalled", "paused", false },
    { "standing", "pre-candidate", false },

    /* Settings, options and their values. */
    { "stand", "pre-vote-interval", false },
    { "promise", "vote-timeout", true },
    { "shipped", "default", true },
    { "stalls", "pauses", true },
    { "judge", "require", false },
    { "no-shorten", "no-shrink", false },

    /* Rules that --break switches off. */
    { "self-promise", "own-vote-timeout", true },
    { "abstain", "wait-after-revive", true },
    { "lease-within-promise", "lease-within-votes", true },
    { "home-term", "reply-term", true },
    { "home-quorum", "reply-quorum", true },
    { "hold-off", "membership-delay", true },
    { "free-to-pass", "leader-stickiness", true },
    { "elected-timeout", "candidate-timeout", true },
    { "need", "higher-term", true },
    { "need-when-free", "higher-term-when-free", true },
    { "election-quorum", "pre-vote-quorum", true },
    { "directly", "direct-messages", true },
    { "stand-last", "resigned-goes-last", true },

    /* Built-in scenarios. */
    { "stalled-leader-wakes", "paused-leader-resumes", false },
    { "hand-over", "leader-resigns", false },
    { "two-worlds", "two-clusters", false },
};

/* Is text[0, length) exactly this string? */
static bool is_string(const char *text, size_t length, const char *string) {
    return strlen(string) == length && memcmp(text, string, length) == 0;
}

/* Returns the row whose current spelling is word[0, length), or NULL. */
static const struct spelling *find_current(const char *word, size_t length) {
    for (size_t i = 0; i < COUNT_OF(spellings); i++) {
        if (is_string(word, length, spellings[i].current))
            return &spellings[i];
    }

    return NULL;
}

const char *spelling_current(const char *word) {
    for (size_t i = 0; i < COUNT_OF(spellings); i++) {
        if (text_equal(word, spellings[i].earlier))
            return spellings[i].current;
    }

    return word;
}

const char *spelling_earlier(const char *word) {
    const struct spelling *row = find_current(word, strlen(word));
    return row != NULL ? row->earlier : NULL;
}

bool spelling_is_earlier(const char *typed, size_t typed_length, const char *word,
                         size_t word_length) {
    const struct spelling *row = find_current(word, word_length);
    return row != NULL && is_string(typed, typed_length, row->earlier);
}

const char *spelling_in_data(const char *word) {
    const struct spelling *row = find_current(word, strlen(word));
    return row != NULL && row->stays_in_data ? row->earlier : word;
}
