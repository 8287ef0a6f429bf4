/* Collects the lines that speak of leaders and elections. */
#include "logs/read/mentions.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

enum { MENTIONS_MAX = 20000 };

/* Lists of the beginnings of words, by their first letter.  Each list ends with NULL. */
typedef const char *const keywords[26][10];

/* These words speak of leaders, or of a cluster that falls apart. */
static keywords of_elections = {
    ['b' - 'a'] = { "brain" }, /* of "split-brain", however that is joined */
    ['c' - 'a'] = { "candidate", "campaign" },
    ['d' - 'a'] = { "demot" },
    ['e' - 'a'] = { "election", "elected", "electing", "expel" },
    ['f' - 'a'] = { "failover", "follower", "fenc" },
    ['i' - 'a'] = { "isolated" },
    ['l' - 'a'] = { "leader", "lease" },
    ['m' - 'a'] = { "master", "majority", "minority" },
    ['n' - 'a'] = { "network partition", "netsplit" },
    ['p' - 'a'] = { "primary", "promot", "prevote" },
    ['q' - 'a'] = { "quorum" },
    ['r' - 'a'] = { "resign" },
    ['s' - 'a'] = { "switchover", "standby", "stepping down", "stepped down", "step down",
                    "stepdown", "splitbrain", "suspect" },
    ['t' - 'a'] = { "takeover" },
    ['u' - 'a'] = { "unreachable" },
    ['v' - 'a'] = { "vote", "voting" },
};

/* These are routine, and count only in a line that warns. */
static keywords of_contact = {
    ['h' - 'a'] = { "heartbeat" },
    ['m' - 'a'] = { "member" },
};

/* The length of the keyword with which this word begins, or 0. */
static size_t keyword_bytes(keywords by_initial, const char *word) {
    for (const char *const *key = by_initial[(*word | 0x20) - 'a']; *key != NULL; key++) {
        if ((word[1] | 0x20) == (*key)[1] && strncasecmp(word, *key, strlen(*key)) == 0)
            return strlen(*key);
    }
    return 0;
}

/* The first keyword at the beginning of a word, or of a part of one as in "becomeLeader". */
static struct slice find_keyword(keywords by_initial, const char *at) {
    while (*at != '\0') {
        if (!is_letter(*at)) {
            at++;
            continue;
        }

        const size_t length = keyword_bytes(by_initial, at);
        if (length > 0)
            return (struct slice){ at, length };
        while (is_upper(*at))
            at++;
        while (is_lower(*at))
            at++;
    }

    return (struct slice){ 0 };
}

/* The part of a line behind its prefix and stamp.  A host may well be called "master-1". */
static const char *message_of(const struct log_line *line) {
    const char *message =
        skip_blanks(line->text.data + (line->bar != SIZE_MAX ? line->bar + 1 : 0));
    if (line->source.length > 0 && strncmp(message, line->source.data, line->source.length) == 0)
        message += line->source.length;

    return message + strspn(message, " \t]\":,|");
}

/* Writes as much of a message as fits into FACT_TEXT_BYTES, and includes the keyword. */
static void quote(const char *message, struct slice keyword, char *out) {
    const struct log_line bare = { .text = slice_of(message), .bar = SIZE_MAX };
    line_excerpt(&bare, keyword, out);
    for (char *tab = out; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';
}

/* Has the message a word that warns? */
static bool warns(const char *message) {
    static const char *const alarms[] = {
        "warn",      "wrn",       "error",     "[err",     "fatal",     "panic",    "fail",
        "exception", "unable",    "timed out", "refused",  "shut",      "stop",     "slow",
        "terminat",  "abort",     "lost",      " timeout", "took ",     " deleted", " expired",
        " killed",   " rejected", " denied",   "cannot ",  "could not "
    };
    for (size_t i = 0; i < COUNT_OF(alarms); i++) {
        if (strcasestr(message, alarms[i]) != NULL)
            return true;
    }
    return false;
}

/* The frames of a stack trace have all kinds of words. */
static bool is_stack_frame(const char *message) {
    return text_starts(message, "at ") || text_starts(message, "File ");
}

/* The word for which a message is worth listing, or an empty slice. */
static struct slice find_topic(const char *message) {
    const struct slice keyword = find_keyword(of_elections, message);
    if (keyword.length > 0 || is_stack_frame(message))
        return keyword;

    const struct slice contact = find_keyword(of_contact, message);
    return contact.length > 0 && warns(message) ? contact : (struct slice){ 0 };
}

bool mentions_may_matter(const struct log_line *line, char *out) {
    const char *message = message_of(line);
    /* Java's loggers name a thread and a class, such as QuorumPeer, before the message. */
    const char *after_class = strstr(message, "] - ");
    const bool matters =
        find_keyword(of_elections, after_class != NULL ? after_class : message).length > 0 ||
        warns(message);
    if (!matters || is_stack_frame(message))
        return false;

    quote(message, (struct slice){ message, 0 }, out);
    return true;
}

bool mentions_add(struct mentions *self, const struct log_line *line, struct mention mention) {
    const char *message = message_of(line);
    const struct slice keyword = find_topic(message);
    if ((keyword.length == 0 && mention.cause.rule == NULL) || self->total++ >= MENTIONS_MAX)
        return true;

    char text[FACT_TEXT_BYTES];
    quote(message, keyword.length > 0 ? keyword : (struct slice){ message, 0 }, text);
    mention.number = self->lines.count;
    mention.text = pool_name(&self->texts, slice_of(text));
    return mention.text != NULL && list_add(&self->lines, mention);
}

static int by_time(const void *left, const void *right) {
    const struct mention *a = left, *b = right;
    return a->at_us != b->at_us ? compare(a->at_us, b->at_us)
                                : compare((int64_t)a->number, (int64_t)b->number);
}

void mentions_sort(struct mentions *self) {
    list_sort(&self->lines, by_time);
}

void mentions_close(struct mentions *self) {
    free(self->lines.data);
    pool_free(&self->texts);
    *self = (struct mentions){ .is_closed = true };
}
