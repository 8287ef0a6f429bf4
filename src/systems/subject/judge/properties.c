/* The rows of the properties that judge_writes.c and judge_app.c check. */
#include "systems/subject/judge/properties.h"

#include "core/trace/property.h"
#include "systems/subject/judge/judge_app.h"
#include "systems/subject/judge/judge_work.h"
#include "systems/subject/judge/judge_writes.h"

const struct property_info system_properties[] = {
    { "W1", "durability", "durability", "writes are lost",
      "no write that a real system has acknowledged is lost", IS_SAFETY | GUARDS_DATA,
      judge_durability },
    { "R1", "fresh-reads", "fresh reads", "reads are stale",
      "with `max-stale`: no client has stale reads for longer than that", ON_REQUEST,
      judge_fresh_reads },
    { "A1", "application", "application", "app is not served",
      "with --app: the application is served again in time", ON_REQUEST | IS_LIVENESS, judge_app },
    { 0 },
};

const struct property_info service_properties[] = {
    { "T1", "rising-tokens", "rising tokens", "token did not rise",
      "with a group `token`: a new holder's fencing token is higher than all before it",
      IS_SAFETY | ON_REQUEST, judge_tokens },
    { "W2", "store-durability", "store durability", "store loses writes",
      "with `max-lost`: the store of a service loses no more acknowledged writes than that",
      IS_SAFETY | ON_REQUEST | GUARDS_DATA, judge_durability },
    { 0 },
};
