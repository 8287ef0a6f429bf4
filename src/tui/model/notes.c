/* The speaker's notes: the `speaker` lines of a scenario.  Each belongs to the page of text (a
 * group of `say` lines) above it, and is written to a file or terminal that the audience does
 * not see.
 *
 * The player steps through the scenario's `count` lines, and is at `index`; `page` is the first
 * of the page_lines lines of text on display.  EXIT_HOLDS is the exit code 0.  exit_code_report()
 * and setup_refuse() print an error on stderr and return its exit code; for ERR_NONE that is
 * EXIT_HOLDS. */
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
struct note_pages {
    const struct scenario *scenario; /* NULL: none plays */
    int first, current, next;
};

/* Returns the first line from `line` on that begins a page (`say`), or scenario->count if none
 * does. */
static int page_from(const struct scenario *scenario, int line) {
    while (line < scenario->count && scenario->line[line].statement.kind != STATEMENT_SAY)
        line++;
    return line;
}

/* Finds the first, the current and the next page of the scenario that plays.  Before any page is
 * shown, the first counts as the current one. */
static struct note_pages find_pages(const struct dashboard *d) {
    const struct player *player = &d->session->player;
    const struct scenario *scenario = dashboard_scenario(d);
    struct note_pages at = { .scenario = scenario };
    if (scenario == NULL)
        return at;

    at.first = page_from(scenario, 0);
    at.current = player->page_lines > 0 ? player->page : at.first;
    at.next = at.current;
    /* The next page is sought behind the lines of text of the current one. */
    if (at.current < scenario->count)
        at.next =
            page_from(scenario, at.current + scenario_page_lines(scenario->line, scenario->count,
                                                                 at.current));
    return at;
}

/* Appends the notes of the current page, one on each line: those between it and the next page,
 * and on the first page also those above it. */
void notes_describe(const struct dashboard *d, struct text *out) {
    const struct note_pages at = find_pages(d);
    for (int i = 0; at.scenario != NULL && i < at.scenario->note_count; i++) {
        const struct speaker_note *note = &at.scenario->note[i];
        /* `below` is the index of the scenario's line that follows the note. */
        if ((at.current == at.first || note->below > at.current) && note->below <= at.next)
            text_addf(out, "%s\n", note->text);
    }
}

/* Opens the file of --notes, if one is given.  It refuses the dashboard's own terminal, where
 * the audience would read the notes.  Returns an exit code, and prints errors on stderr. */
int notes_open(const struct tui_options *options) {
    const char *path = options->notes;
    struct err_info info;
    struct stat ours, its;
    if (path == NULL)
        return EXIT_HOLDS;
    /* It opens nothing, and refuses a file that this command uses for something else, or that
     * has another kind of content, unless --force is given. */
    if (output_check(tui_options_overwrite_policy(options), path, OUTPUT_NOTES, &info) != ERR_NONE)
        return exit_code_report(ERR_USAGE, &info);

    /* "-" is stdout, which is the dashboard's screen. */
    bool visible = text_equal(path, "-");
    /* The file must not block the dashboard.  ENXIO then means a FIFO without a reader. */
    if (!visible)
        notes_fd =
            open(path, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC, 0666);
    if (!visible && notes_fd < 0) {
        const char *reason = errno == ENXIO ? "nobody reads it" : strerror(errno);
        return exit_code_report(output_refuse(path, ERR_WRITE, reason, &info), &info);
    }

    /* It is our terminal if it is the device of stdout, or our controlling terminal (/dev/tty). */
    if (isatty(notes_fd) && fstat(notes_fd, &its) == 0 && fstat(STDOUT_FILENO, &ours) == 0)
        visible =
            ours.st_rdev == its.st_rdev || (tcgetpgrp(notes_fd) >= 0 && isatty(STDOUT_FILENO));
    if (!visible)
        return EXIT_HOLDS;

    return setup_refuse("--notes: the audience sees this terminal; name a file, or what `tty` says "
                        "in another terminal");
}

/* Writes the notes of the current page to the file of --notes, once for each page, with the
 * first line of the next page.  `place` begins the heading ("act 2 of 3", or ""); `shown` is
 * NULL if no page is on the screen.  What the file does not take at once is lost. */
void notes_write(struct dashboard *d, const char *place, const struct player_page *shown) {
    if (notes_fd < 0)
        return;

    const struct note_pages at = find_pages(d);
    if (at.scenario == NULL)
        return;

    const struct scenario_line *line = at.scenario->line;
    /* d->noted is the page that was written last.  Without a page on the screen, only the notes
     * at the scenario's start are written. */
    if (d->noted == &line[at.current] || (d->noted != NULL && shown == NULL))
        return;

    d->noted = &line[at.current];

    struct text text = text_local(NOTES_BYTES);
    /* By this beginning output_check() later knows the file as one of notes. */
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
