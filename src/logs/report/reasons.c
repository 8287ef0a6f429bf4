/* The words for causes and troubles.  logs/analyse/causes.c has chosen them, and their sentences,
 * advice and commands come from the rules of the system. */
#include "logs/report/reasons.h"

#include <string.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/report/account.h"
#include "logs/report/chronicle.h"
#include "logs/report/evidence.h"
#include "logs/report/periods.h"
#include "logs/report/wording.h"

/* Appends "A, B and C", or `none` if there is no name. */
static void add_names(const struct trouble_names *names, const char *none, struct text *out) {
    if (names->count == 0)
        text_add(out, none);

    for (int i = 0; i < names->count; i++) {
        text_add_separator(out, i, names->count + names->has_more, " and ");
        wording_add_name(names->name[i], out);
    }

    if (names->has_more)
        text_add(out, " and others");
}

/* The name of the member that has the trouble, or of the other program that logged it. */
static const char *writer_of(const struct analysis *analysis, const struct trouble *trouble) {
    if (analysis != NULL && trouble->member != NODE_NONE)
        return analysis->member[trouble->member].name;

    REQUIRE(trouble->line != NULL);
    const struct log *log = trouble->line->log;
    return log->source[0] != '\0' ? log->source : log->stem;
}

/* A sentence must not begin with a bare number, as ZooKeeper's and Kafka's names are. */
static void add_writer(const char *name, struct text *out) {
    const bool begins = out->length < 2 || out->data[out->length - 2] == ':';
    if (begins && name[strspn(name, "0123456789")] == '\0')
        text_add(out, "node ");
    wording_add_name(name, out);
}

/* Appends the value of the field that begins at `field`. */
static void add_field(const struct analysis *analysis, const struct trouble *trouble,
                      const char *field, struct text *out) {
    const struct fact *fact = trouble->line != NULL ? trouble->line->fact : NULL;
    const int64_t long_us = time_max(trouble->long_us, 0);

    if (text_starts(field, "{me}"))
        add_writer(writer_of(analysis, trouble), out);
    else if (text_starts(field, "{who}"))
        add_names(&trouble->peers, "another node", out);
    else if (text_starts(field, "{group}"))
        add_names(&trouble->groups, "a group", out);
    else if (text_starts(field, "{long}"))
        duration_range_describe((struct duration_range){ long_us, long_us, false }, out);
    else if (fact == NULL)
        text_add(out, "?");
    else if (text_starts(field, "{count}"))
        text_addf(out, "%u", (unsigned)fact->count);
    else if (text_starts(field, "{term}"))
        text_addf(out, "%u", (unsigned)fact->term);
    else
        wording_add_name(text_starts(field, "{as}") ? fact->names->as : fact->names->key, out);
}

void reasons_add_sentence(const struct analysis *analysis, const struct trouble *trouble,
                          struct text *out) {
    /* The parser has made sure that each brace begins a known field. */
    const char *rest = trouble->says;
    for (const char *field; (field = strchr(rest, '{')) != NULL; rest = strchr(field, '}') + 1) {
        text_add_n(out, rest, (size_t)(field - rest));
        add_field(analysis, trouble, field, out);
    }

    text_add(out, rest);
}

void reasons_add_sentence_of_line(const struct fact *fact, const char *writer, struct text *out) {
    const struct fact_names *names = fact->names;
    const struct log log = { .source = writer, .stem = NAMELESS_MEMBER };
    const struct entry line = { .fact = fact, .log = &log };
    const struct trouble trouble = { .says = fact->rule->says,
                                     .member = NODE_NONE,
                                     .line = &line,
                                     .long_us = fact->long_us,
                                     .peers = { { names->who }, names->who[0] != '\0', false },
                                     .groups = {
                                         { names->group }, names->group[0] != '\0', false } };
    reasons_add_sentence(NULL, &trouble, out);
}

