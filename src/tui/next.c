#include "tui/next.h"

#include <stdlib.h>
#include <string.h>

#include "tui/acts.h"
#include "tui/terminal/display.h"

/* Those that say what the nodes run. */
#define SETTINGS_OF_NODES                                                                          \
    (1u << SETTING_PROGRAM | 1u << SETTING_NAMES | 1u << SETTING_LEADER_SENDS | SETTINGS_OF_SYSTEMS)

/* ---- the set-up --------------------------------------------------------------------------- */

/* Hops of this length, and heartbeats that follow one another under every policy at the same pace,
 * unless their interval is given.  False: other timers of the run do not allow that. */
static bool slow_down(const struct settings *all, int64_t hop_us, struct settings *out) {
    struct timers timers = all->timers;
    timers.hop_us = hop_us;
    if (!settings_have(all, SETTING_HEARTBEAT))
        timers.heartbeat_us = timers_derive(all->nodes, QUORUM_NONE, &timers).ring_us;
    out->given |= 1u << SETTING_HOP | 1u << SETTING_HEARTBEAT;
    out->timers.hop_us = hop_us;
    out->timers.heartbeat_us = timers.heartbeat_us;
    const struct timers derived = timers_derive(all->nodes, all->quorum, &timers);
    return all->unsafe || timers_broken(&derived) == INEQUALITY_COUNT;
}

/* Tokens must be seen to travel: hops are as slow as the run's own timers allow, if it does not say
 * how long they take. */
static struct settings with_visible_hops(const struct settings *given,
                                         const struct scenario *scenario) {
    struct settings all, out = *given;
    settings_init(&all);
    if (scenario != NULL) all = scenario->header;
    settings_lay(&all, given);
    if (settings_have(&all, SETTING_HOP) || settings_run_program(&all)) return out;
    for (int64_t hop_us = (all.nodes <= 5 ? 40 : 20) * US_PER_MS; hop_us > US_PER_MS; hop_us /= 2) {
        if (slow_down(&all, hop_us, &out)) return out;
    }
    return *given;
}

/* The second world that its file asks for. */
static bool prepare_beside(struct next_run *self) {
    const struct scenario *scenario = self->scenario;
    struct statement_error error;
    struct text why_not = text_local(300);
    if (self->again || self->two_worlds || scenario == NULL || scenario->beside_line == 0)
        return true;
    self->two_worlds = beside_parse(&self->beside, scenario->beside, &error);
    if (beside_can_be(&self->header, &self->beside, &why_not)) return true;
    setup_complain(&self->wrong, scenario->beside_line, scenario->beside_column, why_not.at);
    return false;
}

/* What is opened from the library has its own settings.  A person's program plays it, unless it is
 * written for other nodes. */
static void keep_what_suits(struct next_run *self, const char *source) {
    const struct scenario *scenario = self->scenario;
    const struct settings *header = &scenario->header;
    struct settings *settings = &self->options.settings;
    struct scenario_error error;
    const struct elect_config nodes = { .programs = true,
                                        .system = systems_meant(&settings->programs),
                                        .clients = true };
    const struct builtin *builtin = builtin_find(source);
    const bool has_own =
        builtin != NULL && (builtin - builtins < course_count ||
                            settings_have(header, SETTING_PROGRAM) || scenario->beside_line > 0);
    settings->given &= ~(header->given & (1u << SETTING_SEED | 1u << SETTING_ENGINE));
    if (has_own || scenario_suits(scenario, &nodes, &error, 1) > 0) {
        settings->given &= ~SETTINGS_OF_NODES;
        settings->programs = (struct programs){ 0 };
    }
}

bool next_is_lecture(const struct next_run *self) {
    return text_equal(self->given->command, "tui") && self->given->operand_count > 1;
}

const char *next_source(const struct next_run *self) {
    if (self->typed[0] != '\0') return self->typed;
    return self->given->operand_count > 0 ? self->given->operands[self->act] : NULL;
}

/* What the library offers beside the course counts votes as the course teaches it. */
static void count_all_votes(struct next_run *self, const char *source) {
    struct settings *settings = &self->options.settings;
    const struct settings *own = &self->scenario->header;
    if (builtin_find(source) == NULL || settings_have(own, SETTING_QUORUM) ||
        settings_run_program(own) || settings_run_program(settings))
        return;
    settings->quorum = QUORUM_MAJORITY;
    settings->given |= 1u << SETTING_QUORUM;
}

static bool has_engine(struct next_run *self) {
    if (!display_is_page() || self->header.engine == ENGINE_SIM) return true;
    setup_complain(&self->wrong, 0, 0, "a page has no threads; " PAGE_ADVICE);
    return false;
}

const char *next_written(const struct next_run *self) {
    return next_source(self) == NULL ? options_text(self->given, "scenario") : NULL;
}

