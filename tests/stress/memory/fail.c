/* A preloaded library that runs the program's command repeatedly, failing a different allocation
 * each time.  Each run must exit with code 4 and a message (code 1 and a message after an earlier
 * violation), or behave exactly as without the failure.
 *
 * A site is a call stack that allocates.  By default, the first allocation at each site fails.
 *
 *     MEMORY_VISITS  fail this many of the first allocations at each site, and the last one
 *     MEMORY_FAIL    fail only the allocation with this number, without forking (for a debugger)
 *
 * The process forks before main().  Each child continues into main(), and the parent checks the
 * result.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <execinfo.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { EXIT_VIOLATED = 1, EXIT_SYSTEM_ERROR = 4, SECONDS_MAX = 120, BYTES_MAX = 1 << 17 };
enum { SITES_MAX = 4096, CALLS_MAX = 12 };

void *__libc_malloc(size_t bytes);
void *__libc_calloc(size_t count, size_t bytes);
void *__libc_realloc(void *old, size_t bytes);
void *__libc_memalign(size_t alignment, size_t bytes);

/* Allocation counts of the current run, shared with the parent. */
static struct counts {
    _Atomic long all, failed; /* failed: the number of the failed allocation, or 0 */
    _Atomic long visits[SITES_MAX];
} *counts;
static _Atomic uintptr_t *sites; /* call stack hashes, shared across all runs */
static struct fault {
    long number;      /* the allocation to fail; 0: none */
    long site, visit; /* the visit of a site to fail; 0: none */
} fault;

static long find_site(void) {
    void *calls[CALLS_MAX];
    uintptr_t hash = 0;
    for (int i = backtrace(calls, CALLS_MAX); i-- > 0;)
        hash = hash * 1000003 + (uintptr_t)calls[i];
    hash = hash << 1 | 1;
    for (unsigned i = 0; i < SITES_MAX; i++) {
        const long site = (long)((hash / 2 + i) % SITES_MAX);
        uintptr_t there = 0;
        if (atomic_compare_exchange_strong(&sites[site], &there, hash) || there == hash)
            return site;
    }
    abort();
}

static bool fails(void) {
    if (counts == NULL || counts->failed != 0)
        return false;
    const long site = find_site(), number = ++counts->all, visit = ++counts->visits[site];
    if (number != fault.number && (site != fault.site || visit != fault.visit))
        return false;
    counts->failed = number;
    errno = ENOMEM;
    return true;
}

void *malloc(size_t bytes) {
    return fails() ? NULL : __libc_malloc(bytes);
}

void *calloc(size_t count, size_t bytes) {
    return fails() ? NULL : __libc_calloc(count, bytes);
}

void *realloc(void *old, size_t bytes) {
    return fails() ? NULL : __libc_realloc(old, bytes);
}

void *aligned_alloc(size_t alignment, size_t bytes) {
    return fails() ? NULL : __libc_memalign(alignment, bytes);
}

int posix_memalign(void **out, size_t alignment, size_t bytes) {
    *out = aligned_alloc(alignment, bytes);
    return *out != NULL ? 0 : ENOMEM;
}

/* PCRE2's JIT compiler can crash if one of its allocations fails, and callers cannot prevent that.
 * It is therefore disabled, and the allocations of PCRE2's interpreter are tested instead. */
int pcre2_jit_compile_8(void *code, uint32_t options) {
    enum { PCRE2_ERROR_NOMEMORY = -48 };
    (void)code;
    (void)options;
    return PCRE2_ERROR_NOMEMORY;
}

struct result {
    int status;
    char output[2][BYTES_MAX]; /* stdout, stderr */
};

