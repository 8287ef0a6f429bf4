/* The properties that a real system or a service brings. */
#pragma once

#include "core/trace/property.h"

extern const struct property_info system_properties[], work_properties[], service_properties[];

/* Their numbers depend on the list of subjects, and so are no constants. */
#define PROPERTY_W1 property_by_name("durability")
#define PROPERTY_R1 property_by_name("fresh-reads")
#define PROPERTY_W2 property_by_name("store-durability")
#define PROPERTY_A1 property_by_name("application")
#define PROPERTY_M1 property_by_name("healthy-members")
#define PROPERTY_T1 property_by_name("rising-tokens")
#define PROPERTY_J1 property_by_name("at-most-once")
#define PROPERTY_J2 property_by_name("at-least-once")
