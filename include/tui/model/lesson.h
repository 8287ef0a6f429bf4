/* Lessons: scenarios with pages to read.
 *
 * A page describes what is on the screen, so Enter first returns from the past or from another page
 * of the dashboard.  A fault that the page does not ask for interrupts the lesson, and Enter then
 * restores the page and the cluster from the journal (journal.h). */
#pragma once

#include <stdbool.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

struct dashboard;

/* The screen that a lesson expects. */
struct lesson_view {
    const char *page_name;
    bool is_past, is_paused, has_comparison;
    struct settings comparison;
    char label[EVENT_TEXT_BYTES]; /* comparison_label() */
};

struct lesson {
    const struct scenario_line *page; /* the first line of the page seen last; NULL */
    bool is_handling_key;             /* a key that the page asks for is being handled */
    bool has_paused_clock;            /* the page has paused the clock */
    struct node_set requested_nodes;  /* nodes that the reader still has to act on */
    struct lesson_view view;          /* of the current page */
    struct lesson_view initial_view;  /* as the lesson began */
    struct command interrupted_by;    /* that has interrupted it */
};

/* After anything that may turn a page: clock, selection and screen follow it. */
void lesson_update(struct dashboard *d);
/* Interrupts a lesson whose page does not allow these commands of the reader. */
void lesson_before_action(struct dashboard *d, const struct command *commands, int count);
/* Does the screen differ from what the lesson expects? */
bool lesson_is_off_track(const struct dashboard *d);

/* Likewise, and adds how it differs and what Enter does. */
bool lesson_describe_off_track(const struct dashboard *d, struct text *out);
/* The second run has failed: a lesson that uses it goes on without. */
void lesson_drop_comparison(struct dashboard *d);
/* Restarts an interrupted lesson, on the same page if possible.  Otherwise it shows the screen that
 * the lesson expects, and lets a waiting clock run. */
void lesson_return(struct dashboard *d);
/* Ends the replay that lesson_return() has requested, and hands the lesson back to the reader. */
void lesson_resume(struct dashboard *d);
/* From now on the lesson expects the screen as it is. */
void lesson_adopt_view(struct dashboard *d);
