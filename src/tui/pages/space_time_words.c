/* Space-time page: the words below the diagram, about what is picked. */
#include "tui/draw/draw.h"

#include <inttypes.h>
#include "tui/pages/diagram.h"

enum { WORD_BYTES = 400 };

/* Writes words into a rectangle, broken between words. */
struct sentence {
    struct cells *cells;
    struct rect rect;
    int row, col;
};

static void new_line(struct sentence *w) {
    if (w->col > 0) w->row++;
    w->col = 0;
}

/* One piece that is not broken, two columns from the one before. */
static void piece(struct sentence *w, enum style style, const char *words) {
    const int width = cells_width(words), room = w->rect.cols - 2;
    if (w->col > 0 && w->col + 2 + width > room) new_line(w);
    if (w->row >= w->rect.rows) return;
    if (w->col > 0) w->col += 2;
    draw_text_cut(w->cells, w->rect, w->row, 1 + w->col, room - w->col, style, words);
    w->col += width;
}

/* A long sentence, broken at blanks. */
static void sentence(struct sentence *w, enum style style, const char *words) {
    w->row = draw_lines(w->cells, w->rect, w->row, style, words);
    w->col = 0;
}

static void legend(const struct dashboard *d, struct sentence *w) {
    if (d->playhead.history.count == 0) {
        sentence(w, STYLE_DIM, "Nothing has happened yet.");
        return;
    }
    if (d->view->header.elect.programs) {
        piece(w, STYLE_TOKEN_LEADER,
              d->view->header.elect.system ? "vote──▸ named beside its sender"
                                           : "ask──▸ a message, by its type");
        piece(w, STYLE_DIM,
              !d->view->header.elect.system ? "beat──▸ what is said all the time"
              : d->stretch.acks             ? "beat──▸ routine: about one a second"
                                            : "routine packets are hidden");
        piece(w, STYLE_BAD, "✗ lost");
        piece(w, STYLE_ELECTED, "◆┃ candidate");
        piece(w, STYLE_LEADER, "★█ leads");
        piece(w, STYLE_FOLLOWER, "● follows, or another term");
        new_line(w);
        sentence(w, STYLE_DIM,
                 "Up and Down, or a click, pick what happened; Tab or 1-9: another node");
        return;
    }
    piece(w, STYLE_TOKEN_ELECTION, "╌╌▸ candidacy");
    piece(w, STYLE_TOKEN_LEADER, "──▸ heartbeat");
    piece(w, STYLE_BAD, "✗ lost");
    piece(w, STYLE_WARN, "× no effect");
    piece(w, STYLE_LEADER, "█ lease");
    piece(w, STYLE_WARN, "░ lease over");
    piece(w, STYLE_BAR, "┊ promise");
    piece(w, STYLE_STANDING, "▲ stands");
    piece(w, STYLE_ELECTED, "◆ asks for votes");
    piece(w, STYLE_LEADER, "★ leads, renews");
    piece(w, STYLE_GOOD, "✓ votes");
    piece(w, STYLE_WARN, "» skips");
    new_line(w);
    sentence(w, STYLE_DIM, "Up and Down, or a click, pick what happened; Tab or 1-9: another node");
}

static void add_link(struct text *out, const struct stretch_message *m) {
    text_addf(out, "%s > %s", node_name(m->from), node_name(m->to));
}

/* "heartbeat of A, term 1, A > B, votes of A B" */
static void say_message(struct sentence *w, const struct event *event, const struct hop *hop) {
    const struct stretch_message *m = &hop->message;
    struct text text = text_local(WORD_BYTES);
    text_addf(&text, "%s of %s", message_kind_words(m->kind), node_name(m->origin));
    if (m->kind == MESSAGE_LEADER || m->kind == MESSAGE_RELEASE) {
        text_addf(&text, ", term %u", m->term);
    }
    text_add(&text, ", ");
    add_link(&text, m);
    if (m->kind == MESSAGE_LEADER || m->kind == MESSAGE_ELECTION) {
        text_add(&text, m->kind == MESSAGE_LEADER ? ", votes of " : ", passed on by ");
        text_add_set(&text, hop->signatures, " ");
    }
    if (event->kind == EVENT_SEND && event->need > 0) {
        text_addf(&text, ", who refuses needs term %u", event->need);
    }
    sentence(w, STYLE_TITLE, text.at);
}

