/* Patches the vDSO of a traced process, so that it reads a wall clock with an offset.
 *
 * Before a new program has read its vDSO, the symbols clock_gettime, gettimeofday and time are
 * redirected to stubs, which call the kernel's clock_gettime and add the offset.  The stubs
 * overwrite the section headers, which only debuggers read; no kernel instruction is changed.  The
 * process gets a private copy of these pages, which fork() inherits.
 *
 * The offset is not in the vDSO, since a read-only page can be changed only while the process is
 * stopped, or through /proc/PID/mem, which may be inaccessible.  It is in the one unused word of
 * the initial stack: the value of AT_NULL, which ends the auxiliary vector (getauxval(3)).
 */
#include "systems/clock/vdso.h"

#include "core/base/text.h"
#include "systems/clock/tracee.h"

#if CAN_TRACE
#include <elf.h>
#include <errno.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/user.h>

enum { WORD = sizeof(uint64_t), CODE_SEGMENT_64_BITS = 0x33 };

/* The stubs begin with two words: the address of the offset, and the distance from their beginning
 * to the kernel's clock_gettime. */
struct stubs {
    const char *begin, *clock_gettime, *gettimeofday, *time, *end;
};

/* Returns the addresses of the stubs' machine code.  This process never executes it, but only
 * copies it into traced processes. */
static struct stubs find_stubs(void) {
    struct stubs stubs;
    __asm__(
        ".pushsection .text.clock_stubs, \"ax\", @progbits\n"
        ".balign 8\n"
        ".Lbegin%=: .quad 0, 0\n"

        /* clock_gettime(clock in edi, timespec in rsi) */
        ".Lclock_gettime%=: endbr64\n"
        "    push %%rdi; push %%rsi; push %%rsi\n" /* the third aligns the stack */
        "    lea .Lbegin%=(%%rip), %%rax; add 8(%%rax), %%rax; call *%%rax\n"
        "    pop %%rsi; pop %%rsi; pop %%rdi\n"
        "    test %%eax, %%eax; jnz 1f\n"
        "    cmp %[last], %%edi; ja 1f\n"
        "    mov %[clocks], %%ecx; bt %%edi, %%ecx; jnc 1f\n"
        "    mov $1000000000, %%ecx; mov (%%rsi), %%rax; imul %%rcx, %%rax; add 8(%%rsi), %%rax\n"
        "    mov .Lbegin%=(%%rip), %%rdx; add (%%rdx), %%rax\n"
        "    xor %%edx, %%edx; div %%rcx; mov %%rax, (%%rsi); mov %%rdx, 8(%%rsi)\n"
        "    xor %%eax, %%eax\n"
        "1:  ret\n"

        /* gettimeofday(timeval in rdi, time zone in rsi); either may be NULL */
        ".Lgettimeofday%=: endbr64\n"
        "    test %%rsi, %%rsi; jz 1f; movq $0, (%%rsi)\n"
        "1:  test %%rdi, %%rdi; jz 1f\n"
        "    push %%rdi; mov %%rdi, %%rsi; xor %%edi, %%edi; call .Lclock_gettime%=; pop %%rdi\n"
        "    mov 8(%%rdi), %%eax; xor %%edx, %%edx; mov $1000, %%ecx; div %%ecx\n"
        "    mov %%rax, 8(%%rdi)\n"
        "1:  xor %%eax, %%eax; ret\n"

        /* time(time_t in rdi, or NULL); 5 is CLOCK_REALTIME_COARSE */
        ".Ltime%=: endbr64\n"
        "    push %%rdi; sub $16, %%rsp; mov %%rsp, %%rsi; mov $5, %%edi\n"
        "    call .Lclock_gettime%=; pop %%rax; pop %%rdi; pop %%rdi\n"
        "    test %%rdi, %%rdi; jz 1f; mov %%rax, (%%rdi)\n"
        "1:  ret\n"

        ".balign 8\n"
        ".Lend%=:\n"
        ".popsection\n"
        "lea .Lbegin%=(%%rip), %0; lea .Lclock_gettime%=(%%rip), %1\n"
        "lea .Lgettimeofday%=(%%rip), %2; lea .Ltime%=(%%rip), %3; lea .Lend%=(%%rip), %4"
        : "=r"(stubs.begin), "=r"(stubs.clock_gettime), "=r"(stubs.gettimeofday), "=r"(stubs.time),
          "=r"(stubs.end)
        : [clocks] "i"(WALL_CLOCKS), [last] "i"(WALL_CLOCK_LAST));
    return stubs;
}

