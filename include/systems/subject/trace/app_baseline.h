/* Measures the baseline of the user's application (--app): its throughput, error rate and gaps
 * before any fault.  Later time windows are compared with the baseline.
 *
 * A success is an output line that matches --works or --ends, or a --request command that exits
 * with status 0.  See assets/manual/applications.md.  Times are cluster time.
 */
#pragma once

#include <stdint.h>

#include "core/trace/event.h"
#include "systems/subject/trace/system_setup.h"

/* A source of successes is either the index of an --app process, or APP_REQUESTS for the --request
 * command. */
enum { APP_REQUESTS = APP_PROCESSES_MAX, APP_SOURCES };
/* A signal is something that must occur again if it recurred in the baseline: the successes of a
 * source (with its --begins lines), the matches of a --works pattern, or the nodes' replies. */
enum {
    APP_FIRST_PATTERN = APP_SOURCES,
    APP_REPLIES = APP_FIRST_PATTERN + PATTERNS_MAX,
    APP_SIGNALS
};

enum {
    /* Windows in the baseline; also the consecutive windows that confirm a change. */
    APP_WINDOWS = 3,
    /* A window needs this share of the baseline's throughput and success rate. */
    APP_MIN_PERCENT = 75,
};

/* Statistics of the gaps between successes.  All successes reported by one event count as one
 * sample. */
struct app_samples {
    uint64_t count;
    int64_t first_us, last_us, longest_gap_us;
    double squared_gaps_us2;
};

/* Counts for the interval (from_us, until_us]. */
struct app_window {
    int64_t from_us, until_us;
    uint64_t successes;
    uint64_t requests, failed_requests;
    bool has_skipped_pause;
};

struct app_baseline {
    int64_t idle_timeout_us; /* --set idle, or 0 */
    /* All sources together, since the latest source had its first success. */
    struct app_samples all;
    bool has_failed_exit; /* in that time, a process has exited with an error */
    uint8_t pattern_count;
    struct app_samples signal[APP_SIGNALS];
    struct app_window current;
    struct app_window window[APP_WINDOWS]; /* latest complete windows, oldest first */
    uint64_t window_count;
};

enum app_comparison {
    APP_NEAR_BASELINE,
    APP_CATCHING_UP, /* more than twice the baseline's throughput */
    APP_TOO_SLOW,
    APP_TOO_MANY_ERRORS,
};

/* Counts a SYSTEM_EVENT_APP_SERVED or SYSTEM_EVENT_APP_ERROR, and ignores other events. */
void app_window_count_event(struct app_window *self, const struct event *event);
/* If gap_us exceeds app_baseline_max_gap_us(), shortens the window so that the pause counts as one
 * mean gap: a pause of 2 s in output that comes every 0.1 s counts as 0.1 s.  This happens once per
 * window, so that a window with nothing but pauses is still slow. */
void app_window_skip_pause(struct app_window *self, const struct app_baseline *baseline,
                           int64_t gap_us);
void app_window_merge(struct app_window *self, const struct app_window *later);
/* Returns the successes per second, or 0 for an empty window. */
double app_window_throughput(const struct app_window *self);
/* Returns the share of requests that have failed, from 0 to 1. */
double app_window_error_rate(const struct app_window *self);

/* Returns true if the event is an occurrence of `signal`. */
bool app_event_has_signal(const struct event *event, uint8_t signal);

void app_baseline_init(struct app_baseline *self, const struct system_setup *setup);
/* Adds an event to the baseline.  Call only before EVENT_READY, the end of warm-up. */
void app_baseline_handle_event(struct app_baseline *self, const struct event *event);
/* Returns true if there are enough samples and the load is steady. */
bool app_baseline_is_complete(const struct app_baseline *self);
/* Returns true if the signal has recurred, and not only at startup. */
bool app_baseline_has_signal(const struct app_baseline *self, uint8_t signal);
/* Returns a signal that needs more time to show whether and how often it recurs, or APP_SIGNALS. */
uint8_t app_baseline_find_sparse_signal(const struct app_baseline *self);
struct app_window app_baseline_total(const struct app_baseline *self);

/* Returns the mean time between two samples, or 0. */
int64_t app_baseline_mean_gap_us(const struct app_baseline *self);
/* Returns the longest gap between successes that does not count as an outage. */
int64_t app_baseline_max_gap_us(const struct app_baseline *self);
/* Returns the longest acceptable gap between the occurrences of a signal.  This is more lenient
 * than app_baseline_max_gap_us(), because its share of the work may vary. */
int64_t app_baseline_max_silence_us(const struct app_baseline *self, uint8_t signal);
/* Returns the minimum length of a window.  A window ends with the first success after it has
 * reached this length. */
int64_t app_baseline_window_us(const struct app_baseline *self);

/* Compares a window with the worst window of a complete baseline. */
enum app_comparison app_baseline_compare(const struct app_baseline *self,
                                         const struct app_window *window);
