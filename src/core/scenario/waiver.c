/* Classifies faults by their statement text, so new templates and scenarios need no annotation. */
#include "core/scenario/waiver.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/survives.h"

static const struct {
    const char *prefix, *substring;
    unsigned faults;
} patterns[] = {
    { "wipe", "", SURVIVES(WIPE) },
    { "clock", "", SURVIVES(CLOCK_STEP) },
    { "disk", " fails", SURVIVES(DISK_FAILURE) },
    { "disk", " full", SURVIVES(DISK_FAILURE) },
    { "disk", " slow", SURVIVES(SLOW_DISK) },
    { "disk", " hangs", SURVIVES(SLOW_DISK) | SURVIVES(PAUSE) },
    { "duplicate", "", SURVIVES(DUPLICATE) },
    { "reorder", "", SURVIVES(REORDER) },
    { "loss", "", SURVIVES(LOSS) },
    { "delay", "", SURVIVES(DELAY) },
    { "hold", "", SURVIVES(DELAY) | SURVIVES(PARTITION) },
    { "partition", "", SURVIVES(PARTITION) },
    { "isolate", "", SURVIVES(PARTITION) },
    { "cut", "", SURVIVES(PARTITION) },
    { "pause", "", SURVIVES(PAUSE) },
    { "kill", "", SURVIVES(RESTART) },
    { "crash", "", SURVIVES(RESTART) },
    { "drift", "", SURVIVES(DRIFT) },
};

unsigned waiver_faults_of_statements(const char *statements) {
    unsigned faults = 0;
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);

        for (size_t i = 0; i < COUNT_OF(patterns); i++) {
            if (text_starts_with(line, patterns[i].prefix) &&
                strstr(line, patterns[i].substring) != NULL)
                faults |= patterns[i].faults;
        }
    }

    return faults;
}

unsigned waiver_faults_of_command(const struct command *command) {
    struct text statement = text_local(NOTE_BYTES);
    command_print(command, &statement);
    return waiver_faults_of_statements(statement.data);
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
