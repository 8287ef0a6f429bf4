/* The line on stderr that says how far a check has come, and how long it may still take.  The
 * search is breadth first: its queue has the states that were found but not yet expanded, and a
 * "level" is all states at one depth. */
#include "bench/check/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "bench/check/check.h"
#include "bench/explore/search.h"
#include "bench/explore/search_election.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/property.h"
#include "runtime/io/print.h"
#include "runtime/threads/sys.h"

enum { LOG_EVERY_S = 30 };

static struct progress {
    const struct check *check;
    bool terminal; /* else there is a line now and then, for a log */
    bool told;     /* what a walk has found */
    int64_t began_us, shown_us;
    struct progress_sample {
        struct search_stats stats;
        int64_t us;
    } older, newer; /* two moments of this search, for its recent pace */
} progress;

/* Formats a duration in whole seconds or minutes, and as at least one second. */
static struct short_text roughly(double seconds) {
    if (seconds < 100)
        return short_format("%.0f s", seconds < 1 ? 1 : seconds);
    return short_format("%.0f min", seconds / 60);
}

/* Adds to the line what is still to come; `wide` says that there is space for more words.  While
 * the queue grows, nothing tells when the search will end, only how long memory lasts.  Once it
 * shrinks, it is taken to go on shrinking as it has of late, but to last no more levels than
 * there have been.  On twelve searches, nine in ten of these estimates were within a factor of
 * four. */
static void add_outlook(const struct search_stats *now, int64_t now_us, bool wide,
                        struct text *out) {
    const struct search_stats *then = &progress.older.stats;
    const double seconds = (double)(now_us - progress.older.us) / US_PER_S;
    const double queue = (double)now->states - (double)now->expanded;
    const double shrunk = (double)then->states - (double)then->expanded - queue;
    if (progress.check->searched) {
        text_add(out, "; shrinking");
    } else if (now->judged > 0) {
        /* The pass for liveness has begun.  Adding 1 keeps its share below 100 %. */
        text_addf(out, "; liveness %" PRIu64 "%%", 100 * now->judged / (now->states + 1));
    } else if (shrunk > 0) {
        /* Both by_levels and 1 / shrunk say how many times `seconds` it takes to get one state
         * off the queue: if each costs `depth` more expansions, or at the recent rate of
         * shrinking.  The lower estimate counts. */
        const double by_levels = (double)now->depth / (double)(now->expanded - then->expanded);
        const double left = seconds * queue * (by_levels < 1 / shrunk ? by_levels : 1 / shrunk);
        text_addf(out, "; %s to %s left", roughly(left / 4).data, roughly(left * 4 + 1).data);
    } else {
        text_add(out, wide ? "; still growing" : "; growing");
        /* Memory gets a forecast only if its use grows and no --time may end the search first. */
        if (!wide || now->bytes <= then->bytes || progress.check->request.time_limit_us > 0)
            return;

        const double free_bytes =
            (double)progress.check->request.limits.memory_max - (double)now->bytes;
        text_addf(out, ", memory lasts %s",
                  roughly(seconds * free_bytes / (double)(now->bytes - then->bytes)).data);
    }
}

void progress_show(const struct search_stats *stats) {
    const struct explore_result *result = &progress.check->election;
    const int64_t now_us = clock_now_us();
    /* Random walks run beside a large search, and may find a violation before it.  Their path
     * (`walked`) need not be the shortest, so the search goes on. */
    if (result->violated && result->path.walked && !progress.told) {
        const enum property broken = result->path.violation.property;
        print(stderr, "%sa random walk violates %s (%s); looking for a shorter path\n",
              progress.terminal ? "\r\033[K" : "", property_name(broken),
              property_info(broken)->title);
        progress.told = true;
    }

    const struct progress_sample now = { *stats, now_us };
    /* A lower count means that a new search has begun.  Samples are an eighth of the count
     * apart. */
    if (stats->expanded < progress.newer.stats.expanded) {
        progress.newer = now;
        progress.older = now;
    }
    if (stats->expanded > progress.newer.stats.expanded / 8 * 9) {
        progress.older = progress.newer;
        progress.newer = now;
    }

    if (now_us - progress.shown_us < (progress.terminal ? US_PER_S / 5 : LOG_EVERY_S * US_PER_S))
        return;
    progress.shown_us = now_us;

    /* A file has no width, and gets the longest form of the line. */
    int columns = INT16_MAX;
#ifdef TIOCGWINSZ
    struct winsize size;
    if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
        columns = size.ws_col;
#endif

    struct text line = text_local(200);
    text_addf(&line, "%" PRIu64 " states", stats->states);
    if (columns >= 100)
        text_addf(&line, " in %s", roughly((double)(now_us - progress.began_us) / US_PER_S).data);
    if (columns >= 80)
        text_addf(&line, ", all paths of %" PRIu32 " steps", stats->depth);
    else if (columns >= 50)
        text_addf(&line, ", depth %" PRIu32, stats->depth);
    add_outlook(stats, now_us, columns >= 80, &line);

    /* "\r" returns to the start of the line, and "\033[K" erases the rest of it. */
    if (progress.terminal)
        print(stderr, "\r%.*s\033[K", columns - 1, line.data);
    else
        print(stderr, "%s\n", line.data);
    fflush(stderr);
}

bool progress_begin(const struct check *check, bool into_log) {
    const int64_t now_us = clock_now_us();
    progress = (struct progress){
        .check = check,
        .terminal = isatty(STDERR_FILENO) != 0,
        .began_us = now_us,
        .shown_us = now_us,
        .older.us = now_us,
        .newer.us = now_us,
    };
    return progress.terminal || into_log;
}

void progress_end(void) {
    if (progress.terminal && progress.shown_us > progress.began_us)
        fputs("\r\033[K", stderr);
}
