/* forbid ptrace|poke|seccomp|proc COMMAND...: runs a command on what looks like a stricter machine.
 * It refuses all of ptrace(), writing to a tracee's code, seccomp(), or mounts like that of /proc.
 */
#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <linux/filter.h>
#include <linux/seccomp.h>

static const struct refusal {
    const char *name;
    unsigned call, argument, value; /* with the value 0, whatever its arguments are */
} refusals[] = {
    { "ptrace", SYS_ptrace, 0, 0 },
    { "poke", SYS_ptrace, 0, PTRACE_POKEDATA },
    { "seccomp", SYS_seccomp, 0, 0 },
    { "proc", SYS_mount, 3, MS_NOSUID | MS_NODEV | MS_NOEXEC },
};

int main(int argc, char **argv) {
    const struct refusal *refused = refusals;
    for (size_t i = 0; argc > 1 && i < sizeof refusals / sizeof refusals[0]; i++)
        refused = strcmp(argv[1], refusals[i].name) == 0 ? &refusals[i] : refused;

    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, refused->call, refused->value == 0 ? 2 : 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS,
                 offsetof(struct seccomp_data, args) + refused->argument * sizeof(__u64)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, refused->value, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog program = { sizeof code / sizeof code[0], code };
    if (argc < 3 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
        return 2;

    execvp(argv[2], argv + 2);
    return 127;
}
