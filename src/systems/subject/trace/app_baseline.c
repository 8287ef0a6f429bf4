/* Baseline statistics.  Windows are long enough to average out bursts and noise.  The remaining
 * variation shows between the baseline's windows, so the worst one is the reference. */
#include "systems/subject/trace/app_baseline.h"

#include <string.h>

#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

#define GAP_MARGIN_US (400 * US_PER_MS)
#define MIN_WINDOW_US (1500 * US_PER_MS)
#define SAMPLING_US (15 * US_PER_S) /* maximum time to wait for WINDOW_SAMPLES */
#define WARM_UP_US (30 * US_PER_S)  /* after this, changes in throughput are treated as noise */
#define MIN_SHARE (APP_MIN_PERCENT / 100.0)
enum {
    MIN_SIGNAL_SAMPLES = 3,
    SIGNAL_SAMPLES = 8,     /* to wait for during the warm-up */
    SIGNAL_WAIT_FACTOR = 4, /* a signal last seen at time T may recur until this multiple of T */
    WINDOW_SAMPLES = 100,   /* with random arrivals, this count varies by 10% */
    RANDOM_SAMPLES = 36, /* with fewer random arrivals, a quarter of the throughput can be noise */
    RANDOM_GAPS = 14,    /* one random gap in a million exceeds this many mean gaps */
    STANDARD_ERRORS = 2, /* allowed overestimate of the true rate in the baseline */
};

/* ---- windows ---- */

void app_window_count_event(struct app_window *self, const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    if (kind != SYSTEM_EVENT_APP_SERVED && kind != SYSTEM_EVENT_APP_ERROR)
        return;

    if (payload->app_source == APP_REQUESTS)
        self->requests += payload->app_count;
    if (kind == SYSTEM_EVENT_APP_SERVED)
        self->successes += payload->app_count;
    else if (payload->app_source == APP_REQUESTS)
        self->failed_requests += payload->app_count;
}

void app_window_skip_pause(struct app_window *self, const struct app_baseline *baseline,
                           int64_t gap_us) {
    if (self->has_skipped_pause || gap_us <= app_baseline_max_gap_us(baseline))
        return;

    self->from_us += gap_us - app_baseline_mean_gap_us(baseline);
    self->has_skipped_pause = true;
}

void app_window_merge(struct app_window *self, const struct app_window *later) {
    if (self->until_us == 0)
        self->from_us = later->from_us;
    self->until_us = later->until_us;
    self->successes += later->successes;
    self->requests += later->requests;
    self->failed_requests += later->failed_requests;
}

double app_window_throughput(const struct app_window *self) {
    const int64_t length_us = self->until_us - self->from_us;
    return length_us > 0 ? (double)self->successes * US_PER_S / (double)length_us : 0;
}

double app_window_error_rate(const struct app_window *self) {
    return self->requests > 0 ? (double)self->failed_requests / (double)self->requests : 0;
}

/* ---- measuring ---- */

static void add_sample(struct app_samples *self, int64_t t_us) {
    const int64_t gap_us = self->count > 0 ? time_max(t_us - self->last_us, 0) : 0;
    if (self->count++ == 0)
        self->first_us = self->last_us = t_us;

    self->last_us += gap_us;
    self->longest_gap_us = time_max(self->longest_gap_us, gap_us);
    self->squared_gaps_us2 += (double)gap_us * (double)gap_us;
}

static void add_success(struct app_baseline *self, int64_t t_us) {
    add_sample(&self->all, t_us);
    self->current.until_us = self->all.last_us;

    if (self->all.count > 1) {
        if (self->current.until_us - self->current.from_us < app_baseline_window_us(self))
            return;

        memmove(self->window, self->window + 1, sizeof self->window - sizeof *self->window);
        self->window[APP_WINDOWS - 1] = self->current;
        self->window_count++;
    }

    self->current = (struct app_window){ .from_us = self->all.last_us };
}

