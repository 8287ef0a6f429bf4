/* The way to a state, found by the parents in the store. */
#include <string.h>

#include "explore/search_liveness.h"

/* The moves that first led to the state. */
static void path_to(const struct store *store, uint32_t number, struct search_path *out) {
    int length = 0;
    uint32_t at = number;
    for (; (store_entry(store, at)->flags & STATE_START) == 0; length++) {
        at = store_entry(store, at)->parent;
    }
    REQUIRE(length < PATH_MAX_MOVES);
    out->start = store_entry(store, at)->parent;
    out->length = length;
    out->loop = -1;
    for (at = number; length > 0; at = store_entry(store, at)->parent) {
        out->move[--length] = store_entry(store, at)->move;
    }
}

static void append(struct search_path *path, uint8_t move) {
    if (path->length < PATH_MAX_MOVES) path->move[path->length++] = move;
}

void path_find(const struct store *store, uint32_t parent, uint64_t start, uint8_t move,
               struct search_path *out) {
    if (parent == STATE_NONE) {
        *out = (struct search_path){ .start = start, .loop = -1 };
        return;
    }
    path_to(store, parent, out);
    append(out, move);
}

static void add_violation(const struct graph_answer *answer, struct search_result *out) {
    struct violations found = { 0 };
    struct text text = violations_add(&found, PROPERTY_L1, "without any further fault ");
    if (out->path.loop >= 0) {
        text_addf(&text, "the last %d steps can repeat %s", out->path.length - out->path.loop,
                  answer->leaderless ? "for ever, and agreement on a leader never lasts"
                                     : "any number of times, and agreement be lost then");
    } else if (answer->livelock) {
        out->race = true;
        text_add(&text, "a term gets further and further ahead");
    } else {
        text_addf(&text, "it can take %d ticks until agreement lasts; the bound is %d",
                  answer->ticks_max, out->bound_ticks);
    }
    out->violation = found.v[0];
}

/* The packed state that expander->pack holds becomes its successor. */
static void go_to(struct expander *expander, const struct successor *next) {
    expander->pack.bytes = next->bytes;
    memcpy(expander->pack.at, expander->room + next->offset, next->bytes);
}

static const struct successor *find_successor(const struct expander *expander,
                                              uint64_t fingerprint) {
    for (int i = 0; i < expander->count; i++) {
        const struct successor *next = &expander->next[i];
        if (!next->fault && next->bytes > 0 && next->fingerprint == fingerprint) return next;
    }
    UNREACHABLE();
}

void path_livelock(const struct store *store, struct expander *expander,
                   const struct graph_answer *answer, struct search_result *out) {
    struct search_path *path = &out->path;
    int loop = -1;
    path_to(store, answer->worst, path);
    expand_start(expander, path->start);
    for (int i = 0; i < path->length; i++) {
        expand_packed(expander, expander->pack.at, expander->pack.bytes);
        go_to(expander, &expander->next[path->move[i]]);
    }
    for (uint32_t i = 0; i + 1 < answer->way_length; i++) {
        if (i == answer->way_loop) loop = path->length;
        expand_packed(expander, expander->pack.at, expander->pack.bytes);
        const struct successor *next =
            find_successor(expander, store_entry(store, answer->way[i + 1])->fingerprint);
        append(path, next->move);
        go_to(expander, next);
    }
    path->loop = answer->way_loop < answer->way_length ? loop : -1;
    add_violation(answer, out);
}
