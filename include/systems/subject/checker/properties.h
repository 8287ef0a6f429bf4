/* The properties that are checked only for real systems and services.
 * systems/subject/system_subjects.h defines both terms. */
#pragma once

#include "core/trace/property.h"

extern const struct property_info system_properties[], work_properties[], service_properties[];

/* The enum value of these properties depends on which subjects are registered, so it is looked up
 * at run time. */
#define PROPERTY_DURABILITY property_by_name("durability")
#define PROPERTY_FRESH_READS property_by_name("fresh-reads")
#define PROPERTY_STORE_DURABILITY property_by_name("store-durability")
#define PROPERTY_APPLICATION property_by_name("application")
#define PROPERTY_HEALTHY_MEMBERS property_by_name("healthy-members")
#define PROPERTY_RISING_TOKENS property_by_name("rising-tokens")
#define PROPERTY_AT_MOST_ONCE property_by_name("at-most-once")
#define PROPERTY_AT_LEAST_ONCE property_by_name("at-least-once")
