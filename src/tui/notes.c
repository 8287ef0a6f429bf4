#include "tui/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tui/acts.h"

static int file = -1;

/* ---- which notes ---------------------------------------------------------------------------- */

static const struct scenario *playing(const struct dashboard *d) {
    return d->played.scenario != NULL ? d->played.scenario : d->session->scenario;
}

/* The first line of a page from this line on; the number of lines if there is none. */
static int page_from(const struct scenario *scenario, int line) {
    while (line < scenario->count && scenario->line[line].statement.kind != STATEMENT_SAY) line++;
    return line;
}

/* The first line of the page at hand, or of the first while that is still to come. */
static int page_at_hand(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    return player->page_lines > 0 ? player->page : page_from(playing(d), 0);
}

static int page_after(const struct scenario *scenario, int page) {
    if (page == scenario->count) return page;
    return page_from(scenario, page + scenario_page_lines(scenario->line, scenario->count, page));
}

void notes_say(const struct dashboard *d, struct text *out) {
    const struct scenario *scenario = playing(d);
    if (scenario == NULL) return;
    const int page = page_at_hand(d), after = page_after(scenario, page);
    const bool first = page == page_from(scenario, 0);
    for (int i = 0; i < scenario->note_count; i++) {
        const struct speaker_note *note = &scenario->note[i];
        if ((!first && note->below <= page) || note->below > after) continue;
        text_addf(out, "%s", note->text);
        text_add(out, "\n");
    }
}

void key_notes(struct dashboard *d, int code) {
    (void)code;
    d->rehearsal = !d->rehearsal;
}

/* ---- where the speaker reads them -------------------------------------------------------------
 */

static bool is_our_screen(int fd) {
    struct stat ours, other;
    if (fd < 0 || !isatty(fd) || fstat(fd, &other) != 0 || fstat(STDOUT_FILENO, &ours) != 0)
        return false;
    return ours.st_rdev == other.st_rdev || (tcgetpgrp(fd) >= 0 && isatty(STDOUT_FILENO));
}

int notes_open(const struct options *options) {
    const char *path = options_text(options, "notes");
    struct err_info info;
    if (path == NULL) return EXIT_HOLDS;
    if (output_check(options, path, OUTPUT_NOTES, &info) != ERR_NONE)
        return setup_fail(ERR_USAGE, &info);
    const bool dash = strcmp(path, "-") == 0;
    const int flags = O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
    file = dash ? -1 : open(path, flags, 0666);
    if (dash || is_our_screen(file))
        return setup_refuse("--notes: the audience sees this terminal; name a file, or what `tty` "
                            "says in another terminal");
    if (file >= 0) return EXIT_HOLDS;
    return setup_fail(err_say(&info, ERR_WRITE, "cannot write %.200s: %s", path,
                              errno == ENXIO ? "nobody reads it" : strerror(errno)),
                      &info);
}

void notes_close(void) {
    if (file >= 0) close(file);
    file = -1;
}

void notes_follow(struct dashboard *d) {
    const struct scenario *scenario = playing(d);
    struct player_page shown;
    if (file < 0 || scenario == NULL) return;
    const int page = page_at_hand(d), after = page_after(scenario, page);
    const bool plays = player_page(&d->session->player, d->present_us, &shown);
    if (d->noted == &scenario->line[page] || (d->noted != NULL && !plays)) return;
    d->noted = &scenario->line[page];
    struct text text = text_local(NOTES_BYTES);
    text_add(&text, OUTPUT_NOTES_BEGIN);
    acts_say_place(d, &text);
    text_addf(&text, "%s%s", text.length > strlen(OUTPUT_NOTES_BEGIN) ? ", " : "",
              scenario->header.name);
    if (plays && page < scenario->count)
        text_addf(&text, ", page %d of %d", shown.step, shown.steps);
    text_add(&text, "\n");
    notes_say(d, &text);
    if (after < scenario->count) {
        text_addf(&text, "   next: %s", scenario->line[after].statement.command.note);
        text_add(&text, "\n");
    }
    text_add(&text, "\n");
    if (write(file, text.at, text.length) < 0 && errno != EAGAIN) {
        answer_refuse(d, "the notes cannot be written any more: %s", strerror(errno));
        notes_close();
    }
}
