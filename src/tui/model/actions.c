/* Notes what the user does as the lines of --do, and writes links that repeat it. */
#include <stdio.h>

#include "base/text.h"
#include "base/time.h"
#include "io/print.h"
#include "run/history.h"
#include "run/options.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "tui/model/dashboard.h"
#include "tui/model/link.h"
#include "tui/pages/pages.h" /* the page that is shown */
#include "tui/terminal/display.h"

enum { LINK_BYTES = 4 * ACTIONS_BYTES };
enum { LINK_VERSION = 1 }; /* raise it when the same words come to mean something else */

/* ---- lines ------------------------------------------------------------------------------ */

struct short_text actions_time(int64_t t_us) {
    return short_format("%ss", short_decimal(t_us, US_PER_S).at);
}

/* The moment at t_us after `count` events: "2.5s", or "2.5s -3" before the last 3 of that time. */
static struct short_text moment(const struct dashboard *d, int64_t t_us, size_t count) {
    const size_t all = history_until(&d->playhead->history, t_us);
    if (count >= all) return actions_time(t_us);
    return short_format("%s -%zu", actions_time(t_us).at, all - count);
}

/* A blank at the end of *out means that it ends with a time, to which the line belongs. */
void actions_add(struct text *out, const char *line) {
    const int last = out->length > 0 ? out->at[out->length - 1] : ' ';
    if (last != ' ') text_add(out, last == '\\' ? " ; " : "; ");
    for (; *line != '\0'; line++) {
        if (*line == ';') text_add_char(out, '\\');
        text_add_char(out, *line);
    }
}

void actions_add_now(const struct dashboard *d, struct text *out) {
    actions_add(out, text_temp("%s ", actions_time(d->present_us).at));
    if (d->playhead->past) text_addf(out, "back %s", moment(d, d->now_us, shown_events(d)).at);
}

/* As --beside takes them. */
static void add_settings(struct text *out, const struct settings *over) {
    const size_t begin = out->length;
    for (unsigned i = 0; i <= SETTING_COUNT; i++) { /* a program comes last: it takes the rest */
        const enum setting setting = i < SETTING_COUNT ? (enum setting)i : SETTING_PROGRAM;
        if (i == SETTING_PROGRAM || !settings_have(over, setting)) continue;
        if (out->length > begin) text_add(out, ", ");
        setting_print(over, setting, out);
    }
}

/* Opens or closes the second world, unless it is sure to be as the run began. */
static void add_world(const struct dashboard *d, struct text *out) {
    const struct scenario *scenario = d->branches.branch[0].session->scenario;
    struct text world = text_local(BESIDE_BYTES);
    if (d->second != NULL) add_settings(&world, &d->second->over);
    const bool closed = scenario != NULL && scenario->beside_line > 0 && world.length == 0;
    if (closed || d->actions.looked || !text_equal(world.at, d->actions.world))
        actions_add(out, text_temp("beside %s", world.length > 0 ? world.at : "off"));
}

/* ---- noting ----------------------------------------------------------------------------- */

void actions_begin(struct dashboard *d) {
    struct text world = text_in(d->actions.world, sizeof d->actions.world);
    d->actions.text = text_in(d->actions.bytes, sizeof d->actions.bytes);
    if (d->second != NULL) add_settings(&world, &d->second->over);
}

void actions_note(struct dashboard *d, const char *line) {
    if (d->lesson.detour.branches == 0) d->actions.before_detour = d->actions.text.length;
    actions_add_now(d, &d->actions.text);
    actions_add(&d->actions.text, line);
}

void actions_note_look(struct dashboard *d) {
    struct text *text = &d->actions.text, chosen = text_local(BESIDE_BYTES);
    const size_t before = text->length;
    actions_note(d, "");
    const size_t timed = text->length;
    if (d->page != &main_page || d->actions.looked)
        actions_add(text, text_temp("view %s", d->page->name));
    if (d->second == NULL) add_settings(&chosen, &d->next->second); /* which `W` would open */
    if (chosen.length > 0) actions_add(text, text_temp("beside %s", chosen.at));
    d->actions.looked |= text->length > timed;
    add_world(d, text);
    if (text->length > timed) d->actions.looked = true;
    else actions_truncate(d, before);
}

void actions_truncate(struct dashboard *d, size_t length) {
    d->actions.text.length = length;
    d->actions.bytes[length] = '\0';
}

/* ---- links ------------------------------------------------------------------------------ */

