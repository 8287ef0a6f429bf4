/* Finds the steps of the members' clocks, and takes them out of the times.
 *
 * A member's lines are cut into pieces at each step, and each piece counts as a clock of its own.
 * A cause precedes its effect, and a piece precedes the next.  These are difference constraints,
 * which bound the offsets of the pieces, and so the sizes of the steps.
 *
 * A step back may show in the stamps (runs.c).  Any other step hides in a pause of the log, and is
 * believed only if it explains something: a step back of the same size, a log that ends whole hours
 * after the others, effects before their causes, or news of leaders that fits no win.
 *
 * The piece that agrees best with the other logs keeps its stamps, and the member's other pieces
 * are moved to fit it.  That gives its steady clock, which clocks.c compares with the others. */
#include "logs/analyse/steps.h"

#include <stdlib.h>
#include <string.h>

#include "base/node.h"
#include "base/time.h"
#include "logs/analyse/activity.h"
#include "logs/analyse/entries.h"
#include "logs/analyse/runs.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum {
    /* An effect that precedes its cause by less than this shows drift, not a step.
     * Case: etcd, tests/logs/series/etcd-json "C jumps +90 s". */
    DRIFT_US = 250000,
    /* Members log one event within this time of each other.
     * Case: Patroni, tests/transcripts/logs/clocks.txt "Steps are put into recorded logs". */
    SAME_EVENT_US = 2000000,
    /* A member that polls may learn of a new leader this late.
     * Case: Patroni, tests/transcripts/logs/clocks.txt "Steps are put into recorded logs". */
    SLOW_NEWS_US = 12000000,
    /* Logs that were collected together begin, or end, within this time of each other.
     * Case: Patroni, tests/logs/clocks/patroni-two-steps. */
    COLLECTED_US = 60000000,
    /* After a step of its clock, a member may distrust its timers for this long.
     * No test case needs this. */
    DISTURBED_US = 30000000,
};

/* Bounds on the work. */
enum {
    PIECES_MAX = 5 * NODES_MAX + 8, /* runs.c gives a member at most five runs */
    HIDDEN_STEPS_MAX = 6,
    GUESSES_MAX = 256,        /* links from which an offset is guessed */
    LINK_TESTS_MAX = 1000000, /* in one search for a step */
};

/* Lines without a pause, by their member's own stamps. */
struct burst {
    struct span at;
    int run;
    uint8_t member;
};

/* What a member wrote between two steps of its clock. */
struct clock_piece {
    uint8_t member;
    int run;
    size_t first, end; /* its bursts */
    struct span at;    /* its first and last stamp */
    bool placed;       /* the next two are set */
    int64_t ahead_us;  /* how far its stamps are ahead */
    int64_t error_us;  /* of that, against the member's steady clock; or TIME_NEVER */
    int64_t back_us;   /* subtracted from its stamps for the steady clock; in the end, the common */
    /* About the step before it: */
    struct span unsure; /* the stamps of lines that may be on its other side; or all 0 */
    uint8_t rival;      /* a member whose clock may have stepped instead, or NODE_NONE */
    bool hidden;        /* only a comparison with the other clocks shows it */
    bool measured;      /* messages prove it */
};

/* A pair, with the indexes of the bursts that hold its lines. */
struct link {
    const struct pair *pair;
    size_t cause, effect;
};

struct stepper {
    struct analyzer *analyzer;
    LIST(struct burst) bursts; /* by member, then in the order in which they were written */
    LIST(struct link) links;   /* the certain ones, then the possible ones */
    size_t certain;
    struct clock_piece piece[PIECES_MAX]; /* in the order of the bursts */
    int pieces;
    bool placing; /* some pieces are placed, and only those are compared with */
    int64_t most_us[PIECES_MAX][PIECES_MAX]; /* [a][b]: b is at most this far ahead of a */
};

/* ---- bursts and pieces ----------------------------------------------------------------------- */

static int by_writing(const void *left, const void *right) {
    const struct burst *a = left, *b = right;
    if (a->member != b->member)
        return compare(a->member, b->member);
    return a->run != b->run ? compare(a->run, b->run) : compare(a->at.from_us, b->at.from_us);
}

/* Merges the bursts of the log with this index into the list, from the back.  To sort them all
 * would take a second list.  Returns false if memory runs out. */
static bool merge_bursts(struct stepper *self, size_t index) {
    const struct log *log = &self->analyzer->analysis->facts->logs[index];
    if (!list_grow_by(&self->bursts, log->span_count))
        return false;

    struct burst *bursts = self->bursts.data;
    size_t unmoved = self->bursts.count;
    for (size_t k = log->span_count; k-- > 0;) {
        const struct span at = log->spans[k];
        const struct burst burst = { at, runs_at(self->analyzer, index, at.from_us),
                                     self->analyzer->logs[index].member };
        for (; unmoved > 0 && by_writing(&bursts[unmoved - 1], &burst) > 0; unmoved--)
            bursts[unmoved + k] = bursts[unmoved - 1];

        bursts[unmoved + k] = burst;
    }

    self->bursts.count += log->span_count;
    return true;
}

/* Lists the bursts of all logs that have one writer.  Returns false if memory runs out. */
static bool find_bursts(struct stepper *self) {
    for (size_t i = 0; i < self->analyzer->analysis->facts->log_count; i++) {
        if (self->analyzer->logs[i].member != NODE_NONE && !merge_bursts(self, i))
            return false;
    }

    /* They are in order already, unless the runs within one log are not. */
    list_sort(self->bursts.data, self->bursts.count, sizeof(struct burst), by_writing);
    return true;
}

/* Joins the bursts that overlap, and makes a piece of each run. */
static void make_pieces(struct stepper *self) {
    struct burst *bursts = self->bursts.data;
    struct clock_piece *piece = NULL;
    size_t kept = 0;

    for (size_t i = 0; i < self->bursts.count; i++) {
        const struct burst burst = bursts[i];
        if (piece == NULL || piece->member != burst.member || piece->run != burst.run) {
            piece = &self->piece[self->pieces++];
            *piece = (struct clock_piece){ burst.member, burst.run, kept, .at = burst.at,
                                           .rival = NODE_NONE };
        }

        if (kept == piece->first || burst.at.from_us > piece->at.to_us)
            bursts[kept++] = burst;
        piece->at.to_us = time_max(piece->at.to_us, burst.at.to_us);
        bursts[kept - 1].at.to_us = piece->at.to_us;
        piece->end = kept;
    }

    self->bursts.count = kept;
}