/* "ask from D to E, term 1" and its body */
static void say_told(struct sentence *w, const struct event *event,
                     const struct stretch_message *m) {
    struct text text = text_local(WORD_BYTES);
    text_addf(&text, "%s from %s to %s", m->word, node_name(m->from), node_name(m->to));
    if (m->term != TERM_NONE) text_addf(&text, ", term %s", short_term(m->term).at);
    if (event->kind == EVENT_SEND && event->text[0] != '\0') text_addf(&text, ": %s", event->text);
    sentence(w, STYLE_TITLE, text.at);
}

/* "sent 1.234 s, arrived 1.274 s: 40 ms" */
static void say_times(struct sentence *w, const struct stretch_message *m) {
    struct text text = text_local(WORD_BYTES);
    text_addf(&text, "sent %s", short_time(m->sent_us).at);
    if (m->fate == FATE_UNDER_WAY) {
        text_add(&text, ", under way");
    } else {
        text_addf(&text, "%s%s, after ", m->fate == FATE_LOST ? ", lost " : ", arrived ",
                  short_time(m->end_us).at);
        text_add_duration(&text, m->end_us - m->sent_us);
    }
    if (m->fate == FATE_LOST || m->fate == FATE_DISCARDED) {
        text_addf(&text, ": %s", drop_reason_words(m->reason));
    }
    sentence(w, m->fate == FATE_LOST ? STYLE_BAD : STYLE_PLAIN, text.at);
}

/* "A > B 40 ms ✓", one for each hop. */
static void say_hops(struct sentence *w, const struct journey *journey) {
    for (int i = 0; i < journey->count; i++) {
        const struct hop *hop = &journey->hop[i];
        const struct stretch_message *m = &hop->message;
        const bool lost = m->fate == FATE_LOST;
        struct text text = text_local(WORD_BYTES);
        if (i == journey->picked) text_add(&text, "▸");
        add_link(&text, m);
        text_add_char(&text, ' ');
        if (m->fate == FATE_UNDER_WAY) {
            text_add(&text, "under way");
        } else if (m->fate == FATE_ARRIVED) {
            words_add_duration(&text, m->end_us - m->sent_us);
            text_add(&text, hop->signs ? " ✓" : m->to == m->origin ? " back" : "");
        } else {
            text_addf(&text, "%s%s", lost ? "✗ " : "× ", drop_reason_name(m->reason));
        }
        piece(w, i == journey->picked ? STYLE_SELECTED : lost ? STYLE_BAD : STYLE_PLAIN, text.at);
    }
    new_line(w);
}

void picked_draw(const struct dashboard *d, const struct journey *journey, struct rect rect,
                 struct cells *cells) {
    static struct event event;
    struct sentence w = { cells, rect, 0, 0 };
    if (rect.rows <= 0 || rect.cols < 4) return;
    if (!d->stretch.picked || !history_has(&d->playhead.history, d->stretch.pick)) {
        legend(d, &w);
        return;
    }
    history_get(&d->playhead.history, d->stretch.pick, &event);
    if (journey != NULL) {
        const struct hop *hop = &journey->hop[journey->picked];
        if (hop->message.word[0] != '\0') {
            say_told(&w, &event, &hop->message);
            say_times(&w, &hop->message);
            return;
        }
        say_message(&w, &event, hop);
        say_times(&w, &hop->message);
        if (hop->message.kind != MESSAGE_HOPACK) say_hops(&w, journey);
        return;
    }
    struct text text = text_local(WORD_BYTES);
    event_say_broken(&event, d->view->header.elect.broken, &text);
    sentence(&w, STYLE_TITLE, text.at);
    text = text_in(text.at, text.bytes);
    text_addf(&text, "event %" PRIu64 " at %s", event.seq, short_time(event.t_us).at);
    if (event.version > 0) {
        text_addf(&text, ", active list %u", event.version);
    }
    if (event.kind == EVENT_SIGN || (event.kind == EVENT_LEASE && event.until_us != TIME_NEVER)) {
        text_addf(&text, "%s%s", event.kind == EVENT_LEASE ? ", until " : ", promised until ",
                  short_time(event.until_us).at);
    }
    sentence(&w, STYLE_PLAIN, text.at);
}
