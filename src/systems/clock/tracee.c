/* Accesses a traced task.  The system calls are made directly, because their libc wrappers take
 * pointers, whereas these addresses belong to another process. */
#include "systems/clock/tracee.h"

#if CAN_TRACE
#include <errno.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Copies between our memory and the task's, with process_vm_readv() or process_vm_writev().  Unlike
 * /proc/PID/mem, they also reach a process that has forbidden core dumps or changed its user. */
static bool copy_memory(long call, pid_t task, uint64_t address, const void *buffer, size_t bytes) {
    const uint64_t local[2] = { (uintptr_t)buffer, bytes },
                   remote[2] = { address, bytes }; /* iovec */
    const long copied = syscall(call, task, local, 1L, remote, 1L, 0L);
    if (copied >= 0 && (size_t)copied != bytes)
        errno = EFAULT;
    return copied >= 0 && (size_t)copied == bytes;
}

bool tracee_read(pid_t task, uint64_t address, void *out, size_t bytes) {
    return copy_memory(SYS_process_vm_readv, task, address, out, bytes);
}

bool tracee_write(pid_t task, uint64_t address, const void *data, size_t bytes) {
    return copy_memory(SYS_process_vm_writev, task, address, data, bytes);
}

bool tracee_request(int request, pid_t task, uint64_t address, uint64_t data) {
    return syscall(SYS_ptrace, (long)request, (long)task, address, data) == 0;
}

bool tracee_exchange(int request, pid_t task, void *data) {
    return tracee_request(request, task, 0, (uintptr_t)data);
}
#endif
