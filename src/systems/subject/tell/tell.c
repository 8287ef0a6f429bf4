/* A real system is told by its roles and its clients, a service by its work. */
#include "systems/subject/tell/tell.h"

#include "core/tell/subject_tell.h"
#include "systems/subject/tell/narration.h"
#include "systems/subject/tell/step_kinds.h"
#include "systems/subject/tell/story_service.h"
#include "systems/subject/tell/why_service.h"
#include "systems/subject/tell/why_system.h"
#include "systems/subject/tell/work_log.h"

const struct subject_tell system_tell = {
    .view_event = work_log_event,
    .steps = system_steps,
    .story_event = service_story_event,
    .story_time = service_story_time,
    .situation = why_system_situation,
    .why_node = why_system_node,
    .why_event = why_system_event,
    .node_faults = why_system_faults,
    .narrate_setup = narrate_system_setup,
    .narrate_event = narrate_system_event,
};

const struct subject_tell service_tell = {
    .view_event = work_log_event,
    .steps = system_steps,
    .story_event = service_story_event,
    .story_time = service_story_time,
    .situation = why_service_situation,
    .why_node = why_service_node,
    .why_event = why_service_event,
    .node_faults = why_system_faults,
    .narrate_setup = narrate_service_setup,
    .narrate_event = narrate_service_event,
};
