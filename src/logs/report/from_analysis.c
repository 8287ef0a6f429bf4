/* Makes the chronicle of log files from their analysis.  It concludes nothing of its own: each
 * tenure becomes a lead, each gap a vacancy, and each overlap a rivalry.  logs/analyse/findings.h
 * describes the former, and periods.h the latter. */
#include "logs/report/from_analysis.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/chronicle.h"
#include "logs/report/periods.h"
#include "logs/report/wording.h"
#include "trace/term.h"

/* Copies what is known of the system, its nodes and their clocks. */
static void copy_cluster(struct chronicle *self, const struct analysis *analysis) {
    /* `group` names the election if the system has several, and may begin with its title. */
    struct text title = text_in(self->title, sizeof self->title);
    if (!text_starts(analysis->group, analysis->title))
        text_addf(&title, "%s%s", analysis->title, analysis->group[0] != '\0' ? ", " : "");
    wording_add_name(analysis->group, &title);
    text_format(self->term, sizeof self->term, "%s", analysis->system->term);

    self->nodes = analysis->members;
    for (uint8_t i = 0; i < analysis->members; i++) {
        const struct member *member = &analysis->member[i];
        text_format(self->name[i], sizeof self->name[i], "%s", member->name);
        self->clock[i] = (struct clock_offset){ member->ahead_us, clocks_error_us(member),
                                                member->jump_us, member->jumped_us };
        if (member->has_log)
            self->with_log = set_with(self->with_log, i);
        if (member->activity.count == 0 && !member->only_watches)
            self->unheard = set_with(self->unheard, i);
    }

    self->needs_majority = !leads_alone(analysis);
    self->together = leads_together(analysis);
    self->assumes_clocks = analysis_assumes_clocks(analysis);
    self->zoned = analysis->zoned;
    self->dated = analysis->dated;
    self->zone_us = analysis->zoned ? analysis->zone_s * US_PER_S : 0;
    self->reference = analysis->reference;
}

/* Adds the lead of a tenure. */
static void add_lead(struct chronicle *self, const struct tenure *tenure) {
    struct lead lead = {
        .node = tenure->member,
        .term = tenure->term == FACT_NO_TERM ? TERM_NONE : tenure->term,
        .from = tenure->from,
        .ready = tenure->ready,
        .until = tenure->until,
        .seen_us = tenure->seen_us,
        .ending = tenure->ending,
        .successor = tenure->other,
        .led_before = tenure->led_before,
        .hearsay = tenure->hearsay,
        .resumed = tenure->resumed,
        .partitioned = tenure->isolated.to_us != 0,
        .since = tenure->isolated,
    };

    if (tenure->ending == ENDING_STOPPED && tenure->reason != NULL) {
        lead.asked_to_stop = true;
        lead.asked = tenure->reason->at;
    }

    /* Of a leader whose election is not logged, a beginning is told only if it says something.
     * Case: etcd, tests/logs/cases/etcd-13352. */
    if (tenure->led_before) {
        lead.from = tenure->began->at;
        lead.start_unknown =
            tenure->ending != ENDING_NONE && (tenure->began->at.to_us >= tenure->until.from_us ||
                                              tenure->from.from_us <= self->covered.from_us);
    }

    self->no_memory |= !list_add(&self->leads, lead);
}

/* Adds the vacancy of a gap. */
static void add_vacancy(struct chronicle *self, const struct gap *gap) {
    struct vacancy vacancy = {
        .from = gap->from,
        .length = gap->length,
        .before = gap->before != NULL ? gap->before->member : NODE_NONE,
        .after = gap->after != NULL ? gap->after->member : NODE_NONE,
        .one_side = gap->one_side,
        .unsure = gap->unsure,
    };

    if (gap->before != NULL)
        vacancy.lead = (size_t)(gap->before - self->analysis->tenures.data);
    if (gap->before == NULL || gap->after == NULL)
        vacancy.length.most_us = TIME_NEVER;

    self->no_memory |= !list_add(&self->vacancies, vacancy);
}

struct chronicle *from_analysis(const struct analysis *analysis) {
    struct chronicle *self = chronicle_new();
    if (self == NULL)
        return NULL;

    self->analysis = analysis;
    self->covered = analysis->logs;
    self->incident_us = analysis_incident_us(analysis);
    copy_cluster(self, analysis);

    for (size_t i = 0; i < analysis->tenures.count; i++)
        add_lead(self, &analysis->tenures.data[i]);
    for (size_t i = 0; i < analysis->gaps.count; i++)
        add_vacancy(self, &analysis->gaps.data[i]);

    for (size_t i = 0; i < analysis->overlaps.count; i++) {
        const struct overlap *overlap = &analysis->overlaps.data[i];
        const struct rivalry rivalry = {
            .nodes = set_with(set_of(overlap->older->member), overlap->newer->member),
            .older = overlap->older->member,
            .newer = overlap->newer->member,
            .from = overlap->from,
            .length = overlap->length,
            .both_acted = overlap->can_have_acted,
        };
        chronicle_add_rivalry(self, &rivalry);
    }

    if (!self->no_memory)
        chronicle_sum_up_logs(self);
    if (self->no_memory) {
        chronicle_free(self);
        return NULL;
    }

    return self;
}
