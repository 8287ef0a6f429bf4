/* Checks the fencing tokens in a service's output: under each lock, a new holder's token must be
 * the highest so far.
 *
 * A lower token is not always an error.  A delayed instance can do late work with a token that was
 * valid when issued, even one that it never printed before.  So a token is wrong only if it cannot
 * be such a late token, or if the instance takes over the work with it.
 *
 * Zero-initialize a struct tokens; it can be copied by assignment.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

/* Work done with a token that is not higher than an earlier one. */
struct token_conflict {
    uint32_t number; /* from 1, counted separately for wrong and late tokens; 0: none */
    uint8_t lock_index, node, earlier_node;
    uint64_t token, earlier_token;
    int64_t t_us;
};

struct token_instance {
    uint64_t token;       /* from the instance's last line */
    uint64_t lower_bound; /* highest token when its process started, or else the first token seen */
    int64_t last_line_us; /* time of the last line */
    bool has_token;
    bool has_resumed_work;  /* it resumed work after a gap that no pause explains */
    bool is_late, is_wrong; /* already counted; cleared when it has the highest token again */
};

struct token_lock {
    bool has_token;
    uint8_t holder; /* instance that printed the highest token */
    uint64_t highest;
    int64_t acquired_us;    /* when the holder last acquired the lock with that token */
    uint8_t worker;         /* last instance seen working */
    int64_t alone_since_us; /* start of its uninterrupted work as the only worker */
    struct token_instance instance[NODES_MAX];
};

struct tokens {
    struct token_conflict wrong, late; /* the latest of each kind */
    int64_t wiped_us;                  /* when the store was last wiped, or 0; set by the caller */
    struct token_lock lock[WORK_LOCKS_MAX];
};

/* Handles the next event.  Call after work_handle_event(). */
void tokens_handle_event(struct tokens *self, const struct work *work, const struct event *event);

/* Appends "token 1 after A had used token 7". */
void token_conflict_describe(const struct token_conflict *self, struct text *out);
/* Appends "B took over with token 1 after A had used token 7", if there was a wrong token. */
void tokens_describe_wrong(const struct tokens *self, const struct work *work, struct text *out);
/* Appends the late work that the protected resource must reject, if there was any. */
void tokens_describe_late(const struct tokens *self, const struct work *work, struct text *out);