/* The last burst of the piece that has begun by this stamp, or else its first. */
static size_t burst_at(const struct stepper *self, const struct clock_piece *piece, int64_t t_us) {
    const size_t count =
        list_count_before(&self->bursts.data[piece->first], piece->end - piece->first,
                          sizeof(struct burst), 0, t_us + 1);
    return piece->first + (count > 0 ? count - 1 : 0);
}

/* Which of these pieces holds this stamp of the log with this index; NULL if none does. */
static const struct clock_piece *piece_at(const struct analyzer *analyzer,
                                          const struct clock_piece *pieces, size_t count,
                                          size_t index, int64_t stamp_us) {
    const int run = runs_at(analyzer, index, stamp_us);
    const struct clock_piece *found = NULL;
    for (size_t i = 0; i < count; i++) {
        if (pieces[i].member == analyzer->logs[index].member && pieces[i].run == run &&
            (found == NULL || pieces[i].at.from_us <= stamp_us))
            found = &pieces[i];
    }

    return found;
}

/* The burst that holds the entry, or SIZE_MAX if its log has several writers. */
static size_t burst_of(const struct stepper *self, const struct entry *entry) {
    const size_t index = (size_t)(entry->log - self->analyzer->analysis->facts->logs);
    const struct clock_piece *piece =
        piece_at(self->analyzer, self->piece, (size_t)self->pieces, index, entry->at.from_us);
    return piece != NULL ? burst_at(self, piece, entry->at.from_us) : SIZE_MAX;
}

static void add_links(struct stepper *self, const pair_list *pairs) {
    for (size_t i = 0; i < pairs->count; i++) {
        const struct pair *pair = &pairs->data[i];
        const struct link link = { pair, burst_of(self, pair->cause),
                                   burst_of(self, pair->effect) };
        if (link.cause != SIZE_MAX && link.effect != SIZE_MAX)
            self->analyzer->no_memory |= !list_add(&self->links, link);
    }
}

static bool piece_holds(const struct clock_piece *piece, size_t burst) {
    return piece->first <= burst && burst < piece->end;
}

/* The index of the piece that holds this burst. */
static int piece_of(const struct stepper *self, size_t burst) {
    int index = 0;
    while (self->piece[index].end <= burst)
        index++;
    return index;
}

/* Does the piece with this index follow another of the same member? */
static bool follows_step(const struct stepper *self, int index) {
    return index > 0 && index < self->pieces &&
           self->piece[index - 1].member == self->piece[index].member;
}

/* Is the piece with this index not the only one of its member? */
static bool borders_step(const struct stepper *self, int index) {
    return follows_step(self, index) || follows_step(self, index + 1);
}

static bool has_any_step(const struct stepper *self) {
    for (int i = 0; i < self->pieces; i++) {
        if (follows_step(self, i))
            return true;
    }

    return false;
}

/* How far the stamps advance from the burst before to this one. */
static int64_t pause_before_us(const struct stepper *self, size_t burst) {
    return self->bursts.data[burst].at.from_us - self->bursts.data[burst - 1].at.to_us;
}

static bool can_cut(const struct stepper *self, size_t burst) {
    return self->pieces < PIECES_MAX && self->piece[piece_of(self, burst)].first != burst;
}

/* Begins a new piece with this burst, and returns its index. */
static int cut(struct stepper *self, size_t burst) {
    const int index = piece_of(self, burst);
    struct clock_piece *head = &self->piece[index], *tail = head + 1;
    memmove(tail, head, (size_t)(self->pieces++ - index) * sizeof *head);
    head->end = burst;
    head->at.to_us = self->bursts.data[burst - 1].at.to_us;
    tail->first = burst;
    tail->at.from_us = self->bursts.data[burst].at.from_us;
    return index + 1;
}

/* Takes back the cut that made the piece with this index. */
static void uncut(struct stepper *self, int index) {
    struct clock_piece *tail = &self->piece[index];
    tail[-1].end = tail->end;
    tail[-1].at.to_us = tail->at.to_us;
    memmove(tail, tail + 1, (size_t)(--self->pieces - index) * sizeof *tail);
}

/* ---- what speaks for an offset --------------------------------------------------------------- */

/* Adds that piece b is at most most_us ahead of piece a, and all that follows from it.  Returns
 * false, and adds nothing, if that contradicts the bounds so far. */
static bool constrain(struct stepper *self, int a, int b, int64_t most_us) {
    int64_t(*most)[PIECES_MAX] = self->most_us;
    if (most_us >= most[a][b])
        return true;
    if (most[b][a] != TIME_NEVER && most[b][a] + most_us < 0)
        return false;

    for (int x = 0; x < self->pieces; x++) {
        for (int y = 0; y < self->pieces && most[x][a] != TIME_NEVER; y++) {
            if (most[b][y] != TIME_NEVER)
                most[x][y] = time_min(most[x][y], most[x][a] + most_us + most[b][y]);
        }
    }

    return true;
}

/* Finds the bounds between all pieces.  Returns how many certain links contradict them. */
static int find_bounds(struct stepper *self) {
    for (int a = 0; a < self->pieces; a++) {
        for (int b = 0; b < self->pieces; b++)
            self->most_us[a][b] = a == b ? 0 : TIME_NEVER;
    }

    for (int i = 1; i < self->pieces; i++) {
        if (follows_step(self, i))
            (void)constrain(self, i - 1, i, pause_before_us(self, self->piece[i].first));
    }

    int contradictions = 0;
    for (size_t i = 0; i < self->certain; i++) {
        const struct link *link = &self->links.data[i];
        contradictions += !constrain(self, piece_of(self, link->cause),
                                     piece_of(self, link->effect), link->pair->most_us + DRIFT_US);
    }

    return contradictions;
}

/* The offset of this piece at which the link's effect follows its cause at once.  TIME_NEVER if the
 * link has no end in the piece, or its other end is still to be placed. */
