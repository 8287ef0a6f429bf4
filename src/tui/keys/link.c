/* Writes the command line that repeats a moment of a run.  In a browser it becomes a link.  It
 * works because a simulated run with the same seed and the same actions comes out the same.
 *
 * d->actions.text (stored in `bytes`) has what the user did, as lines of --do; it is `cut` if
 * they did not fit.  actions.world is the second world (another run beside the first) with which
 * the run began, and actions.looked says that a line may have changed the page or that world.
 * Branch 0 is the original run, before any fork.  d->playhead->past says that the past is shown. */
#include "tui/keys/link.h"

#include <stdio.h>

#include "base/macros.h"
#include "base/text.h"
#include "io/print.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "tui/model/actions.h"
#include "tui/model/answer.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/model/next_run.h"
#include "tui/terminal/display.h"
#include "tui/widgets/page.h" /* write_link */

enum { LINK_BYTES = 4 * ACTIONS_BYTES };

enum { LINK_VERSION = 1 }; /* raise it when the same words come to mean something else */

/* Returns the value of --mark, such as "1-3fa2": the version of links, and 16 bits of a hash of
 * the run's events and the time that is shown.  It tells whether a link has led to the same
 * moment. */
struct short_text link_mark(const struct dashboard *d) {
    const uint32_t digest = command_log_digest_add(d->branch->command_log->digest, d->now_us);
    return short_format("%d-%04x", LINK_VERSION, (unsigned)(digest >> 16));
}

static void add_option(struct text *out, const char *name, const char *value) {
    text_addf(out, "%s--%s ", out->length > 0 ? " " : "", name);
    text_add_argument(out, value);
}

/* Appends the option --do, unless it would be empty.  Its lines are all that the user has done,
 * and then those that restore the moment, the second world and the state of the open pages. */
static void add_do(const struct dashboard *d, struct text *out) {
    /* Space for the actions, and for a line each for the moment, the world and two pages. */
    static char bytes[ACTIONS_BYTES + 4 * ACTION_BYTES];
    struct text lines = text_in(bytes, sizeof bytes);
    text_add(&lines, d->actions.bytes);
    /* This adds the present time with a blank, and a `back` line if the past is shown.
     * actions_add_world() adds a `beside` line only if one is needed. */
    actions_add_now(d, &lines);
    const size_t timed = lines.length;
    actions_add_world(d, &lines);
    /* The full page, and the lowest sheet on top of it, may add lines for their own state. */
    if (page_full(d)->write_link != NULL)
        page_full(d)->write_link(d, &lines);
    if (d->on_top_count > 0 && d->on_top[0]->write_link != NULL)
        d->on_top[0]->write_link(d, &lines);

    /* The time of the present alone is left to --at. */
    if (lines.length == timed && !d->playhead->past)
        lines.length = d->actions.text.length;
    /* A time that no line has followed ends with a blank. */
    if (lines.length > 0 && bytes[lines.length - 1] == ' ')
        lines.length--;

    bytes[lines.length] = '\0';
    if (lines.length > 0)
        add_option(out, "do", bytes);
}

/* Appends the arguments of `ringleader tui` that show this moment again: scenario, settings,
 * view, actions and time.  Returns NULL, or why there can be no link. */
const char *link_write(const struct dashboard *d, struct text *out) {
    /* `source` is the scenario's file or name, and NULL if there is none or if its text was
     * given with --scenario; that text is `written`. */
    const char *source = next_source(d->next), *written = d->next->given->scenario_text;
    if (d->branches.branch[0].session->recorded)
        return "no link: this is a recording; ringleader replay --at shows a moment of it";
    if (subject_info[d->session->header.subject].runs_in_real_time)
        return "no link: a real system never does the same twice";
    if (source != NULL && text_equal(source, "-"))
        return "no link: the scenario came from stdin";

    /* `given` has a bit for each setting to print.  The seed is needed even if it was drawn at
     * random; the engine is not, because a link always runs in the simulator. */
    struct settings settings = d->next->options.settings;
    settings.seed = d->session->header.seed;
    settings.given |= SETTING_BIT(SEED);
    settings.given &= ~(SETTING_BIT(ENGINE) | SETTING_BIT(NAME));
    if (source != NULL)
        text_add_shell_word(out, source);

    /* The mark comes early, so that it survives when a link is cut off. */
    add_option(out, "mark", link_mark(d).data);
    settings_print_options(&settings, out);
    if (source == NULL && written != NULL)
        add_option(out, "scenario", written);
    if (d->actions.world[0] != '\0')
        add_option(out, "beside", d->actions.world);

    /* Defaults are left out: the home page, node A, and speed 0, which is automatic.  After
     * `looked` even the home page must be named. */
    if (!dashboard_is_home(d) || d->actions.looked)
        add_option(out, "view", d->page_name);
    if (d->selected != 0)
        add_option(out, "node", node_name(d->selected));
    if (d->branch->speed_permille != 0)
        text_addf(out, " --speed %s", short_decimal(d->branch->speed_permille, 1000).data);
    if (d->readonly)
        text_add(out, " --readonly");

    add_do(d, out);
    /* In the past, the lines of --do already end at the right moment. */
    if (!d->playhead->past)
        add_option(out, "at", actions_time(d->present_us).data);
    /* The program comes last, as " -- ./raft"; nothing is printed for the built-in election. */
    settings_print_program(&settings, out);
    /* The built-in election was chosen explicitly, which must override a scenario's program. */
    if (settings_have(&settings, SETTING_PROGRAM) && !settings_run_program(&settings))
        text_add(out, " -- none");
    /* A text is `cut` if it has overflowed its buffer. */
    if (!d->actions.text.cut && !out->cut)
        return NULL;

    return "no link: the session is too long; :save keeps it as a file";
}

static char link_line[LINK_BYTES], link_kept[LINK_BYTES];

/* In a browser, hands the link to the web page and returns true.  It returns false, without an
 * answer, in a terminal or if there is no link. */
bool link_to_page(const struct dashboard *d) {
    struct text text = text_in(link_line, sizeof link_line);
    if (!IN_BROWSER || link_write(d, &text) != NULL)
        return false;
    display_link(link_line);
    return true;
}

/* Carries out `:link`.  A browser shows the link at once; a terminal keeps it until the user
 * quits. */
void link_show(struct dashboard *d) {
    struct text text = text_in(link_line, sizeof link_line);
    const char *why_not = link_write(d, &text);
    /* A link runs in the simulator, so it repeats only a simulated run exactly. */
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

/* Prints the command line that `:link` kept last, if there is one. */
void link_print(FILE *out) {
    if (link_kept[0] == '\0')
        return;
    fputs("ringleader tui ", out);
    print_lines(out, link_kept);
    fputs("\n", out);
}
