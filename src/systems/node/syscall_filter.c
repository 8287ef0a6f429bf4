/* libseccomp compiles the filters, and we load them: version 2.5 cannot pass
 * SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV. */
#include "systems/node/syscall_filter.h"

#include "runtime/threads/sys.h"

#ifdef __linux__
#include <errno.h>
#include <limits.h>
#include <linux/filter.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "core/base/require.h"

void syscall_filter_add(struct syscall_filter *self, uint32_t action, int number,
                        const struct scmp_arg_cmp *tests, unsigned count) {
    if (self->context == NULL) {
        self->context = seccomp_init(SCMP_ACT_ALLOW);
        self->error = -seccomp_attr_set(self->context, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ALLOW);
        if (self->includes_32_bit && seccomp_arch_native() == SCMP_ARCH_X86_64)
            (void)seccomp_arch_add(self->context, SCMP_ARCH_X86);
        if (self->includes_32_bit && seccomp_arch_native() == SCMP_ARCH_AARCH64)
            (void)seccomp_arch_add(self->context, SCMP_ARCH_ARM);
    }

    if (self->error == 0)
        self->error = -seccomp_rule_add_array(self->context, action, number, count, tests);
}

int syscall_filter_install(struct syscall_filter *self, unsigned flags, unsigned optional_flags) {
    struct sock_filter code[PIPE_BUF / sizeof(struct sock_filter)];
    int fds[2], error = sys_pipe(fds) ? self->error : errno;
    if (error == 0)
        error = -seccomp_export_bpf(self->context, fds[1]);
    const ssize_t bytes = error == 0 ? read(fds[0], code, sizeof code) : 0;
    seccomp_release(self->context);
    sys_close(&fds[0]);
    sys_close(&fds[1]);
    errno = error;
    if (error != 0)
        return -1;

    ENSURE(bytes > 0 && (size_t)bytes < sizeof code);
    const struct sock_fprog program = { (unsigned short)((size_t)bytes / sizeof *code), code };
    const long result =
        syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | optional_flags, &program);
    return (int)(result >= 0 ? result
                             : syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program));
}
#endif