/* Returns the stub for a symbol of the vDSO, or NULL.  Each function has two names there. */
static const char *stub_for(const struct stubs *stubs, const char *name) {
    if (text_starts_with(name, "__vdso_"))
        name += strlen("__vdso_");

    if (text_equal(name, "clock_gettime"))
        return stubs->clock_gettime;
    if (text_equal(name, "gettimeofday"))
        return stubs->gettimeofday;
    return text_equal(name, "time") ? stubs->time : NULL;
}

static bool add_change(struct clock_vdso *self, uint64_t at, uint64_t word) {
    if (self->change_count == VDSO_CHANGES_MAX)
        return false;

    self->changes[self->change_count++] = (struct vdso_change){ at, word };
    return true;
}

/* Adds the changes to a symbol table, and stores the location of the kernel's function for the
 * stubs. */
static bool redirect_symbols(struct clock_vdso *self, const struct stubs *stubs, const char *image,
                             const Elf64_Shdr *table, const char *names) {
    for (uint64_t at = table->sh_offset; at < table->sh_offset + table->sh_size;
         at += sizeof(Elf64_Sym)) {
        Elf64_Sym symbol;
        memcpy(&symbol, image + at, sizeof symbol);
        const char *stub = stub_for(stubs, names + symbol.st_name);
        if (stub == NULL)
            continue;

        if (stub == stubs->clock_gettime)
            self->changes[1].word = symbol.st_value - self->stubs_offset;
        if (!add_change(self, at + offsetof(Elf64_Sym, st_value),
                        self->stubs_offset + (uint64_t)(stub - stubs->begin)))
            return false;
    }

    return self->changes[1].word != 0;
}

bool clock_vdso_init(struct clock_vdso *self) {
    const struct stubs stubs = find_stubs();
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives the address as a number */
    const Elf64_Ehdr *header = (const Elf64_Ehdr *)getauxval(AT_SYSINFO_EHDR);
    if (header == NULL || header->e_shnum * sizeof(Elf64_Shdr) < (size_t)(stubs.end - stubs.begin))
        return false;

    *self = (struct clock_vdso){ .stubs_offset = header->e_shoff };
    for (const char *at = stubs.begin; at < stubs.end; at += WORD) {
        uint64_t word;
        memcpy(&word, at, WORD);
        if (!add_change(self, self->stubs_offset + (uint64_t)(at - stubs.begin), word))
            return false;
    }

    const char *image = (const char *)header;
    const Elf64_Shdr *sections = (const void *)(image + header->e_shoff);
    for (int i = 0; i < header->e_shnum; i++) {
        if (sections[i].sh_type == SHT_DYNSYM)
            return redirect_symbols(self, &stubs, image, &sections[i],
                                    image + sections[sections[i].sh_link].sh_offset);
    }

    return false;
}

/* Parses the initial stack of a program: argc, argv, the environment, and then the auxiliary
 * vector. */
static bool find_addresses(pid_t task, uint64_t stack_at, struct clock_addresses *out) {
    uint64_t word;
    if (!tracee_read(task, stack_at, &word, WORD))
        return false;

    uint64_t at = stack_at + (word + 2) * WORD;
    for (word = 1; word != 0; at += WORD) {
        if (!tracee_read(task, at, &word, WORD))
            return false;
    }

    for (Elf64_auxv_t entry; tracee_read(task, at, &entry, sizeof entry); at += sizeof entry) {
        if (entry.a_type == AT_SYSINFO_EHDR)
            out->vdso_address = entry.a_un.a_val;
        if (entry.a_type == AT_NULL) {
            out->offset_address = at + offsetof(Elf64_auxv_t, a_un);
            return true;
        }
    }

    return false;
}

bool clock_vdso_install(const struct clock_vdso *self, pid_t task, struct clock_addresses *out) {
    struct user_regs_struct registers = {};
    struct clock_addresses addresses = {};
    *out = addresses;
    if (!tracee_exchange(PTRACE_GETREGS, task, &registers))
        return false;

    if (registers.cs != CODE_SEGMENT_64_BITS) {
        errno = ENOEXEC;
        return false;
    }

    if (!find_addresses(task, registers.rsp, &addresses))
        return false;

    /* The symbols come last, so that none points at an incomplete stub. */
    for (int i = 0; i < self->change_count; i++) {
        const uint64_t word = i == 0 ? addresses.offset_address : self->changes[i].word;
        if (!tracee_request(PTRACE_POKEDATA, task, addresses.vdso_address + self->changes[i].offset,
                            word))
            return false;
    }

    *out = addresses;
    return true;
}
#endif