static inline int64_t offset_by_link_us(const struct stepper *self, int index,
                                        const struct link *link) {
    const bool arrives = piece_holds(&self->piece[index], link->effect);
    if ((!arrives && !piece_holds(&self->piece[index], link->cause)) || link->pair->only_ordered)
        return TIME_NEVER;

    const struct clock_piece *other =
        &self->piece[piece_of(self, arrives ? link->cause : link->effect)];
    if (self->placing && !other->placed)
        return TIME_NEVER;

    return other->ahead_us + (arrives ? link->pair->most_us : -link->pair->most_us);
}

/* Does the effect of a link follow its cause within_us if this piece is ahead_us ahead? */
static inline bool follows_within(const struct stepper *self, int index, const struct link *link,
                                  int64_t ahead_us, int64_t within_us) {
    const int64_t at_once_us = offset_by_link_us(self, index, link);
    if (at_once_us == TIME_NEVER)
        return false;

    const bool arrives = piece_holds(&self->piece[index], link->effect);
    const int64_t delay_us = arrives ? at_once_us - ahead_us : ahead_us - at_once_us;
    return delay_us >= -SAME_EVENT_US / 2 && delay_us <= within_us;
}

/* The members at both ends of the links that fit at once if a piece is ahead by some amount. */
struct fitting {
    struct node_set causes;
    struct node_set partners; /* at the ends that are not in the piece */
};

static struct fitting fitting_links(const struct stepper *self, int index, int64_t ahead_us) {
    struct fitting found = { SET_EMPTY, SET_EMPTY };
    for (size_t i = 0; i < self->links.count; i++) {
        const struct link *link = &self->links.data[i];
        if (!follows_within(self, index, link, ahead_us, SAME_EVENT_US))
            continue;

        const uint8_t cause = link->pair->cause->member, effect = link->pair->effect->member;
        found.causes = set_with(found.causes, cause);
        found.partners =
            set_with(found.partners, cause == self->piece[index].member ? effect : cause);
    }

    return found;
}

/* How many lines follow a cause within_us if this piece is ahead_us ahead.  Of the lines in the
 * piece that follow one cause, only the first counts. */
static int count_effects(const struct stepper *self, int index, int64_t ahead_us,
                         int64_t within_us) {
    const struct link *counted = NULL;
    int count = 0;
    for (size_t i = 0; i < self->links.count; i++) {
        const struct link *link = &self->links.data[i];
        if ((counted == NULL || counted->effect != link->effect) &&
            follows_within(self, index, link, ahead_us, within_us)) {
            counted = link;
            count++;
        }
    }

    return count;
}

/* An offset, and the number of effects that it explains. */
struct guess {
    int64_t ahead_us;
    int effects;
};

/* The offset of this piece, within the range, that explains more effects than any other does.  It
 * has no effects if there is none. */
static struct guess guess_offset(const struct stepper *self, int index, struct span range) {
    struct guess best = { 0 };
    bool unique = true;
    for (size_t i = 0, tried = 0; i < self->links.count && tried < GUESSES_MAX; i++) {
        const int64_t ahead_us = offset_by_link_us(self, index, &self->links.data[i]);
        if (ahead_us == TIME_NEVER || ahead_us < range.from_us || ahead_us > range.to_us)
            continue;

        const int effects = count_effects(self, index, ahead_us, SAME_EVENT_US);
        tried++;
        if (effects > best.effects) {
            best = (struct guess){ ahead_us, effects };
            unique = true;
        } else if (effects == best.effects && llabs(ahead_us - best.ahead_us) > 2 * SAME_EVENT_US) {
            unique = false;
        }
    }

    return unique ? best : (struct guess){ 0 };
}

/* Does a burst of this piece begin at about this stamp? */
static bool has_burst_near(const struct stepper *self, const struct clock_piece *piece,
                           int64_t stamp_us) {
    const size_t burst = burst_at(self, piece, stamp_us + DRIFT_US);
    return llabs(self->bursts.data[burst].at.from_us - stamp_us) <= DRIFT_US;
}

/* How many bursts of this piece begin with one of another member, if it is ahead_us ahead. */
static int count_coincidences(const struct stepper *self, int index, int64_t ahead_us) {
    const struct clock_piece *piece = &self->piece[index];
    int count = 0;
    for (const struct clock_piece *other = self->piece; other < self->piece + self->pieces;
         other++) {
        if (other->member == piece->member || (self->placing && !other->placed))
            continue;

        for (size_t i = piece->first; i < piece->end; i++) {
            const int64_t t_us = self->bursts.data[i].at.from_us - ahead_us;
            count += has_burst_near(self, other, t_us + other->ahead_us);
        }
    }

    return count;
}

/* Are these the first pieces of two members, and do they begin at the same time? */
static bool begins_with(const struct stepper *self, int index, int other) {
    const int64_t apart_us =
        self->piece[other].at.from_us - self->piece[other].ahead_us - self->piece[index].at.from_us;
    return other != index && !follows_step(self, index) && !follows_step(self, other) &&
           llabs(apart_us) < SAME_EVENT_US;
}

static bool begins_with_another(const struct stepper *self, int index) {
    for (int i = 0; i < self->pieces; i++) {
        if (begins_with(self, index, i))
            return true;
    }

    return false;
}

/* ---- steps in long pauses -------------------------------------------------------------------- */

/* The burst after the longest pause of a piece, if that is twice as long as any other; or 0. */
static size_t outstanding_pause(const struct stepper *self, const struct clock_piece *piece) {
    int64_t longest_us = 0, second_us = 0;
    size_t found = 0;
    for (size_t i = piece->first + 1; i < piece->end; i++) {
        const int64_t pause_us = pause_before_us(self, i);
        second_us = time_max(second_us, time_min(pause_us, longest_us));
        if (pause_us > longest_us) {
            longest_us = pause_us;
            found = i;
        }
    }

    return longest_us > 2 * second_us ? found : 0;
}

/* Is the step before this piece the only one of its member, whose lines yet begin with another
 * member's and end with another's?  Then a second step has probably undone it. */
static bool has_no_lasting_effect(const struct stepper *self, int index) {
    if (!begins_with_another(self, index - 1) || follows_step(self, index + 1))
        return false;

    for (int i = 0; i < self->pieces; i++) {
        if (!borders_step(self, i) &&
            llabs(self->piece[i].at.to_us - self->piece[index].at.to_us) < SAME_EVENT_US)
            return true;
    }

    return false;
}

