/* Classifies commands by the faults that they cause, and formats sets of fault classes. */
#include "core/scenario/waiver.h"

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/survives.h"

unsigned waiver_faults_of_command(const struct command *command) {
    static const unsigned faults[COMMAND_COUNT] = {
        [COMMAND_KILL] = SURVIVES(RESTART),
        [COMMAND_CRASH] = SURVIVES(RESTART),
        [COMMAND_WIPE] = SURVIVES(WIPE),
        [COMMAND_PAUSE] = SURVIVES(PAUSE),
        [COMMAND_PARTITION] = SURVIVES(PARTITION),
        [COMMAND_ISOLATE] = SURVIVES(PARTITION),
        [COMMAND_CUT] = SURVIVES(PARTITION),
        [COMMAND_HOLD] = SURVIVES(DELAY) | SURVIVES(PARTITION),
        [COMMAND_DELAY] = SURVIVES(DELAY),
        [COMMAND_LOSS] = SURVIVES(LOSS),
        [COMMAND_DUPLICATE] = SURVIVES(DUPLICATE),
        [COMMAND_REORDER] = SURVIVES(REORDER),
        [COMMAND_DRIFT] = SURVIVES(DRIFT),
        [COMMAND_CLOCK] = SURVIVES(CLOCK_STEP),
    };

    if (command->kind != COMMAND_DISK)
        return faults[command->kind];
    if (command->fails)
        return SURVIVES(DISK_FAILURE);
    if (command->hangs)
        return SURVIVES(SLOW_DISK) | SURVIVES(PAUSE);
    return command->delay_us > 0 ? SURVIVES(SLOW_DISK) : 0;
}

void waiver_append_faults(unsigned faults, struct text *out) {
    for (int i = 0, count = 0; i < SURVIVES_COUNT; i++) {
        if ((faults >> i & 1) == 0)
            continue;

        text_append_separator(out, count++, __builtin_popcount(faults), " and ");
        text_append(out, survivable_info[i].description);
    }
}

void waiver_append_json_field(unsigned faults, const char *prefix, struct text *out) {
    text_append(out, "\"survives\":[");
    for (int i = 0, count = 0; i < SURVIVES_COUNT; i++) {
        if ((faults >> i & 1) != 0)
            text_appendf(out, "%s\"%s%s\"", count++ > 0 ? "," : "", prefix,
                         survivable_info[i].name);
    }
    text_append_char(out, ']');
}

void waiver_append_advice(unsigned faults, struct text *out) {
    faults &= SURVIVES(DUPLICATE) | SURVIVES(REORDER);
    if (faults == 0)
        return;

    text_append(out, "If the program's links rule out ");
    waiver_append_faults(faults, out);
    text_append(out, ", as TCP does, add ");
    waiver_append_json_field(faults, SURVIVES_WAIVER_PREFIX, out);
    text_append(out, " to `init_ok`.\n");
}
