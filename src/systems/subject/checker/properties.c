/* Property tables of real systems and services. */
#include "systems/subject/checker/properties.h"

#include "core/trace/property.h"
#include "systems/subject/checker/app_checker.h"
#include "systems/subject/checker/job_checker.h"
#include "systems/subject/checker/member_checker.h"
#include "systems/subject/checker/work_checker.h"
#include "systems/subject/checker/write_checker.h"

const struct property_info system_properties[] = {
    { "W1", "durability", "durability", "writes are lost",
      "no write that a real system acknowledged is lost", IS_SAFETY | GUARDS_DATA,
      write_checker_check_durability },
    { "R1", "fresh-reads", "fresh reads", "reads are stale",
      "with `max-stale`: no client has stale reads for longer than that", ON_REQUEST,
      write_checker_check_fresh_reads },
    { "A1", "application", "application", "app not recovered",
      "with --app: the application returns to its baseline in time", ON_REQUEST | IS_LIVENESS,
      app_checker_handle_event },
    { "M1", "healthy-members", "healthy members", "unhealthy member",
      "at the end, each member that is up and connected is ready and has the leader's data",
      ON_REQUEST | IS_LIVENESS, member_checker_handle_event },
    {},
};

const struct property_info work_properties[] = {
    { "T1", "rising-tokens", "rising tokens", "token did not rise",
      "with a capture group `token`: a new leader's fencing token is higher than all earlier ones",
      IS_SAFETY | ON_REQUEST, work_checker_check_tokens },
    { "J1", "at-most-once", "at most once", "a job is repeated",
      "with a capture group `job`: no job of a service or an application is finished twice",
      IS_SAFETY | ON_REQUEST | GUARDS_DATA, job_checker_check_repeated },
    { "J2", "at-least-once", "at least once", "a job is skipped",
      "with a capture group `job` and --every: a job runs in each period, unless a fault prevents "
      "it; with --app: each job that begins also ends",
      ON_REQUEST | GUARDS_DATA, job_checker_check_skipped },
    {},
};

const struct property_info service_properties[] = {
    { "W2", "store-durability", "store durability", "store loses writes",
      "with `max-lost`: the lock store of a service loses at most that many acknowledged writes",
      IS_SAFETY | ON_REQUEST | GUARDS_DATA, write_checker_check_durability },
    {},
};
