#include "tui/words.h"

#include <string.h>

#include "tui/draw/picture.h"
#include "tui/choices.h"
#include "tui/library.h"
#include "tui/link.h"
#include "tui/moved.h"
#include "tui/next.h"
#include "tui/pages/pages.h"
#include "tui/remember.h"
#include "tui/save.h"
#include "tui/terminal/display.h"
#include "tui/time.h"
#include "tui/worlds.h"

/* ---- names that can follow ---------------------------------------------------------- */

static const char *no_name(int i) {
    (void)i;
    return NULL;
}

static const char *name_of_nothing(int i) {
    return i == 0 ? "nothing" : NULL;
}

/* ---- what they do ----------------------------------------------------------------------- */

static void refuse_rest(struct dashboard *d, const char *rest, const char *why) {
    prompt_refuse(d, (int)(rest - d->prompt.line.text), why);
}

static bool is_word(const char *rest, const char *word) {
    const size_t length = strlen(word);
    return strncmp(rest, word, length) == 0 && rest[length + strspn(rest + length, " ")] == '\0';
}

/* The rest of the line without the blanks at its end. */
static void copy_rest(const char *rest, char *out, size_t bytes) {
    size_t length = strlen(rest);
    while (length > 0 && rest[length - 1] == ' ') length--;
    struct text text = text_in(out, bytes);
    text_add_n(&text, rest, length);
}

static void word_play(struct dashboard *d, const char *rest) {
    char name[TYPED_BYTES], why[ANSWER_BYTES];
    copy_rest(rest, name, sizeof name);
    if (!library_play(d, name, why)) refuse_rest(d, rest, why);
}

static void word_open(struct dashboard *d, const char *rest) {
    char name[TYPED_BYTES], why[ANSWER_BYTES];
    copy_rest(rest, name, sizeof name);
    if (!next_open(d, name, why)) refuse_rest(d, rest, why);
}

/* False: refused, and the line is there to be put right. */
static bool read_settings(struct dashboard *d, const char *rest, struct settings *out) {
    struct statement_error error;
    if (settings_parse(out, rest, &error)) return true;
    refuse_rest(d, rest + error.column - 1, error.message);
    return false;
}

static void word_restart(struct dashboard *d, const char *rest) {
    char why[ANSWER_BYTES];
    struct settings over;
    if (read_settings(d, rest, &over) && !next_again(d, &over, why)) refuse_rest(d, rest, why);
}

static void word_beside(struct dashboard *d, const char *rest) {
    char why[ANSWER_BYTES];
    struct settings over;
    struct statement_error error;
    if (is_word(rest, "off")) worlds_close(d);
    else if (*rest == '\0') key_worlds_choose(d, 0);
    else if (!beside_parse(&over, rest, &error))
        refuse_rest(d, rest + error.column - 1, error.message);
    else if (!worlds_choose(d, &over, why)) refuse_rest(d, rest, why);
}

bool words_settings(struct dashboard *d, const char *line) {
    const size_t length = strcspn(line, " ");
    for (int i = 0; i < SETTING_COUNT; i++) {
        const char *word = setting_word((enum setting)i);
        if (i == SETTING_NAME || strlen(word) != length || memcmp(line, word, length) != 0)
            continue;
        if (command_by_word(word) != COMMAND_COUNT) { /* `drift A 5000` is one, `drift 5000` not */
            struct settings over;
            struct statement_error error;
            if (!settings_parse(&over, line, &error)) return false;
        }
        word_restart(d, line);
        return true;
    }
    return false;
}

static void word_stop(struct dashboard *d, const char *rest) {
    if (*rest != '\0') refuse_rest(d, rest, "expected nothing more: stop");
    else library_stop(d);
}

static void word_until(struct dashboard *d, const char *rest) {
    struct statement_error error;
    struct condition wanted;
    if (is_word(rest, "off")) {
        d->until.active = false;
    } else if (*rest != '\0') { /* else it is only asked for */
        if (!condition_parse(rest, d->view->nodes, &wanted, &error)) {
            refuse_rest(d, rest + error.column - 1, error.message);
            return;
        }
        until_set(&d->until, &wanted, d->view->state, d->now_us);
    }
    struct text words = answer_begin(d, false);
    until_say(&d->until, &words);
}

static void word_save(struct dashboard *d, const char *rest) {
    char path[TYPED_BYTES], why[ANSWER_BYTES];
    copy_rest(rest, path, sizeof path);
    if (!save_scenario(d, path, why)) refuse_rest(d, rest, why);
}

static void word_link(struct dashboard *d, const char *rest) {
    if (*rest != '\0') refuse_rest(d, rest, "expected nothing more: link");
    else if (!link_to_page(d)) link_to_terminal(d);
}

static void word_save_screen(struct dashboard *d, const char *rest) {
    char path[TYPED_BYTES], why[ANSWER_BYTES];
    copy_rest(rest, path, sizeof path);
    if (!save_screen(d, path, why)) refuse_rest(d, rest, why);
}