bool app_event_has_signal(const struct event *event, uint8_t signal) {
    const struct system_event *payload = system_event(event);
    if (system_event_kind(event) == SYSTEM_EVENT_APP_JOB)
        return signal == payload->app_source && payload->work_kind == WORK_BEGINS;
    if (system_event_kind(event) != SYSTEM_EVENT_APP_SERVED)
        return false;
    if (signal == APP_REPLIES)
        return !payload->lacks_reply;
    return signal < APP_SOURCES ? signal == payload->app_source
                                : (payload->matched_works >> (signal - APP_FIRST_PATTERN) & 1) != 0;
}

void app_baseline_init(struct app_baseline *self, const struct system_setup *setup) {
    char pattern[PATTERN_BYTES];
    *self = (struct app_baseline){ .idle_timeout_us = setup->idle_timeout_us };
    while (self->pattern_count < PATTERNS_MAX &&
           setup_get_pattern(setup->works, self->pattern_count, pattern))
        self->pattern_count++;
}

void app_baseline_handle_event(struct app_baseline *self, const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    app_window_count_event(&self->current, event);
    if (kind == SYSTEM_EVENT_APP_EXIT)
        self->has_failed_exit |= payload->exit_status != 0;
    if (kind != SYSTEM_EVENT_APP_SERVED && kind != SYSTEM_EVENT_APP_JOB)
        return;

    /* Start over: until now, the application was still starting. */
    const int64_t t_us = time_min(payload->printed_us, event->t_us);
    if (self->signal[payload->app_source].count == 0 &&
        app_event_has_signal(event, payload->app_source)) {
        self->all = (struct app_samples){};
        self->window_count = 0;
        self->has_failed_exit = false;
    }

    for (uint8_t signal = 0; signal < APP_SIGNALS; signal++) {
        if (app_event_has_signal(event, signal))
            add_sample(&self->signal[signal], t_us);
    }
    if (kind == SYSTEM_EVENT_APP_SERVED)
        add_success(self, t_us);
}

bool app_baseline_has_signal(const struct app_baseline *self, uint8_t signal) {
    const struct app_samples *samples = &self->signal[signal];
    return samples->count >= MIN_SIGNAL_SAMPLES &&
           samples->last_us - self->all.first_us >= self->all.last_us - samples->last_us;
}

static bool is_sparse(const struct app_baseline *self, uint8_t signal) {
    const struct app_samples *samples = &self->signal[signal];
    const int64_t length_us = self->all.last_us - self->all.first_us;
    if (app_baseline_has_signal(self, signal))
        return samples->count < SIGNAL_SAMPLES && length_us < WARM_UP_US;
    if (samples->count > 0)
        return length_us < WARM_UP_US ||
               length_us / SIGNAL_WAIT_FACTOR < samples->last_us - self->all.first_us;

    /* A process need not print anything. */
    return length_us < WARM_UP_US && signal >= APP_FIRST_PATTERN &&
           (signal == APP_REPLIES || signal < APP_FIRST_PATTERN + self->pattern_count);
}

uint8_t app_baseline_find_sparse_signal(const struct app_baseline *self) {
    uint8_t signal = 0;
    while (signal < APP_SIGNALS && !is_sparse(self, signal))
        signal++;
    return signal;
}

struct app_window app_baseline_total(const struct app_baseline *self) {
    struct app_window total = {};
    for (int i = 0; i < APP_WINDOWS; i++)
        app_window_merge(&total, &self->window[i]);
    return total;
}

static int64_t mean_gap_us(const struct app_samples *self) {
    return self->count > 1 ? (self->last_us - self->first_us) / (int64_t)(self->count - 1) : 0;
}

/* Returns the squared coefficient of variation of the gaps: 0 for regular and 1 for random
 * arrivals.  Capped at 1, because the window length already allows for bursts. */
