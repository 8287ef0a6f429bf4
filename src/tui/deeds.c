/* Noting what a person does. */
#include "tui/deeds.h"

#include <string.h>

#include "tui/next.h"
#include "tui/pages/pages.h"

/* ---- the words ------------------------------------------------------------------------------- */

void deeds_say_time(int64_t t_us, struct text *out) {
    text_add_decimal(out, t_us, US_PER_S);
    text_add_char(out, 's');
}

void deeds_say_moment(const struct dashboard *d, int64_t t_us, size_t count, struct text *out) {
    const size_t all = history_until(&d->playhead.history, t_us);
    deeds_say_time(t_us, out);
    if (count < all) text_addf(out, " -%zu", all - count);
}

static void end_line(struct text *out) {
    if (out->length == 0) return;
    text_add(out, out->at[out->length - 1] == '\\' ? " ; " : "; ");
}

void deeds_say_now(const struct dashboard *d, struct text *out) {
    end_line(out);
    deeds_say_time(d->present_us, out);
    if (!d->playhead.past) return;
    text_add(out, " back ");
    deeds_say_moment(d, d->now_us, shown_events(d), out);
}

/* Is the last line only a time so far? */
static bool ends_with_time(const struct text *text) {
    size_t at = text->length - 1;
    if (text->at[at] != 's') return false;
    while (at > 0 && strchr("0123456789.", text->at[at - 1]) != NULL) at--;
    if (at + 1 == text->length) return false;
    return at == 0 || (at > 2 && text->at[at - 2] == ';' && text->at[at - 3] != '\\');
}

static void add_escaped(const char *words, struct text *out) {
    for (; *words != '\0'; words++) {
        if (*words == ';') text_add_char(out, '\\');
        text_add_char(out, *words);
    }
}

void deeds_say(const char *word, const char *rest, struct text *out) {
    if (ends_with_time(out)) text_add_char(out, ' ');
    else end_line(out);
    add_escaped(word, out);
    if (*rest != '\0') text_add_char(out, ' ');
    add_escaped(rest, out);
}

static void say_settings(const struct settings *over, struct text *out) {
    for (unsigned i = 0; i <= SETTING_COUNT; i++) { /* a program takes the rest of the line */
        const enum setting setting = i < SETTING_COUNT ? (enum setting)i : SETTING_PROGRAM;
        if (i == SETTING_PROGRAM || !settings_have(over, setting)) continue;
        if (out->length > 0) text_add(out, ", ");
        setting_print(over, setting, out);
    }
}

void deeds_say_world(const struct dashboard *d, struct text *out) {
    if (d->beside != NULL) say_settings(&d->beside->over, out);
}

void deeds_say_other_world(const struct dashboard *d, struct text *out) {
    const struct scenario *scenario = d->branches.branches.branch[0].session->scenario;
    struct text world = text_local(BESIDE_BYTES);
    deeds_say_world(d, &world);
    const bool closed = scenario != NULL && scenario->beside_line > 0 && world.length == 0;
    if (closed || d->deeds.looked || !text_equal(world.at, d->deeds.world))
        deeds_say("beside", world.length > 0 ? world.at : "off", out);
}

/* ---- noting ---------------------------------------------------------------------------------- */

static struct text begin_note(struct dashboard *d) {
    struct deeds *deeds = &d->deeds;
    struct text text = { deeds->done, sizeof deeds->done, deeds->length, deeds->cut };
    if (d->lesson.detour.branches == 0) deeds->before_detour = deeds->length;
    deeds_say_now(d, &text);
    return text;
}

static void end_note(struct dashboard *d, const struct text *text) {
    d->deeds.length = text->length;
    d->deeds.cut = text->cut;
}

void deeds_note(struct dashboard *d, const char *word, const char *rest) {
    struct text text = begin_note(d);
    deeds_say(word, rest, &text);
    end_note(d, &text);
}

void deeds_note_commands(struct dashboard *d, const struct command *commands, int count) {
    struct text text = begin_note(d);
    for (int i = 0; i < count; i++) {
        struct text command = text_local(DEED_BYTES);
        command_print(&commands[i], &command);
        deeds_say(command.at, "", &text);
    }
    end_note(d, &text);
}

void deeds_note_look(struct dashboard *d) {
    const size_t before = d->deeds.length;
    struct text text = begin_note(d), chosen = text_local(BESIDE_BYTES);
    const size_t now = text.length;
    if (d->page != &main_page || d->deeds.looked) deeds_say("view", d->page->name, &text);
    if (d->beside == NULL && d->next != NULL) say_settings(&d->next->beside, &chosen);
    if (chosen.length > 0) deeds_say("beside", chosen.at, &text); /* which its key would open */
    d->deeds.looked |= text.length > now;
    deeds_say_other_world(d, &text);
    d->deeds.looked |= text.length > now;
    end_note(d, &text);
    if (text.length == now) deeds_take_back(d, before);
}

void deeds_take_back(struct dashboard *d, size_t length) {
    d->deeds.length = length;
    d->deeds.done[length] = '\0';
}
