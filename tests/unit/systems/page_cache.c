/* Tests what a power loss does to files that real processes write under the real seccomp filter.
 * Time is virtual, and no sync reaches the machine's disk. */
/* deep: more seeds. */
#include "systems/disk/page_cache.h"

#include "unit/test.h"

#ifdef __linux__
#include <fcntl.h>
#include <ftw.h>
#include <linux/aio_abi.h>
#include <linux/io_uring.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/rng.h"
#include "systems/disk/listeners.h"
#include "systems/node/sandbox.h"

/* ---- a node: a directory, and processes that run what they are sent ---- */

enum { WORKERS = 3 };

struct job {
    void (*run)(const struct job *job);
    int name, other, variant;
    size_t offset, bytes;
    char fill;
};

static struct {
    char dir[PATH_MAX];
    struct page_cache cache;
    pid_t pid[WORKERS];
    int socket[WORKERS];
    struct pollfd fds[WORKERS + 1]; /* the listeners, and the socket of the running job */
    int64_t now_us;
} node;

/* A worker cannot use cmocka. */
#define MUST(condition)                                                                            \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            perror(#condition);                                                                    \
            _exit(1);                                                                              \
        }                                                                                          \
    } while (0)

[[noreturn]] static void work(int socket) {
    MUST(chdir(node.dir) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
    MUST(dup2(open(".", O_PATH), 200) == 200);
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)sandbox_send_fd(socket, listener_install());

    for (struct job job; read(socket, &job, sizeof job) == (ssize_t)sizeof job;) {
        job.run(&job);
        MUST(write(socket, "", 1) == 1);
    }
    _exit(0);
}

static void make_dir(void) {
    const char *parent = getenv("TMPDIR");
    char path[PATH_MAX];
    assert_true(text_format_exact(path, sizeof path, "%s/power-XXXXXX", parent ? parent : "/tmp"));
    assert_non_null(mkdtemp(path));
    assert_non_null(realpath(path, node.dir));
}

static void power_on(void) {
    if (node.dir[0] == '\0')
        make_dir();

    page_cache_init(&node.cache, (struct page_cache_dirs){ .node = node.dir });
    for (int i = 0; i < WORKERS; i++) {
        int ends[2];
        assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
        node.pid[i] = fork();
        if (node.pid[i] == 0)
            work(ends[1]);

        close(ends[1]);
        node.socket[i] = ends[0];
        node.fds[i] = (struct pollfd){ sandbox_receive_fd(ends[0]), POLLIN, 0 };
        if (node.fds[i].fd < 0)
            skip(); /* no seccomp, as under Valgrind */
    }
}

static void kill_workers(void) {
    for (int i = 0; i < WORKERS && node.pid[i] > 0; i++)
        (void)kill(node.pid[i], SIGKILL);
    for (int i = 0; i < WORKERS && node.pid[i] > 0; i++) {
        (void)waitpid(node.pid[i], NULL, 0);
        close(node.socket[i]);
        close(node.fds[i].fd);
        node.pid[i] = 0;
    }
}

static struct power_loss lose_power(void) {
    struct power_loss loss;
    kill_workers();
    assert_int_equal(page_cache_drop(&node.cache, node.now_us, &loss), 0);
    return loss;
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk) {
    return remove(path);
}