/* The first real system that is for the product in the logs, or for any; or NULL. */
static const char *runner_of(const struct analysis *analysis) {
    const struct log_system *system = analysis->system;
    for (int i = 0; i < system->runner_count; i++) {
        if (text_starts(analysis->title, system->runners[i].product))
            return system->runners[i].system;
    }

    return NULL;
}

void reasons_add_play(const struct analysis *analysis, const struct trouble *trouble,
                      struct text *out) {
    static const char field[] = "{system}";
    const char *play = trouble->cause->play, *at = strstr(play, field);
    const char *runner = runner_of(analysis);
    if (runner == NULL && analysis->system->runner_count > 0)
        return;

    if (at == NULL)
        text_add(out, play);
    else if (runner != NULL)
        text_addf(out, "%.*s%s%s", (int)(at - play), play, runner, at + strlen(field));
}

/* Do the explanations concern more than one incident? */
static bool has_several_incidents(const struct analysis *analysis) {
    const struct explanation *all = analysis->explanations.data;
    for (size_t i = 1; i < analysis->explanations.count; i++) {
        if (all[i].role == all[0].role && all[i].incident.from_us != all[0].incident.from_us)
            return true;
    }

    size_t ended = 0;
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const enum ending ending = analysis->tenures.data[i].ending;
        ended += ending != ENDING_NONE && ending != ENDING_UNKNOWN;
    }

    return ended > 1 || analysis->gaps.count > 1;
}

/* Is one leader known to have led from an incident until the trouble that explains it? */
static bool is_led_throughout(const struct analysis *analysis,
                              const struct explanation *explanation) {
    for (size_t i = 0; i < analysis->tenures.count && !leads_alone(analysis); i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        if (tenure->from.to_us <= explanation->incident.from_us &&
            tenure->seen_us >= time_max(explanation->incident.to_us, explanation->trouble.last_us))
            return true;
    }

    return false;
}

/* Appends what an explanation answers: "Likely cause: ". */
static void say_label(struct wording *self, const struct explanation *explanation) {
    static const char *const labels[] = {
        [EXPLAINS_LIKELY] = "Likely cause",
        [EXPLAINS_POSSIBLY] = "Possible cause",
        [EXPLAINS_NO_FAILOVER] = "Likely reason why no failover happened",
        [EXPLAINS_DELAY] = "What may have delayed the failover",
        [EXPLAINS_NOTHING] = "Trouble",
        [EXPLAINS_UNKNOWN] = "Cause unknown",
    };

    const struct analysis *analysis = self->chronicle->analysis;
    const enum explanation_role role = explanation->role;
    const struct vacancy *open = chronicle_open_vacancy(self->chronicle);
    if (role == EXPLAINS_NOTHING && explanation != analysis->explanations.data)
        SAY(self, "Also");
    else if (role == EXPLAINS_NOTHING && explanation->trouble.cause->kind == CAUSE_REQUEST)
        SAY(self, "On request");
    else if (role == EXPLAINS_NOTHING && explanation->trouble.cause->kind == CAUSE_SYMPTOM)
        SAY(self, "What the lines show");
    else if (self->chronicle->together && (role == EXPLAINS_NO_FAILOVER || role == EXPLAINS_DELAY))
        SAY(self, "What stood in the way");
    else if (role == EXPLAINS_NO_FAILOVER && is_led_throughout(analysis, explanation))
        SAY(self, "Trouble of a single node, while another led");
    else if (role == EXPLAINS_NO_FAILOVER && !leads_alone(analysis) &&
             (open == NULL || open->unsure || open->before == NODE_NONE))
        SAY(self, "What may have hindered an election");
    else
        SAY(self, "%s", labels[role]);

    if (role != EXPLAINS_NOTHING && role != EXPLAINS_UNKNOWN && has_several_incidents(analysis)) {
        wording_time(self, " (incident at ", explanation->incident);
        SAY(self, ")");
    }

    SAY(self, ": ");
}

