/* Reading a parsed command line; commands/parse.c fills it in. */
#include "run/options.h"

#include <sched.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "io/output.h"
#include "run/log_folder.h"
#include "run/recording_source.h"
#include "run/sweep.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/subject.h"

/* value_count if it was not given. */
static int find(const struct options *self, const char *name) {
    int i = 0;
    while (i < self->value_count && !text_equal(self->value[i].name, name)) i++;
    return i;
}

void options_set(struct options *self, struct option_value value) {
    const int i = find(self, value.name);
    REQUIRE(i < OPTIONS_MAX);
    if (i == self->value_count) self->value_count++;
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

struct option_range options_range(const struct options *self, const char *name,
                                  struct option_range otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].range : otherwise;
}

struct option_part options_part(const struct options *self, const char *name,
                                struct option_part otherwise) {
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

uint64_t options_bytes(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].bytes : otherwise;
}

uint64_t options_word_index(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].word_index : otherwise;
}

uint64_t options_word_bits(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].word_bits : otherwise;
}

enum err options_moment(const struct options *self, const char *name,
                        const struct trace_header *header, int64_t *us, struct err_info *info) {
    const char *text = options_text(self, name);
    *us = options_us(self, name, *us);
    if (text == NULL || !logs_parse_time(&header->logs, text, us)) return ERR_NONE;
    if (*us < 0) *us = 0;
    if (subject_info[header->subject].has_wall_clock) return ERR_NONE;
    return err_say(info, ERR_USAGE, "--%s: `%.60s`: only logs have a time of day; expected %s",
                   name, text, DURATION_SYNTAX);
}

bool options_json(const struct options *self) {
    return options_has(self, "format") && text_equal(options_text(self, "format"), "json");
}

int options_jobs(const struct options *self, int max) {
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
#ifdef CPU_COUNT
    cpu_set_t allowed; /* Slurm, cpusets and taskset may give us only a part of the machine */
    if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) cores = CPU_COUNT(&allowed);
#endif
    const uint64_t jobs = options_number(self, "jobs", cores < 1 ? 1 : (uint64_t)cores);
    return jobs > (uint64_t)max ? max : (int)jobs;
}

bool options_name_moment(const struct options *self) {
    if (text_equal(self->command, "replay")) return false; /* its --at is a time of the trace */
    return options_has(self, "do") || options_has(self, "at") || options_has(self, "mark");
}

struct overwrite_policy options_overwrite_policy(const struct options *self) {
    return (struct overwrite_policy){
        .force = options_has(self, "force"),
        .inputs = self->operands,
        .input_count = self->operand_count,
        .keys = options_text(self, "keys"),
        .trace = options_text(self, "trace"),
    };
}

struct log_folder options_log_folder(const struct options *self) {
    return (struct log_folder){
        .path = options_text(self, "logs"),
        .force = options_has(self, "force"),
    };
}

struct recording_source options_recording_source(const struct options *self) {
    return (struct recording_source){
        .paths = self->operands,
        .path_count = self->operand_count,
        .follow = options_has(self, "follow"),
        .rules = options_text(self, "rules"),
        .analysis = {
            .system = options_text(self, "system"),
            .group = options_text(self, "group"),
            .timeout_us = options_us(self, "timeout", 0),
        },
        .command = self->command,
        .several_traces = text_equal(self->command, "verify"),
        .could_follow = text_equal(self->command, "replay"),
    };
}

struct sweep_options options_sweep(const struct options *self) {
    return (struct sweep_options){
        .jobs = options_jobs(self, JOBS_MAX),
        .keep_going = options_has(self, "keep-going"),
        .quiet = options_has(self, "quiet"),
        .out_folder = options_text(self, "out"),
        .overwrite = options_overwrite_policy(self),
    };
}
