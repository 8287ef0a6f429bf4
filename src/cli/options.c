/* Reading a parsed command line; cli/parse.c fills it in. */
#include "cli/options.h"

#include <sched.h>
#include <string.h>
#include <unistd.h>

#include "cli/parse.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "runtime/io/output.h"
#include "tui/themes.h"
#include "cli/subcommands.h"
#include "tui/tui_options.h"

/* Returns the index of an option in self->value, or value_count if it was not given. */
static int find(const struct options *self, const char *name) {
    int i = 0;
    while (i < self->value_count && !text_equal(self->value[i].name, name))
        i++;
    return i;
}

void options_set(struct options *self, struct option_value value) {
    const int i = find(self, value.name);
    REQUIRE(i < OPTIONS_MAX);
    if (i == self->value_count)
        self->value_count++;
    self->value[i] = value;
}

bool options_has(const struct options *self, const char *name) {
    return find(self, name) < self->value_count;
}

const char *options_text(const struct options *self, const char *name) {
    return options_has(self, name) ? self->value[find(self, name)].text : NULL;
}

uint64_t options_number(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].number : otherwise;
}

struct number_range options_range(const struct options *self, const char *name,
                                  struct number_range otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].range : otherwise;
}

struct shard_number options_part(const struct options *self, const char *name,
                                 struct shard_number otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].part : otherwise;
}

struct option_size options_size(const struct options *self, const char *name,
                                struct option_size otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].size : otherwise;
}

int64_t options_us(const struct options *self, const char *name, int64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].duration_us : otherwise;
}

uint64_t options_speed_permille(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].speed_permille : otherwise;
}

/* The value of a size such as 512M in bytes, or `otherwise` if it was not given. */
static uint64_t options_bytes(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].bytes : otherwise;
}

uint64_t options_word_index(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].word_index : otherwise;
}

uint64_t options_word_bits(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].word_bits : otherwise;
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

bool options_json(const struct options *self) {
    return options_is(self, "format", "json");
}

int options_jobs(const struct options *self, int max) {
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
#ifdef CPU_COUNT
    cpu_set_t allowed; /* Slurm, cpusets and taskset may give us only a part of the machine */
    if (sched_getaffinity(0, sizeof allowed, &allowed) == 0)
        cores = CPU_COUNT(&allowed);
#endif
    const uint64_t jobs = options_number(self, "jobs", cores < 1 ? 1 : (uint64_t)cores);
    return jobs > (uint64_t)max ? max : (int)jobs;
}

struct overwrite_policy options_overwrite_policy(const struct options *self) {
    /* Not even --force replaces the operands, the script of keys, or the trace. */
    return (struct overwrite_policy){
        .force = options_has(self, "force"),
        .inputs = self->operands,
        .input_count = self->operand_count,
        .keys = options_text(self, "keys"),
        .trace = options_text(self, "trace"),
    };
}

/* Is this option a --report whose file no earlier one has named? */
static bool is_new_report(const struct options *options, int index) {
    const struct option_given *given = &options->given[index];
    if (!text_equal(given->name, "report"))
        return false;

    for (const struct option_given *earlier = options->given; earlier < given; earlier++) {
        if (text_equal(earlier->name, "report") && text_equal(earlier->text, given->text))
            return false;
    }

    return true;
}

struct report_request options_report(const struct options *self) {
    struct report_request request = {
        .overwrite = options_overwrite_policy(self),
        .is_quiet = options_has(self, "quiet"),
        .line = { self->command, self->given, self->given_count, self->operands,
                  self->operand_count, self->program },
    };

    for (int i = 0; i < self->given_count; i++) {
        if (is_new_report(self, i))
            request.paths[request.path_count++] = self->given[i].text;
    }

    return request;
}

struct tui_options options_tui(const struct options *self) {
    const struct option_size size = options_size(self, "size", (struct option_size){ 0, 0 });
    return (struct tui_options){
        .sources = self->operands,
        .source_count = self->operand_count,
        .begins_course = text_equal(self->command, cmd_course.name),
        .scenario_text = options_text(self, "scenario"),
        .settings = self->settings,
        .beside = options_text(self, "beside"),

        .has_at = options_has(self, "at"),
        .at_us = options_us(self, "at", 0),
        .view = options_text(self, "view"),

        .cols = (int)size.columns,
        .rows = (int)size.rows,
        .has_theme = options_has(self, "theme"),
        .theme = (enum theme)options_value(self, "theme").word_index,
        .no_color = options_has(self, "no-color"),
        .ascii = options_has(self, "ascii"),

        .has_speed = options_has(self, "speed"),
        .speed_permille = (uint32_t)options_speed_permille(self, "speed", 0),
        .history_bytes = (size_t)options_bytes(self, "memory", 0),
        .readonly = options_has(self, "readonly"),
        .keys = options_text(self, "keys"),
        .no_terminal = options_has(self, "no-terminal"),

        .trace = options_text(self, "trace"),
        .keep = options_text(self, "keep"),
        .record = options_text(self, "record"),
        .progress = options_text(self, "progress"),
        .force = options_has(self, "force"),
    };
}

enum err options_check_tells(const struct options *self, struct err_info *info) {
    if (self->repeated_count > 0 && !settings_have_command(&self->settings)) {
        return err_describe(info, ERR_USAGE,
                            "--tell needs a program for the nodes: ringleader ... -- PROGRAM");
    }

    for (int i = 0; i < self->repeated_count; i++) {
        const char *text = self->repeated[i];
        struct reader reader;
        char body[NOTE_BYTES];
        if (strchr(text, '\n') != NULL)
            return err_describe(info, ERR_USAGE, "--tell: the message has to be on one line");

        reader_init(&reader, text, strlen(text), NODES_MAX);
        if (!reader_object(&reader, body, sizeof body) && !reader_fail(&reader))
            return err_describe(info, ERR_USAGE, "--tell: %s", reader.error.message);
    }

    return ERR_NONE;
}
