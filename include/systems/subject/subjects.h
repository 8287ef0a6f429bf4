/* The two subjects whose nodes run in namespaces of their own. */
#pragma once

#include "core/trace/subject.h"

/* A real system, such as etcd (assets/manual/systems.md). */
extern const struct subject subject_system;
/* The copies of a service, and the store of their lock (assets/manual/locks.md). */
extern const struct subject subject_service;
