/* Accesses the memory and registers of a task (thread) that this process traces with ptrace(2). */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* The register handling and the clock stubs (vdso.h) are specific to x86-64. */
#if defined(__linux__) && defined(__x86_64__) && !defined(__ILP32__)
#define CAN_TRACE 1
#else
#define CAN_TRACE 0
#endif

#if CAN_TRACE
/* These read and write the memory of a task, subject to the task's own memory protection.  The task
 * may be running.  On error, they return false and set errno, which is ESRCH if the task is
 * exiting. */
bool tracee_read(pid_t task, uint64_t address, void *out, size_t bytes);
bool tracee_write(pid_t task, uint64_t address, const void *data, size_t bytes);

/* Calls ptrace() with integer arguments.  On error, returns false and sets errno. */
bool tracee_request(int request, pid_t task, uint64_t address, uint64_t data);
/* Calls ptrace() for a request that reads or fills *data, such as PTRACE_GETREGS. */
bool tracee_exchange(int request, pid_t task, void *data);
#endif
