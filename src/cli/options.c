/* Accessors for a parsed command line.  cli/parse.c fills it in. */
#include "cli/options.h"

#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "runtime/io/output.h"
#include "tui/themes.h"
#include "tui/tui_options.h"

/* Returns the index of an option in self->value, or value_count if it was not given. */
static int find(const struct options *self, const char *name) {
    int i = 0;
    while (i < self->value_count && !text_equal(self->values[i].name, name))
        i++;
    return i;
}

void options_set(struct options *self, struct option_value value) {
    const int i = find(self, value.name);
    REQUIRE(i < OPTIONS_MAX);
    if (i == self->value_count)
        self->value_count++;
    self->values[i] = value;
}

bool options_has(const struct options *self, const char *name) {
    return find(self, name) < self->value_count;
}

const char *options_text(const struct options *self, const char *name) {
    return options_has(self, name) ? self->values[find(self, name)].text : NULL;
}

uint64_t options_number(const struct options *self, const char *name, uint64_t fallback) {
    return options_has(self, name) ? self->values[find(self, name)].number : fallback;
}

int64_t options_duration_us(const struct options *self, const char *name, int64_t fallback) {
    return options_has(self, name) ? self->values[find(self, name)].duration_us : fallback;
}

uint64_t options_choice_bits(const struct options *self, const char *name, uint64_t fallback) {
    return options_has(self, name) ? self->values[find(self, name)].choice_bits : fallback;
}

void options_choose_demo(struct options *self) {
    static char tour[] = "demo", for_any_nodes[] = "leader-dies";
    static char *const demos[] = { tour, for_any_nodes };

    self->operands = settings_have_command(&self->settings) ? &demos[1] : &demos[0];
    self->operand_count = 1;
}

bool options_is(const struct options *self, const char *name, const char *value) {
    return options_has(self, name) && text_equal(options_text(self, name), value);
}

struct overwrite_policy options_overwrite_policy(const struct options *self) {
    /* Even --force never overwrites the operands, the key script or the trace. */
    return (struct overwrite_policy){
        .force = options_has(self, "force"),
        .inputs = self->operands,
        .input_count = self->operand_count,
        .key_script = options_text(self, "keys"),
        .trace_path = options_text(self, "trace"),
    };
}

struct tui_options options_tui(const struct options *self) {
    const struct option_size size = options_value(self, "size").size;
    return (struct tui_options){
        .sources = self->operands,
        .source_count = self->operand_count,
        .begins_course = text_equal(self->command, cmd_course.name),
        .scenario_text = options_text(self, "scenario"),
        .settings = self->settings,
        .compare = options_text(self, "compare"),

        .has_at = options_has(self, "at"),
        .at_us = options_duration_us(self, "at", 0),

        .cols = (int)size.columns,
        .rows = (int)size.rows,
        .has_theme = options_has(self, "theme"),
        .theme = (enum theme)options_value(self, "theme").choice_index,
        .ascii = options_has(self, "ascii"),

        .has_speed = options_has(self, "speed"),
        .speed_permille = (uint32_t)options_value(self, "speed").speed_permille,
        .history_bytes_max = (size_t)options_value(self, "memory").bytes,
        .readonly = options_has(self, "readonly"),
        .key_script = options_text(self, "keys"),
        .no_terminal = options_has(self, "no-terminal"),

        .trace_path = options_text(self, "trace"),
        .log_dir = options_text(self, "keep"),
        .record_path = options_text(self, "record"),
        .progress_path = options_text(self, "progress"),
        .force = options_has(self, "force"),
    };
}
