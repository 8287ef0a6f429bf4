/* Tests when a restore takes the whole cluster back, and to which time. */
#include "systems/workload/rollback.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"

#include "unit/test.h"

/* Runs steps such as "bABC kA rA sA", one per second from 1 s: the nodes are backed up, killed,
 * restored or started.  A, B and C hold data, and D does not.  Describes each rollback. */
static void run_steps(const char *steps, struct text *out) {
    struct rollback rollback = {};
    struct node_set live = set_all(4), to_restore = SET_EMPTY;
    int now_s = 1;

    for (char verb = 0; *steps != '\0'; steps++) {
        now_s += *steps == ' ';
        if (*steps < 'A' || *steps > 'D') {
            verb = *steps;
            continue;
        }

        const uint8_t node = (uint8_t)(*steps - 'A');
        if (verb == 'b') {
            rollback_handle_backup(&rollback, set_of(node), now_s * US_PER_S);
        } else if (verb == 'r') {
            to_restore = set_with(to_restore, node);
        } else if (verb == 'k') {
            live = set_without(live, node);
            rollback_handle_stop(&rollback, set_all(3), live);
        } else {
            if (rollback_handle_start(&rollback, node, to_restore, now_s * US_PER_S))
                text_appendf(out, "%d..%d;", (int)(rollback.from_us / US_PER_S),
                             (int)(rollback.until_us / US_PER_S));
            live = set_with(live, node);
            to_restore = set_without(to_restore, node);
        }
    }

    text_append(out, out->length == 0 ? "none" : "");
}

TEST(a_cluster_is_rolled_back_if_all_its_data_is_restored_in_one_outage) {
    SCRIPT(run_steps, "bABCD kABCD rABCD sABCD => 1..4;\n"
                      "bABC rABC kABC sABC => 1..4;\n"
                      "bABCD kABCD rABC sDABC => 1..4;\n"
                      "bABC kABC rA sA rBC sBC => 1..4;\n"
                      "bABC kABC rA sA kA rBC sBCA => 1..4;\n"
                      "bABC kABC rA sA kA rABC sBCA => 1..7;\n"
                      "bC bAB kABC rABC sABC => 1..5;\n"
                      "bABC bABC kABC rABC sABC => 2..5;\n"
                      "bABC kABC rABC sABC kABC rABC sABC => 1..4;1..7;\n");
}

TEST(a_cluster_in_which_a_node_keeps_its_data_is_not_rolled_back) {
    SCRIPT(run_steps, "bABC kA rA sA => none\n"
                      "bABC kABC rAB sABC => none\n"
                      "bABC kABC sABC => none\n"
                      "bABC rABC kA sA kB sB kC sC => none\n"
                      "bABC kABC rAB sCAB kC rC sC => none\n"
                      "bABC kABC rABC sABC kABC sABC => 1..4;\n");
}