/* Is this pause in a piece about as long as the step back before or after the piece, so that the
 * clock went wrong and was set right again?  Or are both of whole hours?
 * Case: Redis with Sentinel, tests/logs/clocks/redis-there-and-back. */
static bool mirrors_step_back(const struct stepper *self, int index, int64_t pause_us) {
    for (int i = index; i <= index + 1; i++) {
        const int64_t back_us =
            follows_step(self, i) ? -pause_before_us(self, self->piece[i].first) : 0;
        if (back_us <= 0)
            continue;

        const int64_t quiet_us = has_no_lasting_effect(self, i) ? 2 * back_us : back_us / 2;
        if (back_us <= pause_us && pause_us - back_us < time_min(quiet_us, 4 * COLLECTED_US))
            return true;
        if (runs_whole_hours_us(-back_us) != 0 && runs_whole_hours_us(pause_us) != 0)
            return true;
    }

    return false;
}

/* Has the member a line with one of these meanings among these stamps? */
static bool has_entry(const struct analysis *analysis, uint8_t member, uint64_t meanings,
                      struct span stamps) {
    for (size_t i = 0; i < analysis->entries.count; i++) {
        const struct entry *entry = &analysis->entries.data[i];
        if (entry->member == member && entry_means(entry, meanings) &&
            stamps.from_us <= entry->at.from_us && entry->at.from_us <= stamps.to_us)
            return true;
    }

    return false;
}

/* Does the pause before this burst last whole hours, without which its piece would cover the same
 * time as another member's log?
 * Case: Patroni, tests/logs/clocks/patroni-two-steps. */
static bool is_hours_too_long(const struct stepper *self, size_t burst) {
    const struct clock_piece *piece = &self->piece[piece_of(self, burst)];
    const int64_t step_us = runs_whole_hours_us(pause_before_us(self, burst));
    const struct span pause = { self->bursts.data[burst - 1].at.to_us,
                                self->bursts.data[burst].at.from_us };

    for (int i = 0; i < self->pieces && step_us != 0; i++) {
        const struct span other = self->piece[i].at;
        const bool went_wrong = other.from_us <= pause.from_us + COLLECTED_US &&
                                other.to_us >= pause.from_us - SAME_EVENT_US &&
                                other.to_us >= piece->at.to_us - step_us - COLLECTED_US &&
                                other.to_us < span_middle(pause);
        /* Lines before the first entry may be those of a script that logs in another zone. */
        const bool was_wrong = other.to_us >= pause.to_us &&
                               llabs(other.from_us - piece->at.from_us - step_us) < COLLECTED_US &&
                               other.from_us > span_middle(pause) &&
                               has_entry(self->analyzer->analysis, piece->member, UINT64_MAX,
                                         (struct span){ TIME_PAST, pause.from_us });
        if (self->piece[i].member != piece->member && (went_wrong || was_wrong))
            return true;
    }

    return false;
}

/* The sizes of a large step that would make up most of the pause before this burst. */
static struct span most_of_pause(const struct stepper *self, size_t burst) {
    const int64_t pause_us = pause_before_us(self, burst);
    return (struct span){ time_max(pause_us / 2, COLLECTED_US), pause_us + 2 * SAME_EVENT_US };
}

/* Do the lines before this burst fit the other logs as they are, and those from it on only if most
 * of the pause is a step?
 * Case: ZooKeeper, tests/transcripts/logs/clocks.txt "Steps are put into recorded logs". */
static bool fits_only_earlier(struct stepper *self, size_t burst) {
    const struct span range = most_of_pause(self, burst);
    const int tail = cut(self, burst);

    const bool fits = begins_with_another(self, tail - 1) &&
                      count_effects(self, tail, 0, SLOW_NEWS_US) == 0 &&
                      guess_offset(self, tail, range).effects > 2;
    uncut(self, tail);
    return fits;
}

/* The burst after the only pause of a piece that is just as long as the step back before or after
 * it, and is no downtime; or 0.  That shows the other step in a busy log, even if it has longer
 * pauses. Case: ZooKeeper, tests/logs/runs/zookeeper-all-clocks. */
static size_t mirroring_pause(const struct stepper *self, int index) {
    const struct clock_piece *piece = &self->piece[index];
    size_t found = 0;
    int count = 0;
    for (int side = index; side <= index + 1; side++) {
        const int64_t back_us =
            follows_step(self, side) ? -pause_before_us(self, self->piece[side].first) : 0;
        for (size_t i = piece->first + 1; i < piece->end && back_us > 0 && count < 2; i++) {
            const int64_t more_us = pause_before_us(self, i) - back_us;
            const int64_t resumed_us = self->bursts.data[i].at.from_us;
            if (more_us >= 0 && more_us < time_min(back_us / 8, SAME_EVENT_US) &&
                !has_entry(self->analyzer->analysis, piece->member, MEANS(START),
                           (struct span){ resumed_us, resumed_us + SAME_EVENT_US })) {
                found = i;
                count++;
            }
        }
    }

    return count == 1 ? found : 0;
}

/* How many more bursts of the piece with this index begin with those of clocks that never step, if
 * it is ahead_us ahead. */
static int gain_of_moving(const struct stepper *self, int index, int64_t ahead_us) {
    const struct clock_piece *piece = &self->piece[index];
    int gain = 0;
    for (int other = 0; other < self->pieces; other++) {
        for (size_t i = piece->first; i < piece->end && !borders_step(self, other); i++) {
            const int64_t stamp_us = self->bursts.data[i].at.from_us;
            gain += has_burst_near(self, &self->piece[other], stamp_us - ahead_us) -
                    has_burst_near(self, &self->piece[other], stamp_us);
        }
    }

    return gain;
}

/* The clock may have gone ahead before this burst, and been set right by the step back that ends
 * its piece.  Or it went wrong with that step, and was set right in a later pause.  Does the latter
 * fit the other logs better?  Case: etcd, tests/logs/cases/etcd-clock-back. */