static double gap_variability(const struct app_samples *self) {
    const double mean_us = (double)mean_gap_us(self);
    if (mean_us == 0)
        return 0;

    const double ratio =
        self->squared_gaps_us2 / (double)(self->count - 1) / (mean_us * mean_us) - 1;
    return ratio < 0 ? 0 : ratio > 1 ? 1 : ratio;
}

static bool is_warming_up(const struct app_baseline *self) {
    const double first = app_window_throughput(&self->window[0]);
    const double last = app_window_throughput(&self->window[APP_WINDOWS - 1]);
    return (first < last * MIN_SHARE || last < first * MIN_SHARE) &&
           self->all.last_us - self->all.first_us < WARM_UP_US;
}

bool app_baseline_is_complete(const struct app_baseline *self) {
    /* The earlier windows may have ended before the longest gap was known. */
    const struct app_window total = app_baseline_total(self);
    return self->window_count >= APP_WINDOWS && !is_warming_up(self) &&
           total.until_us - total.from_us >= (APP_WINDOWS - 1) * app_baseline_window_us(self) &&
           (double)total.successes >= RANDOM_SAMPLES * gap_variability(&self->all) &&
           app_baseline_find_sparse_signal(self) == APP_SIGNALS;
}

/* ---- limits ---- */

int64_t app_baseline_mean_gap_us(const struct app_baseline *self) {
    return mean_gap_us(&self->all);
}

/* Returns `gaps` mean gaps, scaled by gap_variability(). */
static int64_t random_gaps_us(const struct app_samples *self, int gaps) {
    return (int64_t)(gaps * gap_variability(self) * (double)mean_gap_us(self));
}

int64_t app_baseline_max_gap_us(const struct app_baseline *self) {
    if (self->idle_timeout_us > 0)
        return self->idle_timeout_us;

    /* For regular output this is less than two gaps, so that one missed line is detected. */
    const int64_t seen_us = 2 * self->all.longest_gap_us - app_baseline_mean_gap_us(self) / 2;
    return time_max(seen_us, random_gaps_us(&self->all, RANDOM_GAPS)) + GAP_MARGIN_US;
}

int64_t app_baseline_max_silence_us(const struct app_baseline *self, uint8_t signal) {
    const struct app_samples *samples = &self->signal[signal];
    return time_max(2 * samples->longest_gap_us, random_gaps_us(samples, RANDOM_GAPS)) +
           app_baseline_window_us(self);
}

int64_t app_baseline_window_us(const struct app_baseline *self) {
    const int64_t gap_us = self->all.longest_gap_us;
    const int64_t sampling_us = time_min(random_gaps_us(&self->all, WINDOW_SAMPLES), SAMPLING_US);
    return time_max(time_max(MIN_WINDOW_US, self->idle_timeout_us),
                    time_max(2 * gap_us + gap_us / 2, sampling_us));
}

enum app_comparison app_baseline_compare(const struct app_baseline *self,
                                         const struct app_window *window) {
    const double throughput = app_window_throughput(window);
    bool is_slower = true, is_faster = true, fails_more = true;

    for (const struct app_window *reference = self->window; reference < self->window + APP_WINDOWS;
         reference++) {
        is_slower &= throughput < app_window_throughput(reference) * MIN_SHARE;
        is_faster &= throughput > app_window_throughput(reference) * 2;
        fails_more &=
            1 - app_window_error_rate(window) < (1 - app_window_error_rate(reference)) * MIN_SHARE;
    }

    /* With few random arrivals, the baseline may be high by chance. */
    const struct app_window total = app_baseline_total(self);
    const double deficit = 1 - throughput / (app_window_throughput(&total) * MIN_SHARE);
    is_slower &= deficit * deficit * (double)total.successes >=
                 STANDARD_ERRORS * STANDARD_ERRORS * gap_variability(&self->all);

    if (fails_more)
        return APP_TOO_MANY_ERRORS;
    return is_slower ? APP_TOO_SLOW : is_faster ? APP_CATCHING_UP : APP_NEAR_BASELINE;
}
