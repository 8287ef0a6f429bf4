#include "tui/acts.h"

#include "tui/next.h"
#include "tui/config.h"
#include "tui/pages/pages.h"

/* ---- where we are ------------------------------------------------------------------------- */

struct acts {
    bool lecture;
    int count, at; /* count 0: there are none */
};

int acts_next_lesson(void) {
    for (int i = 0; i < course_count; i++) {
        if (!progress_has(&builtins[i])) return i;
    }
    return -1;
}

/* The built-in scenario that this ring was begun with; NULL: another, or none. */
static const struct builtin *opened(const struct dashboard *d) {
    const char *source = d->next != NULL && !d->session->recorded ? next_source(d->next) : NULL;
    return source != NULL ? builtin_find(source) : NULL;
}

static struct acts acts_of(const struct dashboard *d) {
    const struct builtin *builtin = opened(d);
    if (d->next != NULL && next_is_lecture(d->next))
        return (struct acts){ true, d->next->given->operand_count, d->next->act };
    if (builtin == NULL || builtin - builtins >= course_count) return (struct acts){ 0 };
    return (struct acts){ false, course_count, (int)(builtin - builtins) };
}

/* During a lecture something else was opened. */
static bool is_aside(const struct dashboard *d) {
    return acts_of(d).lecture && d->next->typed[0] != '\0';
}

static const char *word_of(struct acts acts) {
    return acts.lecture ? "act" : "lesson";
}

void acts_say_place(const struct dashboard *d, struct text *out) {
    const struct acts acts = acts_of(d);
    if (acts.count == 0) return;
    text_addf(out, "%s%s %d of %d", is_aside(d) ? "aside from " : "", word_of(acts), acts.at + 1,
              acts.count);
}

/* ---- the end of one ----------------------------------------------------------------------- */

static bool plays(const struct dashboard *d) {
    struct player_page page;
    return player_page(&d->session->player, d->present_us, &page);
}

/* All its lines are done, though a page may still be read; not so of one that was stopped. */
static bool is_through(const struct player *player) {
    const int left = player->count - player->index;
    if (player->count == 0 || player->detour) return false;
    return left == 0 || (left == 1 && player->line[player->index].statement.kind == STATEMENT_END &&
                         player_waits_for_turning(player));
}

static bool is_on_last_page(const struct dashboard *d) {
    struct text astray = text_local(ANSWER_BYTES);
    return acts_of(d).count > 0 && d->played.scenario == NULL && is_reading(d) &&
           is_through(&d->session->player) && !lesson_say_astray(d, &astray);
}

bool acts_wait(const struct dashboard *d) {
    const struct acts acts = acts_of(d);
    return acts.at + 1 < acts.count && !plays(d) && (acts.lecture || d->act_done);
}

static void say_end(const struct dashboard *d, struct text *out) {
    const int missing = acts_next_lesson();
    if (acts_of(d).lecture) text_add(out, "the end of the lecture");
    else if (missing < 0) text_add(out, "you have finished the course");
    else text_addf(out, "the last lesson; %s is not done yet", builtins[missing].name);
}

bool acts_say_last_page(const struct dashboard *d, struct text *out) {
    const struct acts acts = acts_of(d);
    if (!is_on_last_page(d)) return false;
    if (acts.at + 1 == acts.count) {
        say_end(d, out);
        text_add(out, "  (Enter closes this text)");
        return true;
    }
    text_addf(out, "Enter begins %s %d", word_of(acts), acts.at + 2);
    if (!acts.lecture) text_addf(out, ": %s", builtins[acts.at + 1].name);
    text_add(out, "  (Esc stays on this ring)");
    return true;
}

void acts_follow(struct dashboard *d) {
    const struct player *player = &d->session->player;
    struct player_page page;
    if (d->next != NULL && d->next->begins) return; /* opened() is already the next one */
    const bool on_last =
        player_page(player, d->present_us, &page) && page.line_count > 0 && page.step == page.steps;
    if (!on_last && !is_through(player)) return;
    const bool own = d->played.scenario == NULL;
    const struct builtin *builtin = own ? opened(d) : builtin_find(d->played.name);
    if (builtin != NULL && !d->deeds.borrowed) progress_add(builtin);
    d->act_done |= own;
}

/* ---- from one to another -------------------------------------------------------------------- */

static bool begin_act(struct dashboard *d, int at) {
    char why[ANSWER_BYTES];
    if (acts_of(d).lecture ? next_act(d, at, why) : next_open(d, builtins[at].name, why))
        return true;
    answer_refuse(d, "%s", why);
    return false;
}

bool acts_enter(struct dashboard *d) {
    const struct acts acts = acts_of(d);
    if (d->on_top_count > 0 || !is_on_last_page(d)) return false;
    acts_follow(d);
    if (acts.at + 1 < acts.count) return begin_act(d, acts.at + 1);
    struct text words = answer_begin(d, false);
    say_end(d, &words);
    if (acts.lecture) text_addf(&words, "; %s: its beginning", "Home");
    else text_addf(&words, "; %s has more to try", "L");
    return false; /* the page is still to be turned */
}

bool acts_have_clicker(const struct dashboard *d) {
    const bool presents = acts_of(d).lecture || (d->projector && is_reading(d));
    const struct page *top = page_on_top(d);
    return presents && top->kind <= PAGE_SHEET && top != &menu_page && top != &help_page;
}

/* False: there are no acts, and the answer says so. */
static bool has_acts(struct dashboard *d) {
    if (acts_of(d).count > 0) return true;
    answer_refuse(d, "no lecture and no course is open; %s has the course", "L");
    return false;
}

void key_act_next(struct dashboard *d, int code) {
    const struct acts acts = acts_of(d);
    (void)code;
    if (!has_acts(d)) return;
    if (acts.at + 1 < acts.count) (void)begin_act(d, acts.at + 1);
    else answer_refuse(d, "this is the last %s", word_of(acts));
}

void key_act_before(struct dashboard *d, int code) {
    const int at = acts_of(d).at;
    (void)code;
    if (has_acts(d)) (void)begin_act(d, at == 0 || is_aside(d) ? at : at - 1);
}

void key_act_first(struct dashboard *d, int code) {
    (void)code;
    if (has_acts(d)) (void)begin_act(d, 0);
}

/* Has its first page been turned, or was it stopped? */
static bool is_under_way(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    const struct scenario *scenario = d->session->scenario;
    struct player_page page;
    if (player_page(player, d->present_us, &page)) return page.line_count > 0 && page.step > 1;
    return player->page_lines > 0 || scenario == NULL || scenario->count != player->count;
}

/* As with the tracks of a record: to the beginning of this one, from there to the one before. */
void key_act_again(struct dashboard *d, int code) {
    const struct acts acts = acts_of(d);
    struct settings same;
    char why[ANSWER_BYTES];
    settings_init(&same);
    if (acts.count > 0 && is_under_way(d)) (void)begin_act(d, acts.at);
    else if (acts.count > 0 || !is_reading(d)) key_act_before(d, code);
    else if (!next_again(d, &same, why)) answer_refuse(d, "%s", why);
}