static bool is_undone_later(struct stepper *self, size_t burst) {
    const int next = piece_of(self, burst) + 1;
    if (!follows_step(self, next))
        return false;

    const int64_t back_us = -pause_before_us(self, self->piece[next].first);
    const size_t later = outstanding_pause(self, &self->piece[next]);
    if (back_us <= 0)
        return false;

    const int ahead = cut(self, burst);
    const int gain_if_ahead = gain_of_moving(self, ahead, back_us);
    uncut(self, ahead);

    /* The logs may end before it is set right. */
    if (later == 0 || pause_before_us(self, later) < back_us)
        return gain_if_ahead < 0 && gain_of_moving(self, next, -back_us) > 0;

    const int tail = cut(self, later);
    const int gain_if_behind = gain_of_moving(self, tail - 1, -back_us);
    uncut(self, tail);
    return gain_if_behind != gain_if_ahead
               ? gain_if_behind > gain_if_ahead
               : pause_before_us(self, later) < pause_before_us(self, burst);
}

static void cut_long_pauses(struct stepper *self) {
    for (int i = 0; i < self->pieces; i++) {
        const size_t mirror = mirroring_pause(self, i);
        const size_t burst = mirror != 0 ? mirror : outstanding_pause(self, &self->piece[i]);
        if (burst == 0 || !can_cut(self, burst))
            continue;
        if ((mirrors_step_back(self, i, pause_before_us(self, burst)) &&
             !is_undone_later(self, burst)) ||
            is_hours_too_long(self, burst) || fits_only_earlier(self, burst))
            i = cut(self, burst);
    }
}

/* ---- steps that only messages show ----------------------------------------------------------- */

/* What a step before some burst would explain. */
struct trial {
    int gain;                 /* the number of links; 0 or less: no step */
    int64_t head_us, tail_us; /* the offsets of the pieces before and after it */
};

/* Tries the step before this piece on the certain links, of which so many contradict without it. */
static struct trial try_on_messages(struct stepper *self, int tail, int contradictions) {
    const int gain = contradictions - find_bounds(self);
    const int64_t most_us = self->most_us[tail - 1][tail];
    const int64_t least_us = -self->most_us[tail][tail - 1];
    if (most_us < 0)
        return (struct trial){ gain, 0, most_us - 2 * DRIFT_US };
    return (struct trial){ least_us > 0 ? gain : 0, 0, time_max(least_us, 0) + 2 * DRIFT_US };
}

/* Does the offset of the piece `moved` fit the wins of two members, by the word of one that agrees
 * with the piece `kept`?  Otherwise that one's own clock may be off all the time.
 * Case: Patroni, tests/logs/series/patroni "B +37 s". */
static bool fits_two_elections(const struct stepper *self, int moved, int64_t ahead_us, int kept) {
    const struct fitting fitting = fitting_links(self, moved, ahead_us);
    return set_count(fitting.causes) > 1 &&
           !set_is_empty(set_and(fitting.partners, fitting_links(self, kept, 0).partners));
}

/* Tries the step before this piece on the news of leaders.  The lines on one side must fit as they
 * are, and those on the other only with an offset.  One line alone may just be late. */
static struct trial try_on_news(const struct stepper *self, int tail) {
    const int64_t pause_us = pause_before_us(self, self->piece[tail].first);
    for (int moved = tail; moved >= tail - 1; moved--) {
        const int kept = moved == tail ? tail - 1 : tail;
        if ((count_effects(self, kept, 0, SAME_EVENT_US) == 0 &&
             !begins_with_another(self, kept)) ||
            count_effects(self, moved, 0, SAME_EVENT_US) > 0)
            continue;

        const struct span range = moved == tail ? (struct span){ -2 * COLLECTED_US, pause_us }
                                                : (struct span){ -pause_us, 2 * COLLECTED_US };
        const struct guess guess = guess_offset(self, moved, range);
        const int gain = guess.effects - count_effects(self, moved, 0, SLOW_NEWS_US);

        /* All who hear of one slow promotion are early alike, so a small step takes two elections.
         * Case: Patroni, tests/logs/series/patroni4. */
        const int64_t step_us = moved == tail ? guess.ahead_us : -guess.ahead_us;
        const bool is_telling =
            step_us > COLLECTED_US || fits_two_elections(self, moved, guess.ahead_us, kept);
        const int needed = is_telling ? 2 : self->analyzer->analysis->members;
        if (gain >= needed && llabs(guess.ahead_us) > 2 * SAME_EVENT_US)
            return moved == tail ? (struct trial){ gain, 0, guess.ahead_us }
                                 : (struct trial){ gain, guess.ahead_us, 0 };
    }

    return (struct trial){ 0 };
}

/* The best place for a step in one member's lines. */
struct suspect {
    int gain;
    int64_t plausibility;
    size_t burst;
    size_t first, last; /* the other bursts of its piece with the same gain lie within these */
};

/* Ranks steps that explain the same links: a clock that has another step comes first.  Then by how
 * many more bursts coincide with those of other members, then by the length of the pause. */
static int64_t plausibility_of(const struct stepper *self, int tail, struct trial trial) {
    const int more = count_coincidences(self, tail - 1, trial.head_us) +
                     count_coincidences(self, tail, trial.tail_us) -
                     count_coincidences(self, tail - 1, 0) - count_coincidences(self, tail, 0);
    const bool has_stepped = follows_step(self, tail - 1) || follows_step(self, tail + 1);
    return (more + has_stepped * (int64_t)self->bursts.count) * HOUR_US +
           time_min(pause_before_us(self, self->piece[tail].first), HOUR_US - 1);
}

/* Tries a step before this burst, and notes it in `suspect` if it is the best so far. */
static void try_step(struct stepper *self, size_t burst, int contradictions,
                     struct suspect *suspect) {
    const int tail = cut(self, burst);
    const struct trial trial =
        contradictions > 0 ? try_on_messages(self, tail, contradictions) : try_on_news(self, tail);
    if (trial.gain > suspect->gain)
        *suspect = (struct suspect){ trial.gain, INT64_MIN, .first = burst };

    if (trial.gain > 0 && trial.gain == suspect->gain &&
        suspect->first >= self->piece[tail - 1].first) {
        const int64_t plausibility = plausibility_of(self, tail, trial);
        suspect->last = burst;
        if (plausibility > suspect->plausibility) {
            suspect->plausibility = plausibility;
            suspect->burst = burst;
        }
    }

    uncut(self, tail);
}

