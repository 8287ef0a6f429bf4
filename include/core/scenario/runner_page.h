/* Builds the page that the dashboard shows for a running scenario: its text, its progress and the
 * input that it waits for. */
#pragma once

#include <stdint.h>

#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/trace/event.h"

/* The input that a page waits for.  Each comment describes runner_page.text. */
enum page_input {
    PAGE_NOTHING, /* no text; the page advances at due_us */
    PAGE_KEY,     /* the key's name: `Enter`, `Space`, `t` */
    PAGE_COMMAND, /* the command to issue */
    PAGE_EVENT,   /* the condition and the cluster's state: "leader B (nobody leads)" */
    PAGE_CHOICE,
    PAGE_RIDDLE,
};

struct runner_page {
    /* `step` is 1-based.  Both count pages, or lines if the scenario has no pages. */
    int step, steps;
    int line_count, choice_count;
    const char *line[PAGE_LINES_MAX], *choice[CHOICES_MAX]; /* borrowed from the scenario */
    enum page_input awaits;
    bool is_automatic; /* PAGE_EVENT: no user action is needed */
    char text[EVENT_TEXT_BYTES];
    int64_t due_us; /* may be TIME_NEVER */
};

/* Fills *out with the page to display.  Returns false if no scenario is running. */
bool runner_page_get(const struct runner *self, int64_t now_us, struct runner_page *out);

/* Returns true if a line of the current page waits for the key `name`. */
bool runner_page_has_key(const struct runner *self, const char *name);
/* Returns true if `text` uses a word that the lesson has not introduced yet.  After `hide lease`,
 * that is any text with "lease", until a page says that word.  Case is ignored. */
bool runner_page_hides(const struct runner *self, const char *text);