struct short_text link_mark(const struct dashboard *d) {
    const uint32_t digest = digest_add(d->branch->recorder->digest, d->now_us);
    return short_format("%d-%04x", LINK_VERSION, (unsigned)(digest >> 16));
}

void actions_add_event(const struct dashboard *d, size_t number, struct text *out) {
    if (history_has(&d->playhead->history, number))
        text_addf(out, " %s", moment(d, event_at(d, number).t_us, number + 1).at);
}

static void add_option(struct text *out, const char *name, const char *value) {
    text_addf(out, "%s--%s ", out->length > 0 ? " " : "", name);
    text_add_argument(out, value);
}

/* All that was done, and then where the screen looks. */
static void add_do(const struct dashboard *d, struct text *out) {
    static char bytes[ACTIONS_BYTES + 4 * ACTION_BYTES];
    struct text lines = text_in(bytes, sizeof bytes);
    text_add(&lines, d->actions.bytes);
    actions_add_now(d, &lines);
    const size_t timed = lines.length;
    add_world(d, &lines);
    if (d->page->write_link != NULL) d->page->write_link(d, &lines);
    if (d->on_top_count > 0 && d->on_top[0]->write_link != NULL)
        d->on_top[0]->write_link(d, &lines);

    /* The time of the present alone is left to --at. */
    if (lines.length == timed && !d->playhead->past) lines.length = d->actions.text.length;
    if (lines.length > 0 && bytes[lines.length - 1] == ' ') lines.length--;
    bytes[lines.length] = '\0';
    if (lines.length > 0) add_option(out, "do", bytes);
}

const char *link_write(const struct dashboard *d, struct text *out) {
    const char *source = next_source(d->next), *written = options_text(d->next->given, "scenario");
    if (d->branches.branch[0].session->recorded)
        return "no link: this is a recording; ringleader replay --at shows a moment of it";
    if (subject_info[d->session->header.subject].runs_in_real_time)
        return "no link: a real system never does the same twice";
    if (source != NULL && text_equal(source, "-")) return "no link: the scenario came from stdin";

    struct settings settings = d->next->options.settings;
    settings.seed = d->session->header.seed;
    settings.given |= 1u << SETTING_SEED;
    settings.given &= ~(1u << SETTING_ENGINE | 1u << SETTING_NAME);
    if (source != NULL) text_add_shell_word(out, source);
    /* The mark comes early, so that it survives when a link is cut off. */
    add_option(out, "mark", link_mark(d).at);
    settings_print_options(&settings, out);
    if (source == NULL && written != NULL) add_option(out, "scenario", written);
    if (d->actions.world[0] != '\0') add_option(out, "beside", d->actions.world);

    if (d->page != &main_page || d->actions.looked) add_option(out, "view", d->page->name);
    if (d->selected != 0) add_option(out, "node", node_name(d->selected));
    if (d->branch->speed_permille != 0)
        text_addf(out, " --speed %s", short_decimal(d->branch->speed_permille, 1000).at);
    if (d->projector) text_add(out, " --projector");
    if (d->readonly) text_add(out, " --readonly");

    add_do(d, out);
    if (!d->playhead->past) add_option(out, "at", actions_time(d->present_us).at);
    settings_print_program(&settings, out);
    if (settings_have(&settings, SETTING_PROGRAM) && !settings_run_program(&settings))
        text_add(out, " -- none");
    if (!d->actions.text.cut && !out->cut) return NULL;
    return "no link: too much was done; :save keeps it as a file";
}

static char link_line[LINK_BYTES], link_kept[LINK_BYTES];

bool link_to_page(const struct dashboard *d) {
    struct text text = text_in(link_line, sizeof link_line);
    if (!IN_BROWSER || link_write(d, &text) != NULL) return false;
    display_link(link_line);
    return true;
}

void key_link(struct dashboard *d) {
    struct text text = text_in(link_line, sizeof link_line);
    const char *why_not = link_write(d, &text);
    const bool exact = d->branches.branch[0].session->header.engine == ENGINE_SIM;
    if (why_not != NULL) {
        answer_refuse(d, "%s", why_not);
    } else if (IN_BROWSER) {
        display_link(link_line);
    } else {
        text_copy(link_kept, sizeof link_kept, link_line);
        answer_with(d, "its command line is printed when you quit%s",
                    exact ? "" : "; threads are simulated there, so it is only similar");
    }
}

void link_print(FILE *out) {
    if (link_kept[0] == '\0') return;
    fputs("ringleader tui ", out);
    print_lines(out, link_kept);
    fputs("\n", out);
}