/* Cuts at the best of the members' places for a step.  Returns false if there is none. */
static bool cut_at_best(struct stepper *self, const struct suspect suspects[NODES_MAX]) {
    const struct suspect *best = suspects;
    for (const struct suspect *other = suspects; other < suspects + NODES_MAX; other++) {
        if (other->gain != best->gain ? other->gain > best->gain
                                      : other->plausibility > best->plausibility)
            best = other;
    }

    if (best->gain == 0)
        return false;

    struct clock_piece *piece = &self->piece[cut(self, best->burst)];
    piece->hidden = true;
    piece->unsure = (struct span){ 0, 0 };
    if (best->first < best->last)
        piece->unsure = (struct span){ self->bursts.data[best->first].at.from_us,
                                       self->bursts.data[best->last - 1].at.to_us };

    piece->rival = NODE_NONE;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (i != piece->member && suspects[i].gain == best->gain)
            piece->rival = i;
    }

    return true;
}

/* Looks in every pause for the step that explains most.  Returns whether it found one.  Logs that
 * are too long for that are left to the periods of clocks.c. */
static bool cut_hidden_step(struct stepper *self) {
    const int contradictions = find_bounds(self);
    if ((contradictions == 0 && self->links.count == self->certain) ||
        (uint64_t)self->bursts.count * (self->links.count + self->bursts.count / 16) >
            LINK_TESTS_MAX)
        return false;

    /* News is weak evidence.  If a clock is known to step, it does not incriminate another. */
    const bool any_step = has_any_step(self);

    struct suspect suspects[NODES_MAX] = { 0 };
    for (size_t i = 1; i < self->bursts.count; i++) {
        if (can_cut(self, i) &&
            (contradictions > 0 || !any_step || borders_step(self, piece_of(self, i))))
            try_step(self, i, contradictions, &suspects[self->bursts.data[i].member]);
    }

    return cut_at_best(self, suspects);
}

/* Do messages put this piece ahead, by an offset in `range`, of a log that begins with the piece
 * before it, and allow that one to be right? */
static bool is_proven_ahead(struct stepper *self, int tail, struct span range) {
    (void)find_bounds(self);
    for (int i = 0; i < self->pieces; i++) {
        const int64_t least_us = -self->most_us[tail][i];
        if (begins_with(self, tail - 1, i) && self->most_us[tail - 1][i] >= -SAME_EVENT_US &&
            range.from_us <= least_us && least_us <= range.to_us)
            return true;
    }

    return false;
}

/* Cuts where a log begins with the others, and is ahead of them after a pause of just that length.
 * Case: ZooKeeper, tests/transcripts/logs/clocks.txt "An offset that was measured later". */
static void cut_proven_pauses(struct stepper *self) {
    for (int i = 0; i < self->pieces; i++) {
        const size_t burst = outstanding_pause(self, &self->piece[i]);
        if (burst == 0 || !can_cut(self, burst))
            continue;

        const int tail = cut(self, burst);
        if (!is_proven_ahead(self, tail, most_of_pause(self, burst)))
            uncut(self, tail);
    }
}

/* ---- placing the pieces ---------------------------------------------------------------------- */

/* The offsets that the pieces placed so far allow for this one. */
static struct span allowed_range(const struct stepper *self, int index) {
    struct span range = { TIME_PAST, TIME_NEVER };
    for (int i = 0; i < self->pieces; i++) {
        const int64_t ahead_us = self->piece[i].ahead_us;
        if (self->piece[i].placed && self->most_us[index][i] != TIME_NEVER)
            range.from_us = time_max(range.from_us, ahead_us - self->most_us[index][i]);
        if (self->piece[i].placed && self->most_us[i][index] != TIME_NEVER)
            range.to_us = time_min(range.to_us, ahead_us + self->most_us[i][index]);
    }

    return range;
}

static int64_t nearest_in(struct span range, int64_t t_us) {
    return time_max(range.from_us, time_min(range.to_us, t_us));
}

static bool is_in(struct span range, int64_t t_us) {
    return nearest_in(range, t_us) == t_us;
}

/* TIME_NEVER if the range is open. */
static int64_t width_us(struct span range) {
    const bool open = range.from_us == TIME_PAST || range.to_us == TIME_NEVER;
    return open ? TIME_NEVER : range.to_us - range.from_us;
}

static bool is_narrow(struct span range) {
    return width_us(range) <= 2 * SAME_EVENT_US;
}

static void place(struct clock_piece *piece, int64_t ahead_us, int64_t error_us) {
    piece->placed = true;
    piece->ahead_us = ahead_us;
    piece->error_us = error_us;
}

/* How well the stamps of this piece agree with the other logs, as they are.  What messages allow
 * counts most, then whether other logs cover that time, then news, and then chance meetings. */
static int64_t agreement_of(const struct stepper *self, int index) {
    enum { RANK = 1 << 12 };
    const struct clock_piece *piece = &self->piece[index];
    bool covered = false;
    for (int i = 0; i < self->pieces; i++) {
        const struct clock_piece *other = &self->piece[i];
        if (!other->placed)
            continue;

        const struct span at = { other->at.from_us - other->ahead_us,
                                 other->at.to_us - other->ahead_us };
        covered |= at.from_us <= piece->at.to_us + COLLECTED_US &&
                   piece->at.from_us <= at.to_us + COLLECTED_US;
    }

    const struct span range = allowed_range(self, index);
    int64_t score = 2 * (llabs(nearest_in(range, 0)) < 2 * SAME_EVENT_US) + covered;
    score = score * RANK + count_effects(self, index, 0, SAME_EVENT_US) +
            2 * begins_with_another(self, index);
    return score * RANK + time_min(count_coincidences(self, index, 0), RANK - 1);
}