/* Appends how often a trouble was logged, and when. */
static void say_when(struct wording *self, const struct trouble *trouble) {
    if (trouble->times == 1 || trouble->last_us - trouble->at.from_us < US_PER_S) {
        wording_time(self, "at ", trouble->at);
        return;
    }

    SAY(self, "%llu lines", (unsigned long long)trouble->times);
    wording_time(self, " from ", trouble->at);
    wording_second(self, " to ", trouble->last_us);
    if (strstr(trouble->says, "{long}") != NULL)
        wording_time(self, ", the longest at ", trouble->line->at);
}

/* Appends the text of a line, with a blank for each tab. */
static void say_quote(struct wording *self, const char *text) {
    for (const char *tab; (tab = strchr(text, '\t')) != NULL; text = tab + 1)
        SAY(self, "%.*s ", (int)(tab - text), text);
    SAY(self, "%s", text);
}

/* Files the parts of one reason, in the order of enum account_reason_part. */
static void file_reason(struct wording *self, const struct explanation *explanation, bool advises) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct trouble *trouble = &explanation->trouble;
    struct account_texts *parts = &self->account->reasons;

    say_label(self, explanation);
    reasons_add_sentence(analysis, trouble, &self->text);
    if (explanation->role != EXPLAINS_UNKNOWN &&
        (trouble->says != trouble->cause->inferred_says || !has_several_incidents(analysis))) {
        SAY(self, " (");
        say_when(self, trouble);
        SAY(self, ")");
    }
    SAY(self, ".");
    wording_file(self, parts);

    if (trouble->line != NULL) {
        evidence_place(self, trouble->line);
        SAY(self, ": ");
        say_quote(self, trouble->line->fact->text);
    }
    wording_file(self, parts);

    if (advises)
        SAY(self, "General advice: %s", trouble->cause->advice);
    wording_file(self, parts);

    if (advises)
        reasons_add_play(analysis, trouble, &self->text);
    wording_file(self, parts);
}

/* Has an earlier explanation the same cause? */
static bool is_repeated(const struct analysis *analysis, size_t index) {
    const struct explanation *all = analysis->explanations.data;
    for (size_t i = 0; i < index; i++) {
        if (text_equal(all[i].trouble.cause->name, all[index].trouble.cause->name) &&
            all[i].trouble.cause->kind == all[index].trouble.cause->kind)
            return true;
    }

    return false;
}

void reasons_file(struct wording *self, bool all) {
    enum { CAUSES_MAX = 2, OBSTACLES_MAX = 2 };
    const struct analysis *analysis = self->chronicle->analysis;
    int causes = 0, obstacles = 0;

    for (size_t i = 0; i < analysis->explanations.count; i++) {
        const struct explanation *explanation = &analysis->explanations.data[i];
        const bool is_obstacle = explanation->trouble.cause->kind == CAUSE_OBSTACLE;
        /* The last trouble of an excerpt has a sentence of its own, but may share its advice. */
        const bool is_last_trouble = i > 0 && explanation->role == EXPLAINS_NOTHING;
        const bool repeats = !all && is_repeated(analysis, i);
        if (repeats && !is_last_trouble)
            continue;

        if (all || (is_obstacle ? obstacles++ < OBSTACLES_MAX : causes++ < CAUSES_MAX))
            file_reason(self, explanation, !repeats);
        else
            self->account->reasons_left_out++;
    }
}

void reasons_file_trouble(struct wording *self, size_t item, struct account_texts *cells) {
    const struct analysis *analysis = self->chronicle->analysis;
    const struct trouble *trouble = &analysis->troubles.data[item];
    wording_time(self, "", trouble->at);
    wording_file(self, cells);

    reasons_add_sentence(analysis, trouble, &self->text);
    evidence_series(self, trouble->line, trouble->times,
                    (struct span){ trouble->at.from_us, trouble->last_us });
    wording_file(self, cells);
}