/* Only the simulator comes to the same moment again. */
static bool simulate(struct next_run *self) {
    const struct settings *given = &self->given->settings;
    self->header.engine = ENGINE_SIM;
    if (!self->header.elect.system &&
        (!settings_have(given, SETTING_ENGINE) || given->engine == ENGINE_SIM))
        return true;
    setup_complain(&self->wrong, 0, 0,
                   "--do and --at need the simulator: not --engine threads, and no real system");
    return false;
}

static bool prepare(struct next_run *self) {
    const struct options *options = &self->options;
    const char *written = next_written(self);
    const char *source = written != NULL ? WRITTEN_SOURCE : next_source(self);
    self->scenario = source == NULL       ? NULL
                     : written != NULL    ? setup_load_written(written, &self->wrong)
                     : self->from_library ? setup_load_builtin(source, &self->wrong)
                                          : setup_load(source, &self->wrong);
    if (source != NULL && self->scenario == NULL) return false;
    if (source != NULL && self->from_library && !self->again) {
        keep_what_suits(self, source);
        count_all_votes(self, source);
    }
    const struct settings visible = with_visible_hops(&options->settings, self->scenario);
    return setup_header(&visible, self->scenario, source, &self->header, &self->wrong) &&
           (self->number > 1 || !options_name_moment(self->given) || simulate(self)) &&
           has_engine(self) && prepare_beside(self);
}

const char *next_trace(const struct next_run *self) {
    static char path[4096]; /* a longer one cannot be opened */
    const char *name = options_text(&self->options, "trace");
    if (name == NULL || self->number == 1) return name;
    struct text text = text_in(path, sizeof path);
    text_add(&text, name);
    text_addf(&text, "-%d", self->number);
    return path;
}

/* As with traces: DIR, of the second run DIR-2 and so on.  A later one may be no real system. */
static enum err open_logs(struct next_run *self, struct err_info *info) {
    struct options options = self->options;
    struct text path = text_local(4096);
    if (self->number > 1 && options_has(&options, "logs")) {
        if (!self->header.elect.system) return ERR_NONE;
        const char *name = options_text(&options, "logs");
        size_t length = strlen(name);
        while (length > 1 && name[length - 1] == '/') length--;
        text_add_n(&path, name, length);
        text_addf(&path, "-%d", self->number);
        options_set(&options, (struct option_value){ "logs", .text = path.at });
    }
    return output_open_logs(&options, NULL, &self->header, info);
}

/* A copy has its own. */
static void point_to_name(struct next_run *self) {
    if (self->typed[0] == '\0') return;
    self->operand = self->typed;
    self->options.operands = &self->operand;
    self->options.operand_count = 1;
}

/* One of the command line's scenarios, as that asks for it.  False: *error is about --beside. */
static bool want_act(struct next_run *self, int act, struct statement_error *error) {
    const char *beside = options_text(self->given, "beside");
    self->options = *self->given;
    self->act = act;
    self->typed[0] = '\0';
    self->again = self->from_library = false;
    self->two_worlds = beside != NULL;
    settings_init(&self->beside);
    return beside == NULL || beside_parse(&self->beside, beside, error);
}

static void want_from_library(struct next_run *self, const char *name) {
    struct settings kept = self->chosen;
    kept.given &= 1u << SETTING_SEED | 1u << SETTING_ENGINE | SETTINGS_OF_NODES;
    if (!settings_run_program(&kept)) kept.given &= ~SETTINGS_OF_NODES;
    settings_init(&self->options.settings);
    settings_lay(&self->options.settings, &kept);
    self->again = self->two_worlds = false;
    settings_init(&self->beside);
    self->from_library = true;
    text_copy(self->typed, sizeof self->typed, name);
    point_to_name(self);
}

/* No mistake is to show only in front of the audience. */
static int check_acts(const struct next_run *first) {
    static struct next_run act;
    int code = EXIT_HOLDS;
    for (int i = 0; i < first->given->operand_count; i++) {
        act = *first;
        act.act = i;
        if (strcmp(next_source(&act), "-") == 0)
            return setup_refuse("an act cannot come from stdin: it could not be read again");
        if (!prepare(&act)) {
            code = exit_code_worse(code, setup_say(&act.wrong));
            if (act.wrong.complaint[0].line == 0 && act.scenario != NULL)
                (void)setup_refuse("that is about act %d, %s", i + 1, next_source(&act));
        }
        free(act.scenario);
    }
    return code;
}

