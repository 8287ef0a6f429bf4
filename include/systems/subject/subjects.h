/* The two subjects whose nodes run in Linux namespaces. */
#pragma once

#include "core/trace/subject.h"

/* A real system, such as etcd (assets/manual/systems.md). */
extern const struct subject subject_system;
/* The instances of a service, and the store that holds their lock (assets/manual/locks.md). */
extern const struct subject subject_service;
