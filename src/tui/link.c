#include "tui/link.h"

#include <string.h>

#include "tui/next.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui.h"

enum { LINK_BYTES = 4 * DEEDS_BYTES, MARK_BYTES = 16 };

/* One more whenever the same words come to mean something else. */
enum { LINK_VERSION = 1 };

/* ---- the mark -------------------------------------------------------------------------------- */

/* "1-3fa2": the version, and a digest of the run and of the moment that is shown. */
static void say_mark(const struct dashboard *d, struct text *out) {
    const uint32_t digest = recorder_stir(d->recorder->digest, d->now_us);
    text_addf(out, "%d-", LINK_VERSION);
    text_addf(out, "%04x", (unsigned)(digest >> 16 & 0xffff));
}

bool link_is_as_marked(struct dashboard *d, const char *mark) {
    struct text ours = text_local(MARK_BYTES);
    uint64_t version;
    say_mark(d, &ours);
    if (mark == NULL || text_equal(mark, ours.at)) return true;
    if (text_parse_uint(mark, strcspn(mark, "-"), &version) && version > LINK_VERSION)
        answer_refuse(d,
                      "this link is of a newer ringleader: its author may have seen other things");
    else
        answer_refuse(d, "not what its author saw: the link is cut, changed or of another version");
    return false;
}

/* ---- what is looked at ----------------------------------------------------------------------- */

void link_show_view(struct dashboard *d, const struct options *given) {
    const uint8_t otherwise = options_has(given, "mark") ? 0 : d->selected;
    const uint64_t node = options_number(given, "node", otherwise);
    if (node < d->view->nodes) d->selected = (uint8_t)node;
    else answer_refuse(d, "--node: there is no node %s", node_name((uint8_t)node));
    if (options_has(given, "view"))
        (void)page_open_named(d, view_names[options_number(given, "view", 0)]);
}

void deeds_say_event(const struct dashboard *d, size_t number, struct text *out) {
    static struct event event;
    if (!history_has(&d->playhead.history, number)) return;
    if (out->length > 0) text_add_char(out, ' ');
    deeds_say_moment(d, history_get(&d->playhead.history, number, &event)->t_us, number + 1, out);
}

/* All that was done, and then where the screen looks. */
static void say_deeds(const struct dashboard *d, struct text *out) {
    text_add(out, d->deeds.done);
    const size_t done = out->length;
    deeds_say_now(d, out);
    const size_t now = out->length;
    deeds_say_other_world(d, out);
    if (d->page->write_link != NULL) d->page->write_link(d, out);
    if (d->on_top_count > 0 && d->on_top[0]->write_link != NULL) d->on_top[0]->write_link(d, out);
    if (out->length > now || d->playhead.past) return;
    out->length = done; /* --at says it */
    out->at[done] = '\0';
}

/* ---- the line -------------------------------------------------------------------------------- */

static void add_option(const char *name, const char *value, struct text *out) {
    text_addf(out, "%s--%s", out->length > 0 ? " " : "", name);
    if (value == NULL) return;
    text_add_char(out, ' ');
    text_add_argument(out, value);
}

/* The mark stands early, so that it is left of a link that is cut off. */
static void add_run(const struct dashboard *d, struct text *out) {
    struct settings settings = d->next->options.settings;
    struct text mark = text_local(MARK_BYTES);
    settings.seed = d->session->header.seed;
    settings.given |= 1u << SETTING_SEED;
    settings.given &= ~(1u << SETTING_ENGINE | 1u << SETTING_NAME);
    say_mark(d, &mark);
    if (next_source(d->next) != NULL) text_add_shell_word(out, next_source(d->next));
    add_option("mark", mark.at, out);
    options_print_settings(&settings, out);
    if (next_written(d->next) != NULL) add_option("scenario", next_written(d->next), out);
    if (d->deeds.world[0] != '\0') add_option("beside", d->deeds.world, out);
}

static void add_view(const struct dashboard *d, struct text *out) {
    struct text speed = text_local(16);
    text_add_decimal(&speed, d->speed_permille, 1000);
    if (d->page != &main_page || d->deeds.looked) add_option("view", d->page->name, out);
    if (d->selected != 0) add_option("node", node_name(d->selected), out);
    if (d->speed_permille != 0) add_option("speed", speed.at, out);
    if (d->projector) add_option("projector", NULL, out);
    if (d->readonly) add_option("readonly", NULL, out);
}

const char *link_write(const struct dashboard *d, struct text *out) {
    static char bytes[DEEDS_BYTES + 4 * DEED_BYTES];
    struct text deeds = text_in(bytes, sizeof bytes), at = text_local(32);
    if (d->next == NULL || !text_equal(d->next->given->command, "tui"))
        return "no link: this is a recording; ringleader replay --at shows a moment of it";
    if (d->session->header.elect.system) return "no link: a real system never does the same twice";
    if (next_source(d->next) != NULL && text_equal(next_source(d->next), "-"))
        return "no link: the scenario came from stdin";
    const struct settings *settings = &d->next->options.settings;
    add_run(d, out);
    add_view(d, out);
    say_deeds(d, &deeds);
    deeds_say_time(d->present_us, &at);
    if (deeds.length > 0) add_option("do", deeds.at, out);
    if (!d->playhead.past) add_option("at", at.at, out);
    options_print_program(settings, out);
    if (settings_have(settings, SETTING_PROGRAM) && !settings_run_program(settings))
        text_add(out, " -- none");
    return d->deeds.cut || out->cut ? "no link: too much was done; :save keeps it as a file" : NULL;
}

/* ---- handing it over ------------------------------------------------------------------------- */

static char line[LINK_BYTES], kept[LINK_BYTES];

bool link_to_page(const struct dashboard *d) {
    struct text text = text_in(line, sizeof line);
    return link_write(d, &text) == NULL && display_link(line);
}

void link_to_terminal(struct dashboard *d) {
    struct text text = text_in(line, sizeof line);
    const char *why_not = link_write(d, &text);
    if (why_not != NULL) {
        answer_refuse(d, "%s", why_not);
        return;
    }
    text_copy(kept, sizeof kept, line);
    const bool exact = d->branches.branches.branch[0].session->header.engine == ENGINE_SIM;
    answer_with(d, "its command line is printed when you quit%s",
                exact ? "" : "; threads are simulated there, so it is only similar");
}

void link_print(FILE *out) {
    if (kept[0] == '\0') return;
    fputs("ringleader tui ", out);
    print_lines(out, kept);
    fputs("\n", out);
}
