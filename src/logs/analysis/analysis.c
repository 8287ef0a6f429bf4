/* Runs the steps of the log analysis in order (see findings.h). */
#include "logs/analysis/analysis.h"

#include <stdlib.h>

#include "logs/analysis/changes.h"
#include "logs/analysis/clocks.h"
#include "logs/analysis/findings.h"
#include "logs/analysis/groups.h"
#include "logs/analysis/leadership.h"
#include "logs/analysis/nodes.h"
#include "logs/analysis/system_detection.h"
#include "logs/analysis/problems.h"
#include "logs/analysis/writers.h"
#include "runtime/threads/memory.h"

static enum err run_steps(struct analysis *self, const struct analysis_options *options,
                          struct err_info *info) {
    enum err err = system_choose(self, options->system, info);
    if (err != ERR_NONE)
        return err;

    writers_assign(self);
    if (self->has_too_many_nodes)
        return err_describe(info, ERR_USAGE,
                            "these logs come from more than %d nodes; pass only the logs of one "
                            "cluster and of the relevant period",
                            LOG_NODES_MAX);

    nodes_resolve_peers(self);
    clocks_merge(self);
    err = groups_choose(self, options->group, info);
    if (err != ERR_NONE)
        return err;

    leadership_collect(self);
    changes_collect(self);
    problems_collect(self);
    return ERR_NONE;
}

enum err analysis_new(struct analysis **out, const struct facts *facts,
                      const struct analysis_options *options, struct err_info *info) {
    *out = xcalloc(1, sizeof **out);
    (*out)->facts = facts;
    (*out)->group = "";
    return run_steps(*out, options, info);
}

bool analysis_is_complete(const struct analysis *self) {
    return self->facts->unread_count == 0;
}

void analysis_free(struct analysis *self) {
    if (self == NULL)
        return;

    free(self->other_groups.data);
    free(self->entries.data);
    free(self->leaderships.data);
    free(self->overlaps.data);
    free(self->changes.data);
    free(self->problems.data);
    free(self);
}
