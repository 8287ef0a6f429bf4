/* Checks the fencing tokens that a service prints, as matched by the capture group `token` of
 * --works or --begins.  Under each lock, a new holder's token must be the highest so far.
 *
 * A lower token is not always an error.  A delayed instance can work with a token that was valid
 * when issued, even if it never printed that token before.  Such a token is "late", and the
 * protected resource must reject it.  A token is "wrong" if no delay can explain it, or if the
 * instance takes over the work with it.
 *
 * Zero-initialize a struct tokens.  It can be copied by assignment.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

/* Work done with a token that is not higher than an earlier one. */
struct token_conflict {
    /* Counts wrong and late tokens separately, from 1; 0 if there is no conflict. */
    uint32_t number;
    uint8_t lock_index, node, earlier_node;
    uint64_t token, earlier_token;
    int64_t t_us;
};

struct token_instance {
    uint64_t token; /* from the instance's last line */
    /* A late token must exceed this: a process that started when the highest token was 5 can still
     * receive 7 after another has used 9, but never 4.  If there was no token when it started, this
     * is the lock's first token. */
    uint64_t lower_bound;
    int64_t last_line_us;
    bool has_token;
    bool has_resumed_work; /* worked again after a gap that no pause explains */
    /* This conflict was already counted.  Cleared when the instance has the highest token again. */
    bool is_late, is_wrong;
};

struct token_lock {
    bool has_token;
    uint8_t holder; /* instance that printed the highest token */
    uint64_t highest;
    int64_t acquired_us;    /* when `holder` last acquired the lock with the highest token */
    uint8_t worker;         /* last instance seen working */
    int64_t alone_since_us; /* since when `worker` has been the only one working */
    struct token_instance instance[NODES_MAX];
};

struct tokens {
    struct token_conflict wrong, late; /* the latest of each kind */
    int64_t wiped_us; /* Set by the caller: when the lock store's disk was last replaced, or 0. */
    struct token_lock lock[WORK_LOCKS_MAX];
};

/* Handles the next event.  Call after work_handle_event(). */
void tokens_handle_event(struct tokens *self, const struct work *work, const struct event *event);

/* Appends "token 1 after A had used token 7". */
void token_conflict_describe(const struct token_conflict *self, struct text *out);
/* Appends "B took over with token 1 after A had used token 7", if there was a wrong token. */
void tokens_describe_wrong(const struct tokens *self, const struct work *work, struct text *out);
/* Describes the latest work with a late token, if there was any. */
void tokens_describe_late(const struct tokens *self, const struct work *work, struct text *out);
