/* tui/pages/scene.h - one ring on the main screen: its panels, links, tokens and story.
 *
 * Of two worlds there are two scenes, side by side.  Where things stand is the stage's
 * (tui/draw/stage.h); what is shown is a moment's view.
 */
#ifndef TUI_PAGES_SCENE_H
#define TUI_PAGES_SCENE_H

#include "tui/dashboard.h"
#include "tui/draw/stage.h"

struct scene {
    const struct dashboard *d;
    const struct view *view;
    int64_t now_us;
    int64_t glance_us;  /* cluster time in which the eye takes in what has ended: 0.6 s */
    bool hurries;       /* time passes so fast that a message under way would only flicker */
    struct rect rect;   /* of the stage on the screen */
    struct rect writes; /* below `rect`: the bars of a real system; no rows: there are none */
    struct stage stage;
    struct availability spent;
    uint8_t need;     /* votes that a leader takes; 0: none */
    struct cuts cuts; /* as they are, or as the dialog on the screen would make them */
    struct node_set side[NODES_MAX]; /* that still reach each other then; [0, sides) */
    uint8_t sides;
    struct story story;          /* of the last incident */
    uint8_t in_first[NODES_MAX]; /* keys act on the first world: each node's partner there */
    int picked;                  /* the beat under the cursor; -1: none */
};

void scene_compute(const struct dashboard *d, const struct view *view, int64_t now_us,
                   struct rect rect, struct scene *out);
/* The story up to what is shown; while a beat of it is picked, as it was then: in the past it would
 * be shorter. */
struct story scene_story(const struct dashboard *d);

/* Place of a node on the stage, clockwise from the top. */
int scene_place(const struct scene *self, uint8_t node);
/* Votes that a candidate has. */
uint8_t scene_votes(const struct scene *self, uint8_t node);
/* "2 of 5 votes": wherever the screen counts votes, it is of all who may vote. */
void scene_add_count(const struct scene *self, uint8_t votes, struct text *out);
/* The side that a node is on. */
uint8_t scene_side(const struct scene *self, uint8_t node);
/* Who runs on this side; in the dialog about groups all of its nodes. */
struct node_set scene_members(const struct scene *self, uint8_t side);
enum style scene_side_style(int side);
enum style scene_token_style(const struct state_flight *flight);
/* The same of a program's message, by what its sender is. */
enum style scene_message_style(const struct scene *self, const struct state_flight *flight);
/* For a projector: a message's label, which is drawn already, becomes a solid block of up to three
 * rows.  label: within the stage */
void scene_enlarge(const struct scene *self, struct rect label, enum style style,
                   struct cells *cells);

/* "0.2 s", from 10 s on "12 s": calm, and as wide as its neighbours. */
void add_tenths(struct text *out, int64_t us);
/* "●●○" */
void add_votes(struct text *out, uint8_t votes, uint8_t need);

/* ---- what is drawn of it ------------------------------------------------------------------ */

void links_draw(const struct scene *self, struct cells *cells);
void panels_draw(const struct scene *self, struct cells *cells);
/* A panel in one line, for screens without a stage. */
void panel_line_draw(const struct scene *self, uint8_t node, struct rect rect, struct cells *cells);
void tokens_draw(const struct scene *self, struct cells *cells);
/* The same where the nodes are other people's programs; on top of all else, but behind words. */
void messages_of_programs_draw(const struct scene *self, struct cells *cells);
/* Headline, story, latest events, where the stage has room for them. */
void middle_draw(const struct scene *self, struct cells *cells);
/* What matters now, in one to three lines; "" behind them. */
enum { HEADLINE_LINES = 3, HEADLINE_BYTES = 64 };
enum style headline_say(const struct scene *self, char line[HEADLINE_LINES][HEADLINE_BYTES]);
/* The beats of the last incident: those that fit, the first and the newest always. */
void story_draw(const struct scene *self, struct rect rect, struct cells *cells);
/* Which beat stands in this row of so many; picked: -1 for none. */
int story_beat_at(const struct story *story, int picked, int rows, int row);
/* What a real system has confirmed: of all nodes, in `writes`; of one, in a row. */
void writes_draw(const struct scene *self, struct cells *cells);
void writes_bar_draw(const struct scene *self, uint8_t node, struct rect rect, struct cells *cells);
/* Below one of two worlds: what its clients were told, how long nobody could act and two did harm.
 * costs_rows(): how many of the world's rows that takes. */
int costs_rows(const struct elect_config *elect, int rows);
void costs_draw(const struct scene *self, struct rect rect, struct cells *cells);
/* "695 confirmed, 194 gone" */
void add_write_counts(struct text *out, uint64_t confirmed, uint64_t gone);

#endif
