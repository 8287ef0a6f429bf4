/* Whose log does a command print?  Only a guess: a host in the lines themselves counts more. */
#include <string.h>

#include "run/logs/feeds.h"
#include "run.h"

enum { COMMAND_WORDS_MAX = 64 };

/* Of a command up to its first pipe or redirection; quotes are taken for blanks. */
struct command_words {
    char text[PROGRAM_COMMAND_BYTES];
    const char *at[COMMAND_WORDS_MAX];
    int count;
};

static void split(const char *command, const char *blanks, struct command_words *out) {
    char *rest = NULL;
    text_copy(out->text, sizeof out->text, command);
    out->text[strcspn(out->text, "|>")] = '\0';
    out->count = 0;
    for (const char *word = strtok_r(out->text, blanks, &rest);
         word != NULL && out->count < COMMAND_WORDS_MAX; word = strtok_r(NULL, blanks, &rest))
        out->at[out->count++] = word;
}

static const char *behind_last(const char *word, char sign) {
    const char *at = strrchr(word, sign);
    return at != NULL ? at + 1 : word;
}

/* list: with blanks around each word. */
static bool is_among(const char *word, const char *list) {
    struct text padded = text_local(40);
    text_addf(&padded, " %s ", word);
    return !padded.cut && strstr(list, padded.at) != NULL;
}

/* The first one that is among these, from `from` on; else words->count. */
static int find(const struct command_words *words, int from, const char *list) {
    while (from < words->count && !is_among(behind_last(words->at[from], '/'), list)) from++;
    return from;
}

/* The first behind word `at` that is no option, and no value of one.
 *   letters, names  the short and the long options that take a value */
static const char *operand(const struct command_words *words, int at, const char *letters,
                           const char *names) {
    while (++at < words->count) {
        const char *word = words->at[at], *letter = strpbrk(word, letters);
        if (word[0] != '-') return word;
        at += word[1] == '-' ? is_among(word + 2, names) : letter != NULL && letter[1] == '\0';
    }
    return NULL;
}

static const char *behind_logs(const struct command_words *words, const char *programs) {
    return operand(words, find(words, find(words, 0, programs), " logs "), "cn",
                   " container context namespace since since-time tail until ");
}

/* Up to its first dot, unless it is an address. */
static void set_name(struct feed *self, const char *word) {
    const char *name = behind_last(word, '/');
    const bool address = name[strspn(name, "0123456789.")] == '\0';
    struct text text = text_in(self->name, sizeof self->name);
    text_add_n(&text, name, address ? strlen(name) : strcspn(name, "."));
}

/* The last word that names a log, else the last that is no option and not about waiting; "". */
static const char *last_name(const struct command_words *words) {
    const char *name = "";
    for (int i = 0; i < words->count; i++) {
        const char *word = words->at[i];
        if (text_equal(word, "sleep") && *name != '\0') i++;
        else if (word[0] != '-' && !text_equal(word, "2") && /* 2>&1 */
                 (strstr(word, ".log") != NULL || strstr(name, ".log") == NULL))
            name = word;
    }
    return name;
}

static void name_command(struct feed *self) {
    struct command_words words;
    split(self->path, " \t\n;&'\"", &words);
    const char *host =
        operand(&words, find(&words, 0, " ssh autossh "), "BbcDEeFIiJLlMmOoPpQRSWw", "");
    const char *word = behind_logs(&words, " kubectl oc ");
    if (word == NULL && host != NULL) word = behind_last(host, '@');
    if (word == NULL) word = behind_logs(&words, " docker podman nerdctl crictl docker-compose ");
    set_name(self, word != NULL ? word : last_name(&words));
}

/* a/etcd.log, b/etcd.log: by the first piece in which it differs from the other. */
static void tell_apart(struct feed *self, const struct feed *other) {
    struct command_words own, others;
    int same = 0;
    split(self->path, " \t\n;&'\"/", &own);
    split(other->path, " \t\n;&'\"/", &others);
    while (same < own.count && same < others.count && text_equal(own.at[same], others.at[same]))
        same++;
    if (same < own.count) set_name(self, own.at[same]);
}

void feeds_name(struct feeds *self) {
    bool alike = self->count > 1;
    for (int i = 0; i < self->count; i++) {
        struct feed *feed = &self->feed[i];
        struct text pipe = text_local(16);
        if (feed->kind == FEED_COMMAND) name_command(feed);
        else set_name(feed, recording_name_pipe(feed->path, i + 1, &pipe));
        alike &= text_equal(feed->name, self->feed[0].name);
    }
    for (int i = 0; i < self->count; i++) {
        struct feed *feed = &self->feed[i];
        struct text name = text_local(16);
        if (alike) tell_apart(feed, &self->feed[i == 0]);
        text_addf(&name, "log%d", i + 1);
        if (feed->name[0] == '\0') set_name(feed, name.at);
    }
}
