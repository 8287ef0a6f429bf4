/* The notation of test scripts: nodes are letters, sets are words of letters, and times are in
 * milliseconds. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"

#include "unit/test.h"

enum { A, B, C, D, E };
#define MS(ms) ((ms) * US_PER_MS)

/* Parses "ABC", or "-" for the empty set. */
static inline struct node_set nodes_of(const char *word) {
    struct node_set set = SET_EMPTY;
    for (; *word >= 'A' && *word <= 'J'; word++)
        set = set_with(set, (uint8_t)(*word - 'A'));
    return set;
}

static inline uint8_t node_of(const char *word) {
    return set_first(nodes_of(word));
}

static inline struct short_text letters(struct node_set set) {
    return set_is_empty(set) ? short_format("-") : short_letters(set);
}

static inline struct short_text ms_of(int64_t us) {
    struct short_text out = { "never" };
    if (us == TIME_DISTANT_PAST || us == TIME_NEVER)
        return out;
    snprintf(out.data, sizeof out.data, "%.12g", (double)us / 1000);
    return out;
}

/* These functions consume the next word of a line, which is "" at the end.  Commas count as
 * blanks. */
static inline const char *next_word(char **line) {
    const char *word = strtok_r(*line, " ,", line);
    return word != NULL ? word : "";
}

static inline uint32_t next_number(char **line) {
    const char *word = next_word(line);
    return text_equal(word, "max") ? UINT32_MAX : (uint32_t)strtoul(word, NULL, 10);
}

static inline int64_t next_time(char **line) {
    const char *word = next_word(line);
    return text_equal(word, "never") ? TIME_DISTANT_PAST
                                     : (int64_t)(strtod(word, NULL) * 1000 + 0.5);
}

/* Parses "pre-vote", "heartbeat" and so on.  Returns MESSAGE_COUNT for other words. */
static inline enum message_kind message_by_word(const char *word) {
    enum message_kind kind = 0;
    while (kind < MESSAGE_COUNT && !text_equal(word, message_names[kind]))
        kind++;
    return kind;
}

/* Returns a ring A B C ..., with timers derived from the requested ones. */
static inline struct cluster_config config_of(uint8_t nodes, enum quorum_policy policy,
                                              struct timers requested) {
    struct cluster_config config = { .policy = policy };
    requested.drift_ppm = DRIFT_PPM_DEFAULT;
    config.timers = timers_derive(nodes, policy, &requested);
    elect_set_ring(&config, (const uint8_t[]){ 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 }, nodes);
    return config;
}
