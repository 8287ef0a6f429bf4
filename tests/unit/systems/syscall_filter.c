/* Tests that a seccomp filter applies only to the calls of our own ABI. */
#include "systems/node/syscall_filter.h"

#include "unit/test.h"

#if defined(__linux__) && defined(__x86_64__)
#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* The number of getpid() on i386 is that of writev() on x86-64. */
enum { I386_GETPID = 20, X32_BIT = 0x40000000 };

static bool refuses_own_call(void) {
    return syscall(SYS_writev, -1, NULL, 0) < 0 && errno == EDOM;
}

static bool allows_x32_call(void) {
    return syscall(X32_BIT | SYS_writev, -1, NULL, 0) < 0 && errno != EDOM;
}

static bool allows_i386_call(void) {
    long result = I386_GETPID;
    (void)signal(SIGSEGV, SIG_DFL);
    __asm__ volatile("int $0x80" : "+a"(result) : : "r8", "r9", "r10", "r11", "memory");
    return result == getpid();
}

/* Returns the wait status of a child that runs `check` while writev() fails with EDOM. */
static int status_of(bool (*check)(void)) {
    const pid_t child = fork();
    if (child == 0) {
        struct syscall_filter filter = {};
        syscall_filter_add(&filter, SCMP_ACT_ERRNO(EDOM), SYS_writev, NULL, 0);
        (void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
        _exit(syscall_filter_install(&filter, 0, 0) == 0 && check() ? 0 : 1);
    }

    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    return status;
}

TEST(a_rule_matches_only_the_calls_of_our_own_abi) {
    assert_int_equal(status_of(refuses_own_call), 0);
    assert_int_equal(status_of(allows_x32_call), 0);

    /* A kernel without 32-bit support sends SIGSEGV. */
    const int status = status_of(allows_i386_call);
    assert_true(status == 0 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGSEGV));
}
#endif
