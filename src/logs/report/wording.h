/* The work on an account: one sentence or cell is written at a time, and then filed. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "base/text.h"
#include "logs/read/fact.h"
#include "logs/report/account.h"
#include "logs/report/periods.h"

struct wording {
    const struct chronicle *chronicle;
    struct account *account;
    struct text text; /* the sentence or cell that is being written */
    bool no_memory;
};

/* Appends formatted text, as text_addf() does. */
#define SAY(self, ...) text_addf(&(self)->text, __VA_ARGS__)

/* Appends a copy of the text to a list of the account, and begins an empty one. */
void wording_file(struct wording *self, struct account_texts *list);

/* Returns the name of a node of the chronicle, or "the leader" for NODE_NONE. */
const char *wording_name(const struct wording *self, uint8_t node);
/* Appends a name from a log line.  A long one loses its middle, since either end may be what tells
 * it from others. */
void wording_add_name(const char *name, struct text *out);
/* Appends the names of these nodes as a list: "A, B and C". */
void wording_names(struct wording *self, struct node_set nodes);
/* These append `prefix`, and a time or a length in the way of chronicle.h. */
void wording_time(struct wording *self, const char *prefix, struct span at);
void wording_second(struct wording *self, const char *prefix, int64_t t_us);
void wording_length(struct wording *self, const char *prefix, struct duration_range length);
void wording_duration(struct wording *self, const char *prefix, int64_t length_us);

/* Files one thing that cannot be told: the names of `nodes` between two texts.  It files nothing if
 * the set is empty. */
void wording_unknown(struct wording *self, const char *before, struct node_set nodes,
                     const char *after);
