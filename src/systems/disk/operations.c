/* Reads the requests of io_submit() from the memory of the blocked caller. */
#include "systems/disk/operations.h"

#ifdef __linux__
#include <linux/aio_abi.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static bool read_from(unsigned pid, uint64_t address, void *out, size_t bytes) {
    const struct iovec local = { out, bytes };
    const uintptr_t remote[2] = { (uintptr_t)address, bytes }; /* as a struct iovec */
    return syscall(SYS_process_vm_readv, (long)pid, &local, 1L, remote, 1L, 0L) == (long)bytes;
}

static int equivalent_syscall(uint16_t opcode) {
    switch (opcode) {
    case IOCB_CMD_PWRITE:
        return SYS_pwrite64;
    case IOCB_CMD_PWRITEV:
        return SYS_pwritev;
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
        return SYS_fsync;
    default:
        return SYS_io_submit;
    }
}

bool disk_operation_at(const struct seccomp_notif *call, uint64_t index,
                       struct disk_operation *out) {
    enum { SYNC_FLAGS = RWF_DSYNC | RWF_SYNC };
    const __u64 *args = call->data.args;
    out->call = *call;
    out->is_synchronous = call->data.nr == SYS_pwritev2 && (args[5] & SYNC_FLAGS) != 0;
    if (call->data.nr != SYS_io_submit)
        return index == 0;

    uintptr_t address;
    struct iocb request;
    if ((int64_t)index >= (int64_t)args[1] ||
        !read_from(call->pid, args[2] + index * sizeof address, &address, sizeof address) ||
        !read_from(call->pid, address, &request, sizeof request))
        return false;

    out->call.data = (struct seccomp_data){
        .nr = equivalent_syscall(request.aio_lio_opcode),
        .args = { request.aio_fildes, request.aio_buf, request.aio_nbytes,
                  (uint64_t)request.aio_offset },
    };
    out->is_synchronous = (request.aio_rw_flags & SYNC_FLAGS) != 0;
    return true;
}
#endif
