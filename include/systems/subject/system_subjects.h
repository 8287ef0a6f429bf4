/* The two subjects (kinds of system under test) whose nodes run in Linux namespaces. */
#pragma once

#include "core/trace/subject.h"

/* A real system: a database or server cluster, such as etcd, that is run through an adapter
 * (assets/manual/systems.md).  Also covers a custom system: the user's own server, run with --state
 * or --works. */
extern const struct subject subject_system;
/* A service: the user's program, whose instances compete for a lock in a lock store such as Redis
 * (assets/manual/locks.md).  The nodes of the run are the instances, followed by the nodes of the
 * store. */
extern const struct subject subject_service;
