/* Lessons: scenarios with pages to read.
 *
 * A page always describes what is on the screen.  What the reader does unasked happens on a branch,
 * a detour.  Enter first returns from there, from the past, or from another page of the dashboard.
 */
#pragma once

#include <stdbool.h>

#include "base/node.h"
#include "base/text.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "trace/command.h"
#include "trace/event.h"

struct dashboard;

struct lesson {
    const struct scenario_line *page; /* the first line of the page seen last; NULL */
    bool keyed;                       /* a key that the page asks for is being handled */
    bool holds;                       /* the page has paused the clock */
    bool differs;                     /* no detour was possible: its own ring was changed */
    struct node_set asked;            /* nodes that the reader still has to act on */
    struct {                          /* the screen that the lesson expects */
        const char *page_name;
        bool past, paused, two_worlds;
        struct settings second;
        char label[EVENT_TEXT_BYTES]; /* second_run_label() */
    } look;
    struct {
        int origin;   /* the branch on which the lesson was left */
        int branches; /* how many there were then; 0: no detour */
        struct command first;
        bool keyed; /* that came from a key which the page asks for, in the past */
    } detour;
};

/* After anything that may turn a page: clock, selection and screen follow it. */
void lesson_follow(struct dashboard *d);
/* Begins a detour if the page does not allow these commands.  False: they must not be carried out,
 * and the answer says why. */
bool lesson_before_act(struct dashboard *d, const struct command *commands, int count);
/* Does the screen differ from what the lesson expects?  Adds how, and what Enter does. */
bool lesson_off_track(const struct dashboard *d, struct text *out);
/* The second run has failed: a lesson that uses it goes on without. */
void lesson_lose_world(struct dashboard *d);
/* Ends a detour, shows the screen that the lesson expects, and lets a waiting clock run. */
void lesson_return(struct dashboard *d);
/* From now on the lesson expects the screen as it is. */
void lesson_adopt_look(struct dashboard *d);