static void remove_dir(void) {
    (void)nftw(node.dir, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
    node.dir[0] = '\0';
}

AFTER_EACH_TEST {
    kill_workers();
    remove_dir();
}

/* Answers the calls that are waiting.  Returns true if the running job has ended. */
static bool serve(void) {
    assert_true(poll(node.fds, WORKERS + 1, -1) > 0);
    for (int i = 0; i < WORKERS; i++) {
        struct seccomp_notif call;
        assert_int_equal(node.fds[i].revents & POLLHUP, 0);
        if (node.fds[i].revents == 0 || !listener_receive(node.fds[i].fd, &call))
            continue;

        const int number = call.data.nr;
        const bool syncs = number == SYS_fsync || number == SYS_fdatasync || number == SYS_sync ||
                           number == SYS_syncfs || number == SYS_msync;
        page_cache_observe(&node.cache, &call, true, node.now_us);
        (void)listener_reply(node.fds[i].fd, call.id, syncs ? 0 : LISTENER_CONTINUE);
    }

    return node.fds[WORKERS].revents != 0;
}

static void begin_job(int worker, struct job job) {
    assert_int_equal(write(node.socket[worker], &job, sizeof job), sizeof job);
    node.fds[WORKERS] = (struct pollfd){ node.socket[worker], POLLIN, 0 };
}

static void run_job(int worker, struct job job) {
    char done;
    begin_job(worker, job);
    while (!serve())
        continue;
    assert_int_equal(read(node.socket[worker], &done, 1), 1);
}

static struct short_text name_of(int name) {
    return short_format("file-%d", name);
}

struct content {
    ssize_t bytes; /* -1: there is no such file */
    char data[32768];
};

static void read_content(int name, struct content *out) {
    char path[PATH_MAX];
    assert_true(text_format_exact(path, sizeof path, "%s/%s", node.dir, name_of(name).data));
    const int fd = open(path, O_RDONLY);
    out->bytes = fd >= 0 ? read(fd, out->data, sizeof out->data) : -1;
    if (fd >= 0)
        close(fd);
}

static ssize_t bytes_of(int name) {
    static struct content content;
    read_content(name, &content);
    return content.bytes;
}

/* ---- jobs ---- */

static int open_name(int name, int flags) {
    const int fd = open(name_of(name).data, flags, 0600);
    MUST(fd >= 0);
    return fd;
}

/* Returns one of several paths that lead to the file, of which some hold only for this process. */
static const char *path_of(const struct job *job, int name, char out[static PATH_MAX]) {
    static const char *const prefixes[] = { "", "./", "/proc/self/cwd/", "/dev/fd/200/",
                                            "/proc/thread-self/fd/200/" };
    const char *prefix = prefixes[job->bytes % (sizeof prefixes / sizeof *prefixes)];
    MUST(text_format_exact(out, PATH_MAX, "%s%s", prefix, name_of(name).data));
    return out;
}

static const char *data_of(const struct job *job) {
    static char data[1 << 20];
    return memset(data, job->fill, job->bytes);
}

static void submit(struct iocb request) {
    static aio_context_t context;
    struct io_event event;
    MUST(context != 0 || syscall(SYS_io_setup, 1, &context) == 0);
    MUST(syscall(SYS_io_submit, context, 1, &(struct iocb *){ &request }) == 1);
    MUST(syscall(SYS_io_getevents, context, 1, 1, &event, NULL) == 1 && event.res >= 0);
}

static void write_async(int fd, const struct job *job, int flags) {
    submit((struct iocb){ .aio_lio_opcode = IOCB_CMD_PWRITE,
                          .aio_fildes = (uint32_t)fd,
                          .aio_buf = (uintptr_t)data_of(job),
                          .aio_nbytes = job->bytes,
                          .aio_offset = (int64_t)job->offset,
                          .aio_rw_flags = flags });
}

static void write_vector(int fd, const struct job *job, off_t offset, int flags) {
    char *data = (char *)(uintptr_t)data_of(job);
    const struct iovec parts[] = { { data, 1 }, { data, job->bytes - 1 } };
    MUST(pwritev2(fd, parts, 2, offset, flags) == (ssize_t)job->bytes);
}

static void send_file(int fd, const struct job *job) {
    const int source = memfd_create("source", 0);
    MUST(pwrite(source, data_of(job), job->bytes, 0) > 0);
    MUST(sendfile(fd, source, NULL, job->bytes) > 0);
    close(source);
}

static void splice_pipe(int fd, const struct job *job) {
    int ends[2];
    MUST(pipe(ends) == 0 && write(ends[1], data_of(job), job->bytes) > 0);
    MUST(splice(ends[0], NULL, fd, &(off64_t){ (off64_t)job->offset }, job->bytes, 0) > 0);
    close(ends[0]);
    close(ends[1]);
}

enum change {
    BY_WRITE,
    BY_APPEND,
    BY_PWRITE,
    BY_VECTOR,
    BY_VECTOR_AT_POSITION,
    BY_APPEND_FLAG,
    BY_AIO,
    BY_SENDFILE,
    BY_SPLICE,
    BY_FTRUNCATE,
    BY_TRUNCATE,
    BY_O_TRUNC,
    BY_ALLOCATION,
    BY_HOLE,
    CHANGE_COUNT
};

static void change(const struct job *job) {
    const int flags = job->variant == BY_APPEND    ? O_APPEND
                      : job->variant == BY_O_TRUNC ? O_TRUNC
                                                   : 0;
    const int fd = open_name(job->name, O_WRONLY | O_CREAT | flags);
    const off_t offset = (off_t)job->offset;
    const bool is_positional =
        job->variant == BY_PWRITE || job->variant == BY_VECTOR || job->variant == BY_SPLICE;
    MUST(lseek(fd, is_positional || job->variant == BY_O_TRUNC ? 0 : offset, SEEK_SET) >= 0);

    switch ((enum change)job->variant) {
    case BY_PWRITE:
        MUST(pwrite(fd, data_of(job), job->bytes, offset) > 0);
        break;
    case BY_VECTOR:
    case BY_VECTOR_AT_POSITION:
    case BY_APPEND_FLAG:
        write_vector(fd, job, job->variant == BY_VECTOR ? offset : -1,
                     job->variant == BY_APPEND_FLAG ? RWF_APPEND : 0);
        break;
    case BY_AIO:
        write_async(fd, job, 0);
        break;
    case BY_SENDFILE:
        send_file(fd, job);
        break;
    case BY_SPLICE:
        splice_pipe(fd, job);
        break;
    case BY_FTRUNCATE:
        MUST(ftruncate(fd, offset) == 0);
        break;
    case BY_TRUNCATE:
        MUST(truncate(path_of(job, job->name, (char[PATH_MAX]){}), offset) == 0);
        break;
    case BY_ALLOCATION:
    case BY_HOLE: /* not every file system has these */
        (void)fallocate(fd,
                        job->variant == BY_HOLE ? FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE : 0,
                        offset, (off_t)job->bytes);
        break;
    default:
        MUST(write(fd, data_of(job), job->bytes) > 0);
    }

    close(fd);
}

enum sync {
    BY_FSYNC,
    BY_FDATASYNC,
    BY_MSYNC,
    BY_AIO_FSYNC,
    BY_O_SYNC,
    BY_O_DSYNC,
    BY_RWF_DSYNC,
    BY_AIO_DSYNC,
    BY_SYNCFS, /* this and the next cover all files */
    BY_SYNC,
    SYNC_COUNT
};

static void sync_mapping(int fd) {
    void *address = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
    MUST(address != MAP_FAILED && msync(address, 1, MS_SYNC) == 0 && munmap(address, 1) == 0);
}

static void make_durable(const struct job *job) {
    const int flags = job->variant == BY_O_SYNC ? O_SYNC : job->variant == BY_O_DSYNC ? O_DSYNC : 0;
    const int fd = open_name(job->name, (job->variant == BY_FSYNC ? O_RDONLY : O_RDWR) | flags);

    switch ((enum sync)job->variant) {
    case BY_FSYNC:
        MUST(fsync(fd) == 0);
        break;
    case BY_FDATASYNC:
        MUST(fdatasync(fd) == 0);
        break;
    case BY_MSYNC:
        sync_mapping(fd);
        break;
    case BY_AIO_FSYNC:
        submit((struct iocb){ .aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_fildes = (uint32_t)fd });
        break;
    case BY_AIO_DSYNC:
        write_async(fd, job, RWF_DSYNC);
        break;
    case BY_SYNCFS:
        MUST(syncfs(fd) == 0);
        break;
    case BY_SYNC:
        sync();
        break;
    default:
        write_vector(fd, job, (off_t)job->offset, job->variant == BY_RWF_DSYNC ? RWF_DSYNC : 0);
    }

    close(fd);
}

/* None of these makes data durable. */
static void pretend_to_sync(const struct job *job) {
    const int fd = open_name(job->name, O_WRONLY), dir = open(".", O_RDONLY);
    MUST(sync_file_range(fd, 0, 0, 0) == 0 && dir >= 0 && fsync(dir) == 0);
    close(fd);
    close(dir);
}

static void create(const struct job *job) {
    close(open_name(job->name, O_WRONLY | O_CREAT));
}

static void rename_file(const struct job *job) {
    char source[PATH_MAX], target[PATH_MAX];
    MUST(rename(path_of(job, job->name, source), path_of(job, job->other, target)) == 0);
}

static void link_file(const struct job *job) {
    MUST(link(name_of(job->name).data, name_of(job->other).data) == 0);
}

static void delete_file(const struct job *job) {
    MUST(unlink(name_of(job->name).data) == 0);
}

static void append(int name, size_t bytes) {
    run_job(0, (struct job){ change, name, .variant = BY_APPEND, .bytes = bytes, .fill = 'x' });
}

/* ---- random histories against a model ---- */

enum { NAMES = 4, STEPS_MAX = 40 };

/* The model keeps a copy of the whole file from before each change that is not durable yet. */
struct model {
    int file_of[NAMES]; /* 0: the name does not exist */
    int file_count, copy_count;
    struct copy {
        int file; /* 0: the change is durable */
        int64_t t_us;
        struct content content;
    } copies[STEPS_MAX];
};

static void model_sync(struct model *self, int file) {
    for (int i = 0; i < self->copy_count; i++) {
        if (file == 0 || self->copies[i].file == file)
            self->copies[i].file = 0;
    }
}

static void expected_content(const struct model *self, int name, struct content *out) {
    read_content(name, out);
    for (int i = self->copy_count - 1; i >= 0 && self->file_of[name] != 0; i--) {
        const struct copy *copy = &self->copies[i];
        if (copy->file == self->file_of[name] && node.now_us - copy->t_us <= 30 * US_PER_S)
            *out = copy->content;
    }
}

static void take_step(struct model *model, struct rng *rng) {
    struct job job = { .name = (int)rng_below(rng, NAMES),
                       .other = (int)rng_below(rng, NAMES),
                       .offset = rng_below(rng, 9000),
                       .bytes = 2 + rng_below(rng, rng_below(rng, 4) == 0 ? 5000 : 50),
                       .fill = (char)('a' + rng_below(rng, 26)) };
    int *file = &model->file_of[job.name], *other = &model->file_of[job.other];
    const uint64_t choice = rng_below(rng, 20);

    if (*file == 0) {
        job.run = create;
        *file = ++model->file_count;
    } else if (choice < 11 && bytes_of(job.name) < 20000) {
        struct copy *copy = &model->copies[model->copy_count++];
        copy->file = *file;
        copy->t_us = node.now_us;
        read_content(job.name, &copy->content);
        job.run = change;
        job.variant = (int)rng_below(rng, CHANGE_COUNT);
    } else if (choice < 13) {
        job.run = make_durable;
        job.variant = (int)rng_below(rng, SYNC_COUNT);
        model_sync(model, job.variant >= BY_SYNCFS ? 0 : *file);
    } else if (choice < 15 && *file != *other) {
        job.run = rename_file;
        if (*other != 0)
            model_sync(model, *file);
        *other = *file;
        *file = 0;
    } else if (choice < 16 && *other == 0) {
        job.run = link_file;
        *other = *file;
    } else if (choice < 17) {
        job.run = delete_file;
        *file = 0;
    } else {
        job.run = pretend_to_sync;
        node.now_us += (int64_t)rng_below(rng, 16) * US_PER_S;
        page_cache_tick(&node.cache, node.now_us);
    }

    run_job((int)rng_below(rng, WORKERS), job);
}

static bool is_same(const struct content *one, const struct content *other) {
    return one->bytes == other->bytes &&
           (one->bytes <= 0 || memcmp(one->data, other->data, (size_t)one->bytes) == 0);
}

static bool has_other_data(const struct content *now, const struct content *durable) {
    for (ssize_t at = 0; at < now->bytes; at++) {
        if (now->data[at] != (at < durable->bytes ? durable->data[at] : '\0'))
            return true;
    }

    return false;
}

TEST(each_file_returns_to_its_last_durable_content) {
    static struct model model;
    static struct content expected[NAMES], before, after;
    int losses = 0;

    for (uint64_t seed = 1; seed <= (runs_all_cases() ? 1000 : 25); seed++) {
        struct rng rng;
        rng_init(&rng, seed);
        memset(model.file_of, 0, sizeof model.file_of);

        for (int round = 0; round < 3; round++) {
            bool must_lose = false;
            model.copy_count = 0;
            power_on();
            for (uint64_t steps = 1 + rng_below(&rng, STEPS_MAX); steps > 0; steps--)
                take_step(&model, &rng);
            for (int name = 0; name < NAMES; name++) {
                expected_content(&model, name, &expected[name]);
                read_content(name, &before);
                must_lose |= has_other_data(&before, &expected[name]);
            }

            const struct power_loss loss = lose_power();
            for (int name = 0; name < NAMES; name++) {
                read_content(name, &after);
                if (!is_same(&after, &expected[name]))
                    fail_msg("seed %d, round %d: file-%d differs; it has %zd of %zd bytes",
                             (int)seed, round, name, after.bytes, expected[name].bytes);
            }
            assert_int_equal(loss.untested, UNTESTED_NONE);
            assert_true(loss.lost_bytes > 0 || !must_lose);
            losses += must_lose;
        }

        remove_dir();
    }

    assert_true(losses > 25);
}

/* ---- concurrent writers ---- */

enum { RECORD_BYTES = 16, PREALLOCATED_BYTES = sizeof((struct content *)0)->data };
static _Atomic int *acknowledged; /* shared memory: for each worker, its durable records */
static int shared_fd;             /* whose position the workers share */

/* The first worker writes synchronously, the second syncs now and then, and the third never. */
static void write_records(const struct job *job) {
    const int worker = job->other;
    const int fd = job->variant == BY_WRITE ? shared_fd : open_name(0, O_WRONLY | O_APPEND);
    for (int count = 1;; count++) {
        const struct job record = { .bytes = RECORD_BYTES, .fill = (char)('a' + worker) };
        write_vector(fd, &record, -1, worker == 0 && job->bytes > 0 ? RWF_DSYNC : 0);
        if ((worker == 0 && job->bytes > 0) || (worker == 1 && count % 20 == 0 && fsync(fd) == 0))
            acknowledged[worker] = count;
    }
}

static void check_records(void) {
    static struct content log;
    int found[WORKERS] = {};
    ssize_t end = 0;
    read_content(0, &log);
    for (; end < log.bytes && log.data[end] != '\0'; end += RECORD_BYTES) {
        assert_memory_equal(log.data + end, log.data + end + 1, RECORD_BYTES - 1);
        found[log.data[end] - 'a']++;
    }

    for (ssize_t at = end; at < log.bytes; at++)
        assert_int_equal(log.data[at], '\0');
    for (int i = 0; i < WORKERS; i++)
        assert_true(found[i] >= acknowledged[i]);
}

TEST(concurrent_writers_lose_no_synced_record_and_leave_no_gap) {
    acknowledged = mmap(NULL, WORKERS * sizeof *acknowledged, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    for (uint64_t seed = 1; seed <= (runs_all_cases() ? 1000 : 24); seed++) {
        struct rng rng;
        rng_init(&rng, seed);
        const int variant = seed % 2 == 0 ? BY_WRITE : BY_APPEND;
        char path[PATH_MAX];
        make_dir();
        assert_true(text_format_exact(path, sizeof path, "%s/%s", node.dir, name_of(0).data));

        shared_fd = open(path, O_WRONLY | O_CREAT, 0600);
        assert_int_equal(ftruncate(shared_fd, variant == BY_WRITE ? PREALLOCATED_BYTES : 0), 0);
        power_on();
        for (int i = 0; i < WORKERS; i++) {
            acknowledged[i] = 0;
            begin_job(i, (struct job){ write_records, .other = i, .variant = variant,
                                       .bytes = seed % 4 / 2 });
        }

        for (uint64_t rounds = rng_below(&rng, 200); rounds > 0; rounds--)
            assert_false(serve());
        (void)lose_power();
        check_records();
        close(shared_fd);
        remove_dir();
    }
}

/* ---- the report ---- */

TEST(each_lost_byte_counts_once_and_the_largest_loss_is_named) {
    power_on();
    append(0, 1000);
    run_job(1, (struct job){ make_durable, 0, .variant = BY_FSYNC });
    for (char fill = 'a'; fill < 'd'; fill++)
        run_job(2, (struct job){ change, 0, .variant = BY_PWRITE, .offset = 900, .bytes = 300,
                                 .fill = fill });
    append(1, 20);
    append(2, 5000);
    run_job(0, (struct job){ delete_file, .name = 2 });

    const struct power_loss loss = lose_power();
    assert_int_equal(loss.lost_bytes, 320);
    assert_int_equal(loss.file_count, 2);
    assert_string_equal(loss.file, "file-0");
}

static void write_in_deep_directory(const struct job *job) {
    static const char *const names[] = { "streams", "a-name-that-is-long-enough-for-two",
                                         "another-name-of-some-length" };
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        MUST(mkdir(names[i], 0700) == 0 && chdir(names[i]) == 0);
    MUST(write(open_name(0, O_WRONLY | O_CREAT), "x", 1) == 1);
}

TEST(a_long_path_shows_where_it_was_shortened) {
    power_on();
    run_job(0, (struct job){ .run = write_in_deep_directory });
    assert_string_equal(lose_power().file, ".../another-name-of-some-length/file-0");
}

TEST(a_hole_is_no_lost_data) {
    power_on();
    run_job(0, (struct job){ change, .variant = BY_PWRITE, .offset = 1 << 30, .bytes = 100 });
    assert_uint_in_range(lose_power().lost_bytes, 100, 1 << 21);
}

/* ---- calls that cover less than it seems ---- */

static void sync_mapping_of_deleted_name(const struct job *job) {
    const int fd = open_name(job->name, O_RDONLY);
    delete_file(job);
    sync_mapping(fd);
}

TEST(msync_covers_a_file_that_lives_on_under_another_name_and_no_other_file) {
    power_on();
    append(0, 10);
    append(1, 10);
    run_job(0, (struct job){ link_file, 0, .other = 2 });
    run_job(1, (struct job){ sync_mapping_of_deleted_name, .name = 0 });

    (void)lose_power();
    assert_int_equal(bytes_of(2), 10);
    assert_int_equal(bytes_of(1), 0);
}

static void rename_into_a_file(const struct job *job) {
    MUST(rename("file-0", "file-0/inside") != 0);
}

TEST(a_rename_that_cannot_succeed_makes_nothing_durable) {
    power_on();
    append(0, 10);
    run_job(0, (struct job){ .run = rename_into_a_file });
    assert_int_equal(lose_power().lost_bytes, 10);
}

/* ---- bounds ---- */

TEST(beyond_the_bound_on_files_the_oldest_count_as_written_back) {
    power_on();
    for (int name = 0; name < UNDO_LOG_FILES + 10; name++, node.now_us++)
        append(name, 10);

    assert_int_equal(lose_power().file_count, UNDO_LOG_FILES);
    assert_int_equal(bytes_of(9), 10);
    assert_int_equal(bytes_of(10), 0);
}

TEST(deleted_files_do_not_count_against_the_bound) {
    power_on();
    for (int name = 0; name < UNDO_LOG_FILES + 10; name++, node.now_us++) {
        append(name, 10);
        if (name > 0)
            run_job(0, (struct job){ delete_file, .name = name });
    }

    assert_int_equal(lose_power().file_count, 1);
    assert_int_equal(bytes_of(0), 0);
}

TEST(beyond_the_bound_on_memory_the_oldest_writes_count_as_written_back) {
    enum { WRITES = UNDO_LOG_MIB + 20 };
    static struct content content;
    power_on();
    for (int i = 1; i <= WRITES; i++, node.now_us += 200 * US_PER_MS) {
        run_job(0, (struct job){ change, .variant = BY_PWRITE, .bytes = 1 << 20, .fill = (char)i });
        assert_true(node.cache.log.bytes <= (size_t)UNDO_LOG_MIB << 20);
    }

    assert_int_equal(lose_power().lost_bytes, 1 << 20);
    read_content(0, &content);
    assert_uint_in_range(content.data[0], WRITES - UNDO_LOG_MIB, WRITES - UNDO_LOG_MIB + 1);
}

/* ---- what cannot be observed ---- */

enum mapping_use { MAPS_WRITABLE, MAKES_WRITABLE, REMOVES_PAGE, ONLY_READS };

static void use_mapping(const struct job *job) {
    char *data = mmap(NULL, 1, job->variant == MAPS_WRITABLE ? PROT_WRITE : PROT_READ, MAP_SHARED,
                      open_name(job->name, O_RDWR), 0);
    char *memory = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    MUST(data != MAP_FAILED && mprotect(memory, 1, PROT_WRITE) == 0);
    MUST(job->variant != MAKES_WRITABLE || mprotect(data, 1, PROT_WRITE) == 0);
    (void)madvise(data, 1, job->variant == REMOVES_PAGE ? MADV_REMOVE : MADV_RANDOM);
    if (job->variant <= MAKES_WRITABLE)
        *data = 'm';
    MUST(munmap(data, 1) == 0);
}

TEST(a_file_that_is_only_read_through_a_mapping_loses_its_writes) {
    power_on();
    append(0, 10);
    run_job(1, (struct job){ use_mapping, 0, .variant = ONLY_READS });

    assert_int_equal(lose_power().untested, UNTESTED_NONE);
    assert_int_equal(bytes_of(0), 0);
}

TEST(a_file_that_was_changed_through_a_mapping_is_kept_and_reported) {
    for (int variant = 0; variant < ONLY_READS; variant++, remove_dir()) {
        power_on();
        append(0, 10);
        run_job(1, (struct job){ use_mapping, 0, .variant = variant });
        append(0, 10);
        append(1, 10);

        const struct power_loss loss = lose_power();
        assert_int_equal(loss.untested, UNTESTED_MAPPING);
        assert_string_equal(loss.kept_file, "file-0");
        assert_int_equal(bytes_of(0), 20);
        assert_int_equal(bytes_of(1), 0);
    }
}

#ifdef __x86_64__
static void sync_as_32_bit_program(const struct job *job) {
    enum { I386_FSYNC = 118 };
    const int fd = open_name(job->name, O_RDONLY);
    const pid_t child = fork();
    if (child == 0) {
        long result = I386_FSYNC;
        (void)signal(SIGSEGV, SIG_DFL);
        __asm__ volatile("int $0x80" : "+a"(result) : "b"(fd) : "r8", "r9", "r10", "r11", "memory");
        _exit(0);
    }

    int status;
    MUST(waitpid(child, &status, 0) == child);
    if (status != 0) /* a kernel without 32-bit support */
        delete_file(job);
}

TEST(a_32_bit_program_keeps_all_files_even_after_its_exit) {
    power_on();
    append(0, 10);
    run_job(1, (struct job){ sync_as_32_bit_program, .name = 0 });
    if (bytes_of(0) < 0)
        skip();

    assert_int_equal(lose_power().untested, UNTESTED_32_BIT);
    assert_int_equal(bytes_of(0), 10);
}
#endif

static void probe_for_persistent_memory(const struct job *job) {
    void *data =
        mmap(NULL, 1, PROT_WRITE, MAP_SHARED_VALIDATE | MAP_SYNC, open_name(job->name, O_RDWR), 0);
    MUST(data == MAP_FAILED || munmap(data, 1) == 0);
}

TEST(a_probe_for_persistent_memory_is_no_mapping) {
    power_on();
    append(0, 10);
    run_job(1, (struct job){ probe_for_persistent_memory, .name = 0 });

    assert_int_equal(lose_power().untested, UNTESTED_NONE);
    assert_int_equal(bytes_of(0), 0);
}

TEST(a_file_that_was_truncated_unobserved_is_kept) {
    char path[PATH_MAX];
    power_on();
    append(0, 100);
    run_job(0, (struct job){ make_durable, 0, .variant = BY_FSYNC });
    append(0, 100);
    assert_true(text_format_exact(path, sizeof path, "%s/%s", node.dir, name_of(0).data));
    assert_int_equal(truncate(path, 50), 0);

    assert_int_equal(lose_power().untested, UNTESTED_UNSEEN);
    assert_int_equal(bytes_of(0), 50);
}

/* Submits one request with the opcode `variant`, or none if that is negative. */
static void use_ring(const struct job *job) {
    struct io_uring_params ring = {};
    const int fd = (int)syscall(SYS_io_uring_setup, 1, &ring);
    MUST(fd >= 0);
    if (job->variant < 0)
        return;

    char *queue = mmap(NULL, ring.sq_off.array + sizeof(uint32_t), PROT_READ | PROT_WRITE,
                       MAP_SHARED, fd, IORING_OFF_SQ_RING);
    struct io_uring_sqe *request =
        mmap(NULL, sizeof *request, PROT_READ | PROT_WRITE, MAP_SHARED, fd, IORING_OFF_SQES);
    MUST(queue != MAP_FAILED && request != MAP_FAILED);
    *request = (struct io_uring_sqe){ .opcode = (uint8_t)job->variant,
                                      .fd = open_name(job->name, O_RDWR) };
    atomic_store((_Atomic uint32_t *)(queue + ring.sq_off.tail), 1);
    MUST(syscall(SYS_io_uring_enter, fd, 1, 1, IORING_ENTER_GETEVENTS, NULL, 0) == 1);
}

static struct power_loss lose_power_with_ring(int opcode) {
    const int probe = (int)syscall(SYS_io_uring_setup, 1, &(struct io_uring_params){});
    if (probe < 0)
        skip();

    close(probe);
    remove_dir();
    power_on();
    append(0, 10);
    append(1, 10);
    run_job(1, (struct job){ use_ring, 0, .variant = opcode });
    append(0, 10);
    return lose_power();
}

TEST(all_files_are_kept_if_the_use_of_a_ring_is_unknown) {
    for (int opcode = -1; opcode <= IORING_OP_NOP; opcode++) {
        const struct power_loss loss = lose_power_with_ring(opcode);
        assert_int_equal(loss.untested, UNTESTED_IO_URING);
        assert_string_equal(loss.kept_file, "");
        assert_int_equal(bytes_of(0) + bytes_of(1), 30);
    }
}

TEST(only_the_files_that_a_ring_changes_or_syncs_are_kept) {
    const struct power_loss loss = lose_power_with_ring(IORING_OP_FSYNC);
    assert_int_equal(loss.untested, UNTESTED_IO_URING);
    assert_int_equal(bytes_of(0), 20);
    if (!node.cache.has_read_ring)
        skip(); /* before Linux 6.0 */

    assert_string_equal(loss.kept_file, "file-0");
    assert_int_equal(bytes_of(1), 0);

    assert_int_equal(lose_power_with_ring(IORING_OP_EPOLL_CTL).untested, UNTESTED_NONE);
    assert_int_equal(bytes_of(0) + bytes_of(1), 0);
    assert_false(page_cache_suspects_io_uring(&node.cache));
}
#endif
