/* Judges conditions by what the clients of a real system see, or by the work of a service. */
#pragma once

#include "core/scenario/subject_scenario.h"

extern const struct condition_judge writes_judge;      /* `writes` and `no writes` */
extern const struct condition_judge lost_writes_judge; /* `nothing lost` */
extern const struct condition_judge stale_reads_judge; /* `no stale reads` */

extern const struct condition_meter clients_meter, work_meter;
