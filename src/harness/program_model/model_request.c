/* Validates a model check request for the built-in election. */
#include "harness/program_model/model_request.h"

#include <inttypes.h>

#include "core/base/text.h"
#include "core/election/timers.h"

enum err model_request_configure(struct model_request *self, struct err_info *info) {
    struct explore_config *config = &self->config;
    if (!explore_configure(config, EXPLORE_UNIT_US))
        return err_describe(info, ERR_USAGE, "these timers are too long for the model checker");

    const enum timer_inequality broken = timers_first_violation(&config->cluster.timers);
    if (broken != INEQUALITY_COUNT && !self->allows_unsafe_timers) {
        struct text text = text_local(300);
        timers_describe_inequality(&config->cluster.timers, broken, config->tick_us, &text);
        return err_describe(info, ERR_USAGE, "%s (--set unsafe allows it)", text.data);
    }

    if (explore_initial_state_count(config) > self->limits.states_max)
        return err_describe(info, ERR_USAGE,
                            "there are %" PRIu64 " initial states, more than the limit of %" PRIu64
                            " states; use fewer nodes or shorter timers",
                            explore_initial_state_count(config), self->limits.states_max);

    return ERR_NONE;
}