/* What can be remembered, too. */
static void word_choice(struct dashboard *d, const char *rest) {
    struct choice choice;
    struct statement_error error;
    (void)rest;
    if (!choice_parse(d->prompt.line.text, (size_t)d->prompt.line.length, &choice, &error)) {
        prompt_refuse(d, (int)error.column - 1, error.message);
    } else if (choice.kind == CHOICE_SPEED) {
        (void)set_speed(d, choice.speed_permille);
    } else if (choice.kind == CHOICE_THEME) {
        d->theme = choice.theme;
        display_theme(d->theme);
    } else {
        keys_swap(choice.key[0], choice.key[1]);
        struct text words = answer_begin(d, false);
        keys_say(choice.key[0], choice.key[1], &words);
    }
}

static void word_keys(struct dashboard *d, const char *rest) {
    if (*rest != '\0') {
        word_choice(d, rest);
        return;
    }
    struct text words = answer_begin(d, false);
    int count = 0;
    for (int one, other; keys_moved(count, &one, &other); count++) {
        text_addf(&words, "%s%c %c", count == 0 ? "swapped: " : ", ", one, other);
    }
    if (count == 0) text_add(&words, "no keys are swapped; `key x K` swaps x and K");
}

static void word_remember(struct dashboard *d, const char *rest) {
    char why[ANSWER_BYTES];
    const bool nothing = is_word(rest, "nothing");
    if (*rest != '\0' && !nothing) refuse_rest(d, rest, "expected nothing more, or `nothing`");
    else if (!remember(d, nothing, why)) refuse_rest(d, rest, why);
}

static void word_forget(struct dashboard *d, const char *rest) {
    if (*rest != '\0') refuse_rest(d, rest, "expected nothing more: forget");
    else forget_done(d);
}

static void word_projector(struct dashboard *d, const char *rest) {
    if (*rest != '\0') {
        refuse_rest(d, rest, "expected nothing more: projector");
        return;
    }
    d->projector = !d->projector;
    tell_pace(d);
}

/* What a key does, too. */
static void word_key(struct dashboard *d, const char *rest) {
    const char *word = d->prompt.line.text + strspn(d->prompt.line.text, " ");
    if (*rest != '\0') refuse_rest(d, rest, "expected nothing more");
    else if (*word == 'p') key_pause(d, ' ');
    else if (*word == 'u') key_undo(d, 'z');
    else key_quit(d, CODE_NONE);
}

/* ---- the table ------------------------------------------------------------------------------ */

const struct own_word own_words[] = {
#define X(word, function, name, syntax, help) { word, function, name, syntax, help },
    OWN_WORDS(X)
#undef X
};
const int own_word_count = sizeof own_words / sizeof own_words[0];

const struct own_word *words_find(const char *line) {
    for (int i = 0; i < own_word_count; i++) {
        const size_t length = strlen(own_words[i].word);
        if (strcspn(line, " ") == length && memcmp(line, own_words[i].word, length) == 0)
            return &own_words[i];
    }
    return NULL;
}

bool words_suit(const struct dashboard *d, const struct own_word *own) {
    if (!d->view->header.elect.logs) return true;
    if (own == NULL) return false;
    return own->function == word_save_screen || own->function == word_choice ||
           own->function == word_keys || own->function == word_remember ||
           own->function == help_open || (own->function == word_key && own->word[0] != 'u');
}

/* ---- completion ------------------------------------------------------------------------------ */

void words_complete(const struct line *line, uint8_t nodes, struct candidates *out) {
    const char *text = line->text, *word = text + strspn(text, " ");
    const struct own_word *own = words_find(word);
    const size_t cursor = (size_t)line->cursor, begin = (size_t)(word - text);
    if (own != NULL && cursor > begin + strlen(own->word)) { /* behind one of our words */
        const char *rest = word + strlen(own->word);
        rest += strspn(rest, " ");
        const size_t from = (size_t)(rest - text);
        memset(out, 0, sizeof *out);
        out->start = from < cursor ? from : cursor;
        if (own->function == word_until) {
            const size_t typed = cursor - out->start;
            condition_complete(rest, typed, nodes, out);
            if (out->start == 0) candidates_offer(out, "off", rest, typed);
            out->start += from;
            return;
        }
        if (own->function == word_beside || own->function == word_restart) {
            const size_t typed = cursor - out->start;
            settings_complete(rest, typed, out);
            for (int i = 0; out->start == 0 && typed > 0 && own->name(i) != NULL; i++)
                candidates_offer(out, own->name(i), rest, typed);
            out->start += from;
            return;
        }
        struct text hint = text_in(out->hint, sizeof out->hint);
        text_addf(&hint, "%s: %s", own->syntax, own->help);
        for (uint8_t i = 0; own->function == exec_open && i < nodes; i++) {
            candidates_offer(out, node_name(i), text, cursor);
        }
        for (int i = 0; own->name(i) != NULL; i++) {
            candidates_offer(out, own->name(i), text, cursor);
        }
        return;
    }
    statement_complete(text, (size_t)line->length, cursor, nodes, out);
    if (begin < out->start && out->count == 0) settings_complete(text, cursor, out);
    if (begin < out->start) return; /* our words begin a line */
    for (int i = 0; i < own_word_count; i++) {
        if (own_words[i].help[0] != '\0') candidates_offer(out, own_words[i].word, text, cursor);
    }
    for (int i = 0; i < SETTING_COUNT; i++) {
        if (i != SETTING_NAME) candidates_offer(out, setting_word((enum setting)i), text, cursor);
    }
}
