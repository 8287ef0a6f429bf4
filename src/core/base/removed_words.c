/* The table of removed words.  CHANGELOG.md lists them by version. */
#include "core/base/removed_words.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/reader.h"
#include "core/base/text.h"

#define NO_REPLACEMENT "it has no replacement"
#define ADVICE_KEY(topic) "# remedy " topic ":", .new_name = "# advice " topic ":"
#define APP_ADVICE_KEYS "use a key `# advice app-...:` (ringleader help adapter)"

static const struct removed_word removed_words[] = {
    { PLACE_OPTION, "--beside", .new_name = "--compare" },
    { PLACE_OPTION, "--tell", .new_name = "--send" },
    { PLACE_OPTION, "--no-color", .instead = "use NO_COLOR=1 or `--theme mono`" },
    { PLACE_OPTION, "--view", .instead = NO_REPLACEMENT },

    { PLACE_SETTING, "patience", .new_name = "wait-timeout" },
    { PLACE_SETTING, "outside-client", .new_name = "external-client" },
    { PLACE_SETTING, "tells", .new_name = "sends" },
    { PLACE_SETTING, "lasting", .new_name = "permanent-faults" },
    { PLACE_SETTING, "beside", .instead = "use the option `--compare`" },
    { PLACE_SETTING, "links", .instead = "use `skip` in the file of `--expected`" },
    { PLACE_SETTING, "atomic-replies", .instead = NO_REPLACEMENT },
    { PLACE_SETTING, "whole-answers", .instead = NO_REPLACEMENT },

    { PLACE_ELECTION_RULE, "term-at-once", .new_name = "immediate-term" },

    { PLACE_CONDITION, "no split brain",
      .instead = "every run is checked for it, and `overlap` sets the limit" },
    { PLACE_CONDITION, "no new log", .instead = "use `no log`, which covers the whole run" },
    { PLACE_CONDITION, "never fenced", .instead = NO_REPLACEMENT },
    { PLACE_CONDITION, "no writes", .instead = NO_REPLACEMENT },
    { PLACE_CONDITION, "action fails", .instead = NO_REPLACEMENT },

    { PLACE_AFTER_UNPLUG, "ifdown", .instead = "use `unplug` without it" },
    { PLACE_PEER, "outside", .new_name = "external" },
    { PLACE_ACTION, "restore", .new_name = "restore-snapshot" },

    { PLACE_LOG_RULE, "says", .new_name = "message" },
    { PLACE_LOG_RULE, "play", .new_name = "reproduce" },
    { PLACE_LOG_RULE, "least", .new_name = "min" },
    { PLACE_LOG_RULE, "rival", .new_name = "other-leader" },
    { PLACE_LOG_SETTING, "borrows", .new_name = "includes" },
    { PLACE_LOG_SETTING, "relies on", .new_name = "depends on" },

    /* These are whole keys, and `once` has its values, so that no ordinary comment matches. */
    { PLACE_ADAPTER_METADATA, "# outside-client:", .new_name = "# external-client:" },
    { PLACE_ADAPTER_METADATA, "# left-out:", .new_name = "# dropped:" },
    { PLACE_ADAPTER_METADATA, "# once: before-start", .new_name = "# setup-steps: before-start" },
    { PLACE_ADAPTER_METADATA, "# once: after-start", .new_name = "# setup-steps: after-start" },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("lost-writes") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("lost-on-restart") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("split-brain") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("downtime") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("app-blocked") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("app-old-primary") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("app-silent-node") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("app-one-address") },
    { PLACE_ADAPTER_METADATA, ADVICE_KEY("proxy-sessions") },
    { PLACE_ADAPTER_METADATA, "# remedy app-waits:", .instead = APP_ADVICE_KEYS },
    { PLACE_ADAPTER_METADATA, "# remedy app-errors:", .instead = APP_ADVICE_KEYS },
    { PLACE_ADAPTER_METADATA, "# remedy no-proxy:", .instead = APP_ADVICE_KEYS },
};

static bool is_blank(char c) {
    return c == ' ' || c == '\t';
}

/* A space in `phrase` matches any blanks. */
static bool begins_with_phrase(const char *text, size_t length, const char *phrase) {
    const char *end = text + length;
    for (; *phrase != '\0'; phrase++) {
        if (text == end || (*phrase == ' ' ? !is_blank(*text) : *text != *phrase))
            return false;

        text++;
        while (*phrase == ' ' && text < end && is_blank(*text))
            text++;
    }

    return text == end || is_blank(*text) || *text == '=';
}

const struct removed_word *removed_word_find(enum word_place place, const char *text,
                                             size_t length) {
    for (size_t i = 0; i < COUNT_OF(removed_words); i++) {
        const struct removed_word *row = &removed_words[i];
        if (row->place == place && begins_with_phrase(text, length, row->phrase))
            return row;
    }

    return NULL;
}

void removed_word_describe(const struct removed_word *self, struct text *out) {
    if (self->new_name != NULL)
        text_appendf(out, "`%s` was renamed to `%s`", self->phrase, self->new_name);
    else
        text_appendf(out, "`%s` was removed: %s", self->phrase, self->instead);
}

bool removed_word_reject(struct reader *in, enum word_place place) {
    const struct removed_word *removed =
        reader_has_word(in)
            ? removed_word_find(place, in->text + in->word_start, in->length - in->word_start)
            : NULL;
    if (removed == NULL)
        return false;

    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    removed_word_describe(removed, &message);
    (void)reader_fail_with(in, message.data);
    return true;
}
