/* Selects the survey faults from the fault table. */
#include "harness/survey/survey_faults.h"

#include <stddef.h>
#include <string.h>

#include "harness/survey/survey_links.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

const struct fault_template *survey_fault_at(int index) {
    for (const struct fault_template *definition = sandbox_faults; definition->name != NULL;
         definition++) {
        if (definition->survey != NULL && index-- == 0)
            return definition;
    }

    return NULL;
}

int survey_fault_index(const struct fault_template *self) {
    int index = 0;
    for (const struct fault_template *definition = sandbox_faults; definition < self; definition++)
        index += definition->survey != NULL;

    ENSURE(index < SURVEY_FAULTS_MAX);
    return index;
}

static bool is_first_of_its_name(const struct fault_template *self) {
    const struct fault_template *first = sandbox_faults;
    while (!text_equal(first->name, self->name))
        first++;
    return first == self;
}

const char *survey_fault_name_at(int index) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if (is_first_of_its_name(fault) && index-- == 0)
            return fault->name;
    }

    return NULL;
}

static const struct fault_template *base_template_of(const struct fault_template *self) {
    return self->based_on != NULL ? fault_template_by_name(&subject_system, self->based_on) : self;
}

void survey_fault_format_injection(const struct fault_template *self, struct fault_params params,
                                   struct text *out) {
    if (params.target == NULL)
        params.target = self->survey->target != NULL ? self->survey->target : "leader";
    params.clock_step = self->survey->clock_jump;
    ENSURE(fault_params_expand(&params, base_template_of(self)->inject, "\n", out));
}

const char *survey_fault_repair(const struct fault_template *self) {
    return self->repair != NULL ? self->repair : base_template_of(self)->repair;
}

bool survey_fault_affects_disks(const struct fault_template *self) {
    const enum impact impact = self->survey->expected_impact;
    return impact == IMPACT_NODES_STOPPED || impact == IMPACT_DISK_OPS_DELAYED ||
           impact == IMPACT_DISK_OPS_FAILED ||
           strstr(base_template_of(self)->inject, "kill ") != NULL;
}

const char *survey_fault_procedure_key(const struct fault_template *self,
                                       const struct trace_header *header, bool is_rolling) {
    switch (self->survey->sequence) {
    case SEQUENCE_UPGRADE:
        return "rolling-restart";
    case SEQUENCE_MIXED_VERSIONS:
        return is_rolling ? "rolling-restart" : self->based_on;
    case SEQUENCE_ROLLING: /* a node that is held down needs a failover, not maintenance mode */
        return system_setup(header)->has_app ? self->based_on : self->name;
    case SEQUENCE_REPEATED:
        return self->based_on;
    default: {
        const bool has_own =
            action_for_fault(system_setup(header)->post_fault_actions, self->name).data[0] != '\0';
        return has_own || self->survey->procedure_of == NULL ? self->name
                                                             : self->survey->procedure_of;
    }
    }
}

static bool applies_to_run(const struct fault_survey *fault, const struct trace_header *header) {
    const bool is_service = header->subject == &subject_service;
    switch (fault->scope) {
    case SCOPE_SYSTEM:
        return !is_service && (!survey_needs_upgrade(fault) ||
                               action_is_listed(system_setup(header)->actions, VERB_UPGRADE));
    case SCOPE_SERVICE:
        return is_service;
    case SCOPE_REPLICATED_STORE:
        return is_service && system_setup(header)->store_node_count > 1;
    }

    UNREACHABLE();
}

const struct fault_template *survey_fault_find(const char *name,
                                               const struct trace_header *header) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if (text_equal(fault->name, name) && applies_to_run(fault->survey, header))
            return fault;
    }

    return NULL;
}

static bool is_row_of(const struct fault_template *fault, const char *name) {
    const int count = fault->survey->sequence == SEQUENCE_EACH_LINK ? SURVEY_LINKS_MAX + 1 : 1;
    for (int part = 0; part < count; part++) {
        if (text_equal(survey_row_name(fault, part).data, name))
            return true;
    }

    return false;
}

bool survey_row_name_is_valid(const char *name, const struct trace_header *header) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if ((fault->survey->scope != SCOPE_SYSTEM) == (header->subject == &subject_service) &&
            is_row_of(fault, name))
            return true;
    }

    return false;
}

struct short_text survey_row_name(const struct fault_template *self, int part) {
    return part > 0 ? short_format("%s-%d", self->name, part + 1) : short_format("%s", self->name);
}

const char *survey_fault_unsupported_reason(const char *name, const struct trace_header *header) {
    const bool is_service = header->subject == &subject_service;
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if (!text_equal(fault->name, name))
            continue;
        if (!is_service && survey_needs_upgrade(fault->survey))
            return "needs the system's option upgrade-to=DIR (ringleader help upgrade)";
        if (is_service && fault->survey->scope == SCOPE_REPLICATED_STORE)
            return "needs a store of several nodes: use --store-nodes 3";
    }

    if (!is_service)
        return "applies only to a service with a lock (--store), not to a real system";
    return "applies only to a real system, not to a service with a lock";
}

void survey_statements_append(const char *statements, int64_t after_us, struct text *out) {
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        if (length == 0)
            continue;

        if (line[0] != '+')
            text_appendf(out, "+%lldms ", (long long)(after_us / US_PER_MS));
        text_appendf(out, "%.*s\n", (int)length, line);
        after_us = 0;
    }
}

void survey_statements_parse(const char *lines, struct scenario *out) {
    struct statement_error error;
    ENSURE(scenario_parse(lines, strlen(lines), "survey", out, &error, 1) == 0);
}
