/* Lessons: scenarios with pages of text, which the user turns with Enter.
 *
 * The text of a page refers to the screen, so Enter first restores the view that the page expects.
 * A fault that the page did not ask for interrupts the lesson.  Enter then restores the page and
 * the cluster by replaying the user's earlier input (journal.h).
 */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

struct dashboard;

/* The state of the screen that a lesson expects.  The comparison is the second cluster of
 * --compare. */
struct lesson_view {
    const char *page_name;
    bool is_past, is_paused, has_comparison;
    struct settings comparison;
    char comparison_label[EVENT_TEXT_BYTES]; /* from comparison_append_label() */
};

struct lesson {
    const struct scenario_line *page; /* first line of the last page shown, or NULL */
    bool is_handling_key;            /* true while a key that the page requested is being handled */
    bool has_paused_clock;           /* the page, not the user, paused the clock */
    struct node_set requested_nodes; /* nodes that the user still has to act on */
    struct lesson_view view;         /* for the current page */
    struct lesson_view initial_view; /* at the start of the lesson */
    struct command interrupted_by;
};

/* Updates the clock, selection and view for the current page.  Call it after anything that may turn
 * a page. */
void lesson_update(struct dashboard *d);
/* Interrupts the lesson if its page does not allow `commands`.  Call it before they are
 * submitted. */
void lesson_check_commands(struct dashboard *d, const struct command *commands, int count);
/* Returns true if the lesson is interrupted, waits on a paused clock, or expects another view. */
bool lesson_is_off_track(const struct dashboard *d);
/* Returns true if `text` must not be shown, because it has a word that the lesson has not explained
 * yet (see `hide`).  Nothing is hidden during an experiment. */
bool lesson_hides(const struct dashboard *d, const char *text);

/* Like lesson_is_off_track(), and also appends the reason and what Enter does. */
bool lesson_describe_off_track(const struct dashboard *d, struct text *out);
/* Lets the lesson continue without its comparison cluster.  Call it when that cluster fails. */
void lesson_drop_comparison(struct dashboard *d);
/* If the lesson is interrupted, restarts it, on the same page if possible.  Otherwise restores the
 * expected view, and starts the clock if the page needs it. */
void lesson_return_to_page(struct dashboard *d);
/* Ends the journal replay requested by lesson_return_to_page(), and returns control to the user. */
void lesson_resume(struct dashboard *d);
/* Makes the current view the one that the lesson expects. */
void lesson_adopt_view(struct dashboard *d);
