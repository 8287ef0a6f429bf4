#include "commands/sweep_request.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"
#include "run/options.h"
#include "run/sweep.h"
#include "scenario/setting.h"
#include "sim/fault_plan.h"

void sweep_request_read(struct sweep_request *self, const struct options *line) {
    const struct settings *settings = &line->settings;
    struct plan_options *plan = &self->plan;
    *self = (struct sweep_request){
        .plan = { .nodes_min = (uint8_t)options_number(line, "nodes", NODES_MIN),
                  .nodes_max = (uint8_t)options_second(line, "nodes", NODES_MAX),
                  .policy = settings->quorum,
                  .broken = settings->broken,
                  .timers = settings->timers,
                  .max_outage_us = settings->max_outage_us,
                  .faults_us = options_us(line, "for", 0),
                  .messages = line->repeated,
                  .message_count = line->repeated_count },
        .programs = settings->programs,
        .first_seed = options_number(line, "seeds", 1),
        .last_seed = options_second(line, "seeds", 1000),
        .shard = options_number(line, "shard", 1),
        .shards = options_second(line, "shard", 1),
        .as_found = options_has(line, "no-shorten"),
    };
    if (settings_run_program(settings)) {
        plan->programs = &self->programs;
        plan->policy = QUORUM_MAJORITY; /* which survives every kind of fault */
        /* A program's answer takes thousands of times as long as a step of ours: fewer faults. */
        if (plan->faults_us == 0) plan->faults_us = DEFAULT_PROGRAM_FAULTS_S * US_PER_S;
        if (plan->timers.hop_us == 0) plan->timers.hop_us = 5 * US_PER_MS;
        /* Ten elections of a program whose timeout is two or three seconds. */
        if (self->programs.recover_us == 0) self->programs.recover_us = 30 * US_PER_S;
    }

    struct text again = text_in(self->options, sizeof self->options);
    settings_print_options(settings, &again);
    if (options_has(line, "nodes")) text_addf(&again, " --nodes %s", options_text(line, "nodes"));
    if (options_has(line, "for")) text_addf(&again, " --for %s", options_text(line, "for"));
    if (self->as_found) text_add(&again, " --no-shorten");
    for (int i = 0; i < line->repeated_count; i++) {
        text_add(&again, " --tell ");
        text_add_shell_word(&again, line->repeated[i]);
    }
    settings_print_program(settings, &again);
}
