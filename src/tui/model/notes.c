/* The speaker's notes of each page of a scenario. */
#include "tui/model/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "io/output.h"
#include "run/setup.h"
#include "scenario/player.h"
#include "scenario/scenario.h"
#include "scenario/statement.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/tui_options.h"

static int notes_fd = -1;

/* The first lines of pages in the scenario that plays; its `count` where there is no such page. */
struct pages {
    const struct scenario *scenario; /* NULL: none plays */
    int first, current, next;
};

static int page_from(const struct scenario *scenario, int line) {
    while (line < scenario->count && scenario->line[line].statement.kind != STATEMENT_SAY)
        line++;
    return line;
}

static struct pages find_pages(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    const struct scenario *it = dashboard_scenario(d);
    struct pages at = { .scenario = it };
    if (it == NULL)
        return at;

    at.first = page_from(it, 0);
    at.next = at.current = player->page_lines > 0 ? player->page : at.first;
    if (at.current < it->count)
        at.next = page_from(it, at.current + scenario_page_lines(it->line, it->count, at.current));
    return at;
}

void notes_describe(const struct dashboard *d, struct text *out) {
    const struct pages at = find_pages(d);
    for (int i = 0; at.scenario != NULL && i < at.scenario->note_count; i++) {
        const struct speaker_note *note = &at.scenario->note[i];
        if ((at.current == at.first || note->below > at.current) && note->below <= at.next)
            text_addf(out, "%s\n", note->text);
    }
}

int notes_open(const struct tui_options *options) {
    const char *path = options->notes;
    struct err_info info;
    struct stat ours, its;
    if (path == NULL)
        return EXIT_HOLDS;
    if (output_check(tui_options_overwrite_policy(options), path, OUTPUT_NOTES, &info) != ERR_NONE)
        return setup_fail(ERR_USAGE, &info);

    bool visible = text_equal(path, "-");
    if (!visible)
        notes_fd =
            open(path, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC, 0666);
    if (!visible && notes_fd < 0) {
        const char *reason = errno == ENXIO ? "nobody reads it" : strerror(errno);
        return setup_fail(output_refuse(path, ERR_WRITE, reason, &info), &info);
    }

    if (isatty(notes_fd) && fstat(notes_fd, &its) == 0 && fstat(STDOUT_FILENO, &ours) == 0)
        visible =
            ours.st_rdev == its.st_rdev || (tcgetpgrp(notes_fd) >= 0 && isatty(STDOUT_FILENO));
    if (!visible)
        return EXIT_HOLDS;

    return setup_refuse("--notes: the audience sees this terminal; name a file, or what `tty` says "
                        "in another terminal");
}

void notes_write(struct dashboard *d, const char *place, const struct player_page *shown) {
    if (notes_fd < 0)
        return;

    const struct pages at = find_pages(d);
    if (at.scenario == NULL)
        return;

    const struct scenario_line *line = at.scenario->line;
    if (d->noted == &line[at.current] || (d->noted != NULL && shown == NULL))
        return;

    d->noted = &line[at.current];

    struct text text = text_local(NOTES_BYTES);
    text_add(&text, OUTPUT_NOTES_BEGIN);
    text_add(&text, place);
    text_addf(&text, "%s%s", *place != '\0' ? ", " : "", at.scenario->header.name);
    if (shown != NULL && at.current < at.scenario->count)
        text_addf(&text, ", page %d of %d", shown->step, shown->steps);

    text_add(&text, "\n");
    notes_describe(d, &text);
    if (at.next < at.scenario->count)
        text_addf(&text, "   next: %s\n", line[at.next].statement.text);
    text_add(&text, "\n");

    if (write(notes_fd, text.data, text.length) >= 0 || errno == EAGAIN)
        return;

    answer_refuse(d, "the notes cannot be written any more: %s", strerror(errno));
    close(notes_fd);
    notes_fd = -1;
}