/* Places a piece next to its placed `neighbour`.  `home` is the piece that keeps its stamps. */
static void place_beside(struct stepper *self, int index, int neighbour, int home) {
    struct clock_piece *piece = &self->piece[index];
    const struct clock_piece *beside = &self->piece[neighbour];
    struct clock_piece *later = &self->piece[index > neighbour ? index : neighbour];
    const int sign = index > neighbour ? 1 : -1;
    const int64_t apart_us = pause_before_us(self, later->first);
    const int64_t hours_us = sign * runs_whole_hours_us(apart_us);
    const int64_t home_us = self->piece[home].ahead_us;
    const struct span range = allowed_range(self, index);
    const struct guess guess = guess_offset(self, index, range);
    const bool contradicts_hours =
        guess.effects >= 2 && llabs(guess.ahead_us - beside->ahead_us - hours_us) > SLOW_NEWS_US &&
        count_coincidences(self, index, guess.ahead_us) >
            count_coincidences(self, index, beside->ahead_us + hours_us);

    later->measured = is_narrow(range);
    if (neighbour != home && is_in(range, home_us) &&
        (is_narrow(range) ||
         llabs(beside->ahead_us + sign * apart_us - home_us) < llabs(apart_us) ||
         count_effects(self, index, home_us, SAME_EVENT_US) > 0)) {
        place(piece, home_us, 0); /* the clock was set right again */
    } else if (hours_us != 0 && is_in(range, beside->ahead_us + hours_us) && !contradicts_hours) {
        place(piece, beside->ahead_us + hours_us, beside->error_us);
    } else if (is_narrow(range)) {
        place(piece, span_middle(range), time_max(0, width_us(range) / 2 - DRIFT_US));
    } else if (guess.effects > 0) {
        place(piece, guess.ahead_us, guess.effects > 1 ? SAME_EVENT_US : width_us(range));
    } else {
        /* All that is known is what the stamps show, as if the log had not paused. */
        const bool proven = !is_in(range, beside->ahead_us);
        place(piece, nearest_in(range, beside->ahead_us + (proven ? 0 : sign * apart_us)),
              width_us(range));
    }

    piece->back_us = piece->ahead_us - home_us;
}

/* Places the pieces [first, end) of one member.  If nothing tells which of them is right, a clock
 * that was set counts as right afterwards. */
static void place_member(struct stepper *self, int first, int end) {
    int home = first;
    for (int i = first + 1; i < end; i++) {
        if (agreement_of(self, i) >= agreement_of(self, home))
            home = i;
    }

    const struct span range = allowed_range(self, home);
    const bool measured = is_narrow(range) && !is_in(range, 0);
    place(&self->piece[home], measured ? span_middle(range) : nearest_in(range, 0), 0);
    self->placing = true;

    for (int i = home + 1; i < end; i++)
        place_beside(self, i, i - 1, home);
    for (int i = home - 1; i >= first; i--)
        place_beside(self, i, i + 1, home);
}

/* Places all pieces, beginning with the members that have the fewest. */
static void place_pieces(struct stepper *self) {
    (void)find_bounds(self);
    for (int count = 1; count <= self->pieces; count++) {
        for (int first = 0, end; first < self->pieces; first = end) {
            for (end = first + 1; follows_step(self, end);)
                end++;
            if (end - first == count)
                place_member(self, first, end);
        }
    }
}

/* ---- the result ------------------------------------------------------------------------------ */

/* Is the size of the step before this piece unknown? */
static bool is_vague(const struct clock_piece *piece) {
    return time_max(piece->error_us, piece[-1].error_us) > 2 * SAME_EVENT_US;
}

/* Notes in its member the step before this piece, if that is the largest.  Of two that are about
 * equal the first counts, since the second only corrects it. */
static void note_step(struct analysis *analysis, const struct clock_piece *piece) {
    struct member *member = &analysis->member[piece->member];
    const int64_t step_us = piece->back_us - piece[-1].back_us;
    member->jumps += llabs(step_us) > DRIFT_US;
    if (llabs(step_us) <= llabs(member->jump_us) + DRIFT_US)
        return;

    member->jump_us = step_us;
    member->jumped_us = piece->at.from_us - piece->back_us;
    member->jump_relative = piece->hidden && step_us < COLLECTED_US;
    member->jump_guessed = !piece->measured;
    member->jump_vague = is_vague(piece);
    member->jump_rival = piece->rival != NODE_NONE ? &analysis->member[piece->rival] : NULL;
}

struct span steps_steady(const struct analyzer *analyzer, size_t index, struct span stamps) {
    const struct clock_piece *piece =
        piece_at(analyzer, analyzer->pieces.data, analyzer->pieces.count, index, stamps.from_us);
    const int64_t back_us = piece != NULL ? piece->back_us : 0;
    return (struct span){ stamps.from_us - back_us, stamps.to_us - back_us };
}

static void move_entries(struct analyzer *analyzer) {
    for (size_t i = 0; i < analyzer->analysis->facts->log_count; i++) {
        for (size_t k = 0; k < analyzer->logs[i].count; k++) {
            struct entry *entry = &analyzer->logs[i].entries[k];
            const struct span last = steps_steady(analyzer, i, span_at(entry->last_us));
            entry->at = steps_steady(analyzer, i, entry->at);
            entry->last_us = time_max(entry->at.from_us, last.from_us);
        }
    }
}

bool steps_undo(struct analyzer *analyzer, const pair_list *certain, const pair_list *possible) {
    struct stepper self = { .analyzer = analyzer };
    if (find_bursts(&self)) {
        make_pieces(&self);
        add_links(&self, certain);
        self.certain = self.links.count;
        add_links(&self, possible);

        cut_long_pauses(&self);
        for (int found = 0; found < HIDDEN_STEPS_MAX && cut_hidden_step(&self);)
            found++;
        cut_proven_pauses(&self);
        if (has_any_step(&self))
            place_pieces(&self);
    } else {
        analyzer->no_memory = true;
    }

    for (int i = 0; i < self.pieces; i++) {
        if (follows_step(&self, i))
            note_step(analyzer->analysis, &self.piece[i]);
        if (borders_step(&self, i))
            analyzer->no_memory |= !list_add(&analyzer->pieces, self.piece[i]);
    }

    free(self.bursts.data);
    free(self.links.data);
    if (analyzer->pieces.count > 0)
        move_entries(analyzer);
    return analyzer->pieces.count > 0;
}

void steps_finish(struct analyzer *analyzer) {
    /* Offsets are told as of the end of the logs, when the reference may have stepped, too. */
    struct clock_piece reference = { 0 };
    for (size_t i = 0; i < analyzer->pieces.count; i++) {
        if (analyzer->pieces.data[i].member == analyzer->analysis->reference)
            reference = analyzer->pieces.data[i];
    }

    for (size_t i = 0; i < analyzer->pieces.count; i++) {
        struct clock_piece *piece = &analyzer->pieces.data[i];
        struct member *member = &analyzer->analysis->member[piece->member];
        const int64_t stepped_us = piece->back_us - reference.back_us;
        const int64_t error_us = time_max(time_plus(piece->error_us, reference.error_us), DRIFT_US);
        const bool is_last = i + 1 == analyzer->pieces.count || piece[1].member != piece->member;
        piece->back_us += member->ahead_us;
        if (!is_last || piece->member == analyzer->analysis->reference)
            continue;

        member->ahead_us += stepped_us;
        if (error_us > 2 * SAME_EVENT_US || member->jump_vague ||
            width_us(member->ahead) == TIME_NEVER) {
            member->ahead = (struct span){ TIME_PAST, TIME_NEVER };
        } else {
            member->ahead.from_us += stepped_us - error_us;
            member->ahead.to_us += stepped_us + error_us;
        }
    }
}

