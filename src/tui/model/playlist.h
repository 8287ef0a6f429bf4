/* The playlist: the acts of a lecture, which are several scenarios on the command line, or else the
 * lessons of the course.  Each runs on a ring of its own. */
#pragma once

#include <stdbool.h>

#include "base/text.h"
#include "io/builtin.h"

struct dashboard;

struct playlist_place {
    const struct builtin *builtin; /* that this ring was opened with; NULL: none */
    int count, at;                 /* count 0: there is no playlist */
    bool lecture;
    bool aside;       /* something else was opened during the lecture */
    const char *word; /* "act" or "lesson" */
};

/* Where in the playlist the run that is shown stands. */
struct playlist_place playlist_place(const struct dashboard *d);
/* "act 2 of 3", "lesson 2 of 9", or nothing. */
void playlist_describe_place(const struct dashboard *d, struct text *out);
/* What Enter does on the last page.  False: this is another page. */
bool playlist_describe_last_page(const struct dashboard *d, struct text *out);
/* Does nothing play, so that Enter would begin the next one? */
bool playlist_waits(const struct dashboard *d);
/* Replaces the run by the act or lesson of this index.  False: the answer says why not. */
bool playlist_begin_at(struct dashboard *d, int at);
/* Enter was pressed.  True: it has begun the next one. */
bool playlist_enter(struct dashboard *d);
/* After anything that may turn a page: notes lessons as done, and writes the speaker's notes. */
void playlist_follow(struct dashboard *d);