int next_first(struct next_run *self, const struct options *given) {
    struct statement_error error;
    struct err_info info;
    *self = (struct next_run){ .given = given, .number = 1, .chosen = given->settings };
    if (!want_act(self, 0, &error))
        return setup_refuse("--beside `%.100s`: %s", options_text(given, "beside"), error.message);
    if (text_equal(given->command, "replay")) return EXIT_HOLDS;
    if (given->operand_count > 0 && options_has(given, "scenario"))
        return setup_refuse("--scenario stands in the place of `%.100s`; --do acts on top of it",
                            given->operands[0]);
    const int code = next_is_lecture(self) ? check_acts(self) : EXIT_HOLDS;
    if (given->operand_count == 1 && strcmp(next_source(self), COURSE_WORD) == 0 &&
        !setup_is_file(COURSE_WORD))
        want_from_library(self, builtins[acts_next_lesson() < 0 ? 0 : acts_next_lesson()].name);
    if (code != EXIT_HOLDS || !prepare(self)) return code;
    return setup_fail(open_logs(self, &info), &info);
}

/* ---- beginning it --------------------------------------------------------------------------- */

/* Stdin is the keyboard: no scenario comes from there. */
bool next_is_name(const char *name, char why[ANSWER_BYTES]) {
    if (*name != '\0' && strcmp(name, "-") != 0) return true;
    text_copy(why, ANSWER_BYTES, "expected the name of a scenario (L lists them), or a file");
    return false;
}

/* Everything is tried before this run ends. */
static bool can_begin(struct next_run *next, char why[ANSWER_BYTES]) {
    struct err_info info;
    struct text text = text_in(why, ANSWER_BYTES);
    const char *trace = next_trace(next);
    if (!prepare(next)) {
        setup_why_not(&next->wrong, &text);
        return false;
    }
    if (open_logs(next, &info) != ERR_NONE) {
        text_add(&text, info.text);
        return false;
    }
    if (trace == NULL) return true;
    FILE *file = output_open(&next->options, trace, OUTPUT_TRACE, &info);
    if (file != NULL && output_close(file, trace, &info) == ERR_NONE) return true;
    text_add(&text, info.text);
    return false;
}

static bool begin(struct dashboard *d, const struct next_run *wanted, char why[ANSWER_BYTES]) {
    struct next_run *next = d->next;
    const struct next_run before = *next;
    *next = *wanted;
    next->number++;
    options_set(&next->options, (struct option_value){ "theme", .number = d->theme });
    point_to_name(next);
    next->begins = true;
    if (can_begin(next, why)) {
        d->over = true;
        return true;
    }
    free(next->scenario);
    *next = before;
    return false;
}

static bool may_begin(struct dashboard *d, char why[ANSWER_BYTES]) {
    if (d->next == NULL || text_equal(d->next->given->command, "replay")) {
        text_copy(why, ANSWER_BYTES, "this is a recording: ringleader tui SCENARIO");
        return false;
    }
    if (!d->readonly) return true;
    (void)may_act(d); /* it says why not */
    memcpy(why, d->answer, ANSWER_BYTES);
    return false;
}

/* What began on this ring and is not over. */
static bool plays_from_library(const struct dashboard *d) {
    struct player_page page;
    return d->played.scenario != NULL && player_page(&d->session->player, d->present_us, &page);
}

bool next_open(struct dashboard *d, const char *name, char why[ANSWER_BYTES]) {
    if (!may_begin(d, why) || !next_is_name(name, why)) return false;
    struct next_run next = *d->next;
    want_from_library(&next, name);
    return begin(d, &next, why);
}

bool next_act(struct dashboard *d, int act, char why[ANSWER_BYTES]) {
    struct statement_error error;
    struct next_run next = *d->next;
    (void)want_act(&next, act, &error); /* as it was for the first */
    return begin(d, &next, why);
}

bool next_again(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]) {
    if (!may_begin(d, why)) return false;
    struct next_run next = *d->next;
    struct settings *settings = &next.options.settings;
    settings->seed = d->session->header.seed;
    settings->given |= 1u << SETTING_SEED;
    const char *program = over->programs.command;
    if (settings_have(over, SETTING_PROGRAM) &&
        (!settings_run_program(over) || gallery_find(program) != NULL))
        settings->given &= ~SETTINGS_OF_SYSTEMS; /* it is no real system any more */
    settings_lay(settings, over);
    if (settings_have(over, SETTING_PROGRAM)) {
        next.chosen.programs = settings->programs;
        next.chosen.given &= ~SETTINGS_OF_NODES;
        next.chosen.given |= settings->given & SETTINGS_OF_NODES;
    }
    next.again = true;
    next.two_worlds = d->beside != NULL;
    if (next.two_worlds) next.beside = d->beside->over;
    if (plays_from_library(d)) text_copy(next.typed, sizeof next.typed, d->played.name);
    if (next_source(&next) == NULL || strcmp(next_source(&next), "-") != 0)
        return begin(d, &next, why);
    text_copy(why, ANSWER_BYTES, "the scenario came from stdin: it cannot be read again");
    return false;
}