/* Returns false in the child, which then continues into main(). */
static bool run_child(struct fault requested, struct result *out) {
    static int file[2] = { -1, -1 };
    for (int i = 0; i < 2; i++) {
        if (file[i] < 0)
            file[i] = memfd_create("said", 0);
        if (file[i] < 0 || ftruncate(file[i], 0) != 0)
            abort();
        lseek(file[i], 0, SEEK_SET);
    }
    lseek(STDIN_FILENO, 0, SEEK_SET);
    memset(counts, 0, sizeof *counts);
    const pid_t child = fork();
    if (child == 0) {
        dup2(file[0], STDOUT_FILENO);
        dup2(file[1], STDERR_FILENO);
        alarm(SECONDS_MAX);
        fault = requested;
        return false;
    }
    memset(out, 0, sizeof *out);
    if (child < 0 || waitpid(child, &out->status, 0) != child)
        abort();
    for (int i = 0; i < 2; i++) {
        if (pread(file[i], out->output[i], BYTES_MAX - 1, 0) < 0)
            abort();
    }
    return true;
}

/* Compares two outputs, ignoring lines with speeds or durations. */
static bool is_same(const char *a, const char *b) {
    while (*a != '\0' && *b != '\0') {
        const size_t length = strcspn(a, "\n"), other = strcspn(b, "\n");
        const bool measured = memmem(a, length, "/s,", 3) != NULL ||
                              memmem(a, length, "longest outage", 14) != NULL ||
                              memmem(a, length, "downtime", 8) != NULL;
        if (!measured && (length != other || memcmp(a, b, length) != 0))
            return false;
        a += length + (a[length] == '\n');
        b += other + (b[other] == '\n');
    }
    return *a == *b;
}

static bool is_acceptable(const struct result *got, const struct result *expected) {
    const bool has_message = strstr(got->output[1], "ringleader: ") != NULL;
    if (WIFEXITED(got->status) && WEXITSTATUS(got->status) == EXIT_SYSTEM_ERROR)
        return has_message;
    if (has_message && WEXITSTATUS(got->status) == EXIT_VIOLATED)
        return got->status == expected->status;
    /* The model checker reports its partial results. */
    if (strstr(got->output[0], "stopped by a limit (memory)") != NULL)
        return true;
    return got->status == expected->status && is_same(got->output[0], expected->output[0]);
}

static void *shared(size_t bytes) {
    void *at = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (at == MAP_FAILED)
        abort();
    return at;
}

__attribute__((constructor)) static void run_all(void) {
    static struct result expected, got;
    static struct counts whole;
    const char *visits = getenv("MEMORY_VISITS"), *one = getenv("MEMORY_FAIL");
    const long first = visits != NULL ? atol(visits) : 1;
    unsetenv("LD_PRELOAD");
    sites = shared(SITES_MAX * sizeof *sites);
    (void)backtrace((void *[1]){ NULL }, 1); /* the first call allocates */
    counts = shared(sizeof *counts);
    fault.number = one != NULL ? atol(one) : 0;
    if (one != NULL || !run_child(fault, &expected))
        return;
    whole = *counts;
    int failed = 0, bad = 0, reported = 0;
    for (long site = 0; site < SITES_MAX; site++) {
        for (long visit = 1; visit <= whole.visits[site]; visit++) {
            if (visit > first && visits == NULL)
                break;
            if (visit > first)
                visit = whole.visits[site];
            if (!run_child((struct fault){ .site = site, .visit = visit }, &got))
                return;
            failed += counts->failed != 0;
            reported += WIFEXITED(got.status) && WEXITSTATUS(got.status) == EXIT_SYSTEM_ERROR;
            if (is_acceptable(&got, &expected) || bad++ >= 10)
                continue;
            dprintf(STDOUT_FILENO, "# allocation %ld of %ld: status %d: %.200s\n", counts->failed,
                    whole.all, got.status, got.output[1]);
        }
    }
    dprintf(STDOUT_FILENO, "# %ld allocations, %d failed, %d ended in words, %d were bad\n",
            whole.all, failed, reported, bad);
    _exit(bad > 0 || failed == 0 || !WIFEXITED(expected.status));
}
