/* The fencing tokens in a service's lines: under each lock, a new holder's is the highest so far.
 *
 * A line with a lower token need not be a new holder's.  A copy that was held up works late, with a
 * token that was right when it got it, and may not even have shown it before.  So a token is wrong
 * only if it cannot be such a one, or if the copy takes the work over with it.
 *
 * A struct tokens begins all zero; copy it with `=`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

/* A copy has worked with a token that is not above an earlier one. */
struct token_conflict {
    uint32_t number; /* from 1 among those of its kind; 0: there was none */
    uint8_t lock, node, earlier_node;
    uint64_t token, earlier_token;
    int64_t t_us;
};

struct token_instance {
    uint64_t token;       /* of its last line */
    uint64_t lower_bound; /* the highest when its process started, or else the first of all */
    int64_t line_us;      /* when it printed that line */
    bool has_token;
    bool has_returned;      /* its work neither goes on from before nor follows a pause */
    bool is_late, is_wrong; /* it was counted as that, and has not had the highest token since */
};

struct token_lock {
    bool has_token;
    uint8_t holder; /* the copy that has shown the highest */
    uint64_t highest;
    int64_t acquired_us;    /* when it last took the lock with that */
    uint8_t worker;         /* the last copy that was seen to work, … */
    int64_t alone_since_us; /* … and since when it does so alone and without a break */
    struct token_instance instance[NODES_MAX];
};

struct tokens {
    struct token_conflict wrong, late; /* the latest of each kind */
    int64_t wiped_us;                  /* when the store was last wiped, or 0; the owner sets it */
    struct token_lock lock[WORK_LOCKS_MAX];
};

/* Takes the next event, after `work` has. */
void tokens_event(struct tokens *self, const struct work *work, const struct event *event);

/* Writes "token 1 after A had used token 7". */
void token_conflict_describe(const struct token_conflict *self, struct text *out);
/* Writes "B took over with token 1 after A had used token 7", if there was a wrong token. */
void tokens_describe_wrong(const struct tokens *self, const struct work *work, struct text *out);
/* Writes what the resource must refuse, if there was late work. */
void tokens_describe_late(const struct tokens *self, const struct work *work, struct text *out);
