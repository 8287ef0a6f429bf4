/* Reading a parsed command line; commands/parse.c fills it in. */
#include "run/options.h"

#include <sched.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "scenario/setting.h"
#include "trace/header.h"
#include "trace/logged.h"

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

uint64_t options_second(const struct options *self, const char *name, uint64_t otherwise) {
    return options_has(self, name) ? self->value[find(self, name)].second : otherwise;
}

int64_t options_us(const struct options *self, const char *name, int64_t otherwise) {
    return (int64_t)options_number(self, name, (uint64_t)otherwise);
}

enum err options_moment(const struct options *self, const char *name,
                        const struct trace_header *header, int64_t *us, struct err_info *info) {
    const char *text = options_text(self, name);
    *us = options_us(self, name, *us);
    if (text == NULL || !logs_parse_time(&header->logs, text, us)) return ERR_NONE;
    if (*us < 0) *us = 0;
    if (header->elect.logs) return ERR_NONE;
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

void options_print_settings(const struct settings *settings, struct text *out) {
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        if (!settings_have(settings, (enum setting)i) || i == SETTING_PROGRAM) continue;
        struct text line = text_local(600);
        setting_print(settings, (enum setting)i, &line);
        /* `break promise need`, as a file has it, is --break promise+need */
        char *blank = i == SETTING_BREAK || i == SETTING_RING ? strchr(line.at, ' ') : NULL;
        while (blank != NULL && (blank = strchr(blank + 1, ' ')) != NULL) *blank = '+';
        text_addf(out, " --%s", line.at);
    }
}

void options_print_program(const struct settings *settings, struct text *out) {
    if (settings_run_program(settings)) text_addf(out, " -- %s", settings->programs.command);
}
