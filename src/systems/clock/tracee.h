/* The memory and registers of a task that this process traces with ptrace(2). */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Tracing needs to know the registers, and the clock's stubs are machine code. */
#if defined(__linux__) && defined(__x86_64__) && !defined(__ILP32__)
#define CAN_TRACE 1
#else
#define CAN_TRACE 0
#endif

#if CAN_TRACE
/* These two work while the task runs, on memory that it could read or write itself.  False: errno,
 * which is ESRCH if it is ending. */
bool tracee_read(pid_t task, uint64_t address, void *out, size_t bytes);
bool tracee_write(pid_t task, uint64_t address, const void *data, size_t bytes);

/* Calls ptrace() with numbers as its arguments.  False: errno. */
bool tracee_request(int request, pid_t task, uint64_t address, uint64_t data);
/* Calls ptrace() for a request that reads or fills *data, such as PTRACE_GETREGS. */
bool tracee_exchange(int request, pid_t task, void *data);
#endif
