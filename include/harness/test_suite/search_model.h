/* The model checker as one of the searches of `test`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "core/base/range.h"
#include "core/base/text.h"

/* How far it has got. It begins as zeroes. */
struct model_progress {
    bool is_over;        /* a further turn would be of no use */
    uint64_t sizes_done; /* numbers of nodes; the rest is about the current one */
    uint64_t states, states_max;
    struct entry *entry;
};

/* Returns the numbers of nodes that it explores; first > last if there is none. */
struct number_range search_model_nodes(const struct test_request *request);

/* Takes one turn, with more work than the last. As the only search it is called until it is over,
 * has failed, or the time is up; it then has a deadline only if --time was given. */
void search_model(const struct test_request *request, struct model_progress *progress,
                  struct reporter *reporter);

/* Writes what it has covered, in one line; nothing if it has not run. */
void search_model_describe(const struct results *results, struct text *out);