static bool touches(struct span a, struct span b) {
    return a.from_us <= b.to_us && b.from_us <= a.to_us;
}

/* By how much the inexact offset of this piece may falsify the length of a period.  `measures`: its
 * member has measured an end.  Lines that are far out of place mislead in any case. */
static int64_t doubt_of_size_us(const struct analysis *analysis, const struct clock_piece *piece,
                                struct span period, bool measures) {
    const struct span at = { piece->at.from_us - piece->back_us, piece->at.to_us - piece->back_us };
    const struct span reach = { at.from_us - SLOW_NEWS_US, at.to_us + SLOW_NEWS_US };
    const bool alone = analysis->members == 1 || !analysis->member[1].has_log;
    if (!touches(reach, period) || (alone && is_in(at, period.from_us) && is_in(at, period.to_us)))
        return 0;
    return piece->error_us > (measures ? DRIFT_US : 2 * SAME_EVENT_US) ? piece->error_us : 0;
}

/* The same for the hidden step before this piece.  It may have been at another moment.  One that
 * goes back may also have been a step ahead of the other clocks, within the period. */
static int64_t doubt_of_place_us(const struct clock_piece *piece, struct span period,
                                 bool measures) {
    const int64_t step_us = piece->back_us - piece[-1].back_us;
    const struct span pause = { piece[-1].at.to_us - piece[-1].back_us,
                                piece->at.from_us - piece->back_us };
    const bool unsure = piece->unsure.to_us != 0;
    const struct span moment = { piece->unsure.from_us - piece[-1].back_us,
                                 piece->unsure.to_us - piece->back_us };
    const bool may_hold_it = step_us < 0 && width_us(period) >= -step_us;
    const bool doubtful = (unsure && (measures || may_hold_it) && touches(moment, period)) ||
                          (may_hold_it && touches(pause, period));
    return doubtful ? llabs(step_us) : 0;
}

int64_t steps_doubt_us(const struct analyzer *analyzer, struct span period, uint8_t from,
                       uint8_t until) {
    int64_t doubt_us = 0;
    for (size_t i = 0; i < analyzer->pieces.count; i++) {
        const struct clock_piece *piece = &analyzer->pieces.data[i];
        const bool measures = piece->member == from || piece->member == until;
        doubt_us =
            time_max(doubt_us, doubt_of_size_us(analyzer->analysis, piece, period, measures));
        if (piece->hidden)
            doubt_us = time_max(doubt_us, doubt_of_place_us(piece, period, measures));
    }

    return doubt_us;
}

int64_t steps_may_be_later_us(const struct analyzer *analyzer, const struct entry *line) {
    /* Case: etcd, tests/logs/runs/etcd-set-right-unseen. */
    for (size_t i = 1; i < analyzer->pieces.count; i++) {
        const struct clock_piece *piece = &analyzer->pieces.data[i];
        const struct span at = { piece->at.from_us - piece->back_us,
                                 piece->at.to_us - piece->back_us };
        const int64_t back_us = piece[-1].back_us - piece->back_us;
        if (piece->member != line->member || piece[-1].member != line->member || back_us <= 0 ||
            !is_vague(piece) || !touches(at, line->at))
            continue;

        /* The size of the step is a guess, so allow for twice as much. */
        const struct span later = { line->at.to_us + 1, TIME_NEVER };
        const int64_t pause_us = span_length_us(
            activity_longest_pause(&analyzer->analysis->member[line->member], later));
        return pause_us >= back_us ? time_min(pause_us, 2 * back_us) : 0;
    }

    return 0;
}

/* Does the member start within a moment of this time? */
static bool starts_at(const struct analysis *analysis, uint8_t member, int64_t t_us) {
    for (const struct entry *entry = entries_from(analysis, t_us);
         entry < entries_end(analysis) && entry->at.from_us < t_us + SLOW_NEWS_US; entry++) {
        if (entry->member == member && entry_means(entry, MEANS(START)))
            return true;
    }

    return false;
}

int64_t steps_possible_us(const struct analysis *analysis, uint8_t node, struct span period) {
    const struct member *member = &analysis->member[node];
    int outlasted = 0, others = 0;
    for (const struct member *other = analysis->member;
         other < analysis->member + analysis->members; other++) {
        others += other != member && other->has_log;
        outlasted += other->has_log && other->logs.to_us + COLLECTED_US / 2 < member->logs.to_us;
    }

    /* Members that need a majority do not wait in silence, so there one shorter log is enough. */
    const bool ends_late = outlasted > 0 && (outlasted == others || !leads_alone(analysis));
    int64_t longest_us = 0;
    const size_t first = list_count_before(member->activity.data, member->activity.count,
                                           sizeof(struct span), 0, period.from_us);
    for (size_t i = first > 0 ? first : 1; i < member->activity.count && ends_late &&
                                           member->activity.data[i].from_us <= period.to_us;
         i++) {
        const struct span pause = { member->activity.data[i - 1].to_us,
                                    member->activity.data[i].from_us };
        if (width_us(pause) > time_max(longest_us, COLLECTED_US) &&
            !starts_at(analysis, node, pause.to_us))
            longest_us = width_us(pause);
    }

    return longest_us;
}

bool steps_disturb(const struct analyzer *analyzer, uint8_t member, struct span period) {
    period.from_us = time_minus(period.from_us, DISTURBED_US);
    for (size_t i = 1; i < analyzer->pieces.count; i++) {
        const struct clock_piece *piece = &analyzer->pieces.data[i];
        if (piece->member == member && piece[-1].member == member &&
            is_in(period, piece->at.from_us - piece->back_us))
            return true;
    }

    return false;
}
