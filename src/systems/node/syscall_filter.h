/* Builds and installs seccomp filters with libseccomp.  Linux only.
 *
 * A filter allows every call for which it has no rule.  System call numbers depend on the ABI, so
 * rules match only calls of ringleader's own ABI: on x86-64, neither i386 nor x32 calls.  See also
 * `includes_32_bit`.
 */
#pragma once

#ifdef __linux__
#include <seccomp.h>
#include <stdint.h>

/* Initialize to zero, except for `includes_32_bit`. */
struct syscall_filter {
    /* The rules also match the calls of the same names in the machine's 32-bit ABI. */
    bool includes_32_bit;
    scmp_filter_ctx context; /* owned; NULL before the first rule */
    int error;               /* the first errno, or 0 */
};

/* Adds a rule: take `action` for the call `number` if all `count` tests of its arguments pass.  An
 * error is reported by syscall_filter_install(). */
void syscall_filter_add(struct syscall_filter *self, uint32_t action, int number,
                        const struct scmp_arg_cmp *tests, unsigned count);

/* Installs the filter for this process and its children, and frees it.  Requires a rule.  `flags`
 * and the result are those of seccomp(2), but `optional_flags` are left out if the kernel rejects
 * them.  On error, returns -1 and sets errno. */
int syscall_filter_install(struct syscall_filter *self, unsigned flags, unsigned optional_flags);
#endif
