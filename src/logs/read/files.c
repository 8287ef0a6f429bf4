/* Reads files, directories, archives and standard input. */
#include "logs/read/files.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/input.h"
#include "logs/read/reader_state.h"
#include "logs/read/slice.h"
#include "logs/read/stream.h"
#include "logs/read/string_pool.h"
#include "runtime/io/lines.h"
#include "runtime/threads/memory.h"

/* The start of a trace file.  A trace reaches this reader only if it is compressed, or inside a
 * directory or an archive. */
#define TRACE_START "{\"type\":\"header\",\"v\":"

/* Extensions of notes, pictures and configuration files that are often stored next to logs. */
#define OTHER_EXTENSIONS "md html yml yaml toml ini conf cfg py sh ring logs png jpg pdf rdb "
/* Extensions of tables, some of which are exported logs. */
#define TABLE_EXTENSIONS "csv tsv "
#define PACKED_EXTENSIONS "tar tgz txz tbz2 tzst zip gz xz bz2 zst "

enum {
    MEMBERS_MAX = 10000,      /* of all archives together */
    MEMBER_PATH_BYTES = 1024, /* a longer path is shortened */
};

/* Where a file was found.  Only an archive that the user has named is unpacked, because one beside
 * other logs is often a copy of them, which would count as further nodes. */
enum place { PLACE_NAMED, PLACE_DIRECTORY, PLACE_ARCHIVE };

static bool has_extension(const char *path, const char *extensions) {
    const char *dot = strrchr(path, '.');
    return dot != NULL && slice_in_list(slice_of(dot + 1), extensions);
}

static bool is_named_like_log(const char *path) {
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    return strstr(name, ".log") != NULL || text_starts_with(name, "syslog") ||
           text_starts_with(name, "messages") || has_extension(name, PACKED_EXTENSIONS);
}

/* ---- files that are not read ----------------------------------------------------------------- */

/* Rejects an input that is known not to be a log.  `reason` is copied, and follows the input's name
 * in a message. */
static enum err reject(struct log_input *input, const char *reason, struct err_info *info) {
    input->rejection_reason = pool_intern(&input->reader->pool, slice_of(reason));
    return err_describe(info, ERR_TRACE, "%s %s", text_excerpt(input->path, 300), reason);
}

/* Like reject(), for an input that may hold logs. */
static enum err reject_unread(struct log_input *input, const char *reason, struct err_info *info) {
    log_input_add_unread(input, reason, "");
    return reject(input, reason, info);
}

/* Records for the report that `path` is not opened, and why. */
static enum err skip(struct log_reader *self, const char *path, const char *reason,
                     bool may_hold_logs) {
    struct log_input *input = log_input_open(self, path);
    input->rejection_reason = reason;
    input->has_ended = true;
    if (may_hold_logs)
        log_input_add_unread(input, reason, "");
    return ERR_NONE;
}

/* Appends the command that may get more out of a damaged file of this format than stream.c does.
 * There is none for gzip, of which zlib yields every byte up to the damage. */
static void append_recovery_command(const struct log_input *input, const char *format,
                                    struct text *out) {
    const bool is_tar = text_equal(format, "tar"), is_zip = text_equal(format, "zip");
    /* A member of an archive, or standard input, has no path that a shell can open. */
    const bool has_path = input->inode != 0 && !text_equal(input->path, "stdin");
    if (text_equal(format, "gzip") || ((is_tar || is_zip) && !has_path))
        return;

    struct text file = text_local(MEMBER_PATH_BYTES);
    text_append_shell_path(&file, has_path ? input->path : "FILE");
    if (is_tar)
        text_appendf(out, "tar -xkf %s", file.data);
    else if (is_zip)
        text_appendf(out, "zip -FF %s --out %s.recovered.zip", file.data, file.data);
    else
        text_appendf(out, "%s -dc %s > %s.recovered", format, file.data, file.data);
}

/* Returns the error for a failure, which may be NULL.  Damage is no error.  `extent` says how far
 * the input was read, as in "to line 7", or is NULL if it has no data. */
static enum err check_failure(struct log_input *input, const struct stream_failure *failure,
                              const char *extent, struct err_info *info) {
    if (failure == NULL)
        return ERR_NONE;

    const char *path = text_excerpt(input->path, 300);
    switch (failure->kind) {
    case STREAM_UNREADABLE:
        return err_describe(info, ERR_READ, "cannot read %s: %s", path, failure->detail);
    case STREAM_NO_LIBRARY:
        return err_describe(info, ERR_READ, "cannot unpack %s without libarchive: %s", path,
                            failure->detail);
    case STREAM_TOO_LARGE:
        return reject_unread(input,
                             text_temp("needs more than %d MiB of memory to decompress; if you "
                                       "trust the file, decompress it first",
                                       STREAM_WINDOW_MIB_MAX),
                             info);
    case STREAM_NESTED:
        return reject_unread(input, "is compressed more than once: decompress it first", info);
    case STREAM_DAMAGED:
        break;
    }

    struct text command = text_local(3 * MEMBER_PATH_BYTES);
    append_recovery_command(input, failure->format, &command);
    const char *reason =
        text_temp("is damaged%s%s (%s)%s", extent != NULL ? ", and was read only " : "",
                  extent != NULL ? extent : "", failure->detail,
                  text_equal(failure->format, "gzip") ? "; gzip -dc recovers no more" : "");
    log_input_add_unread(input, reason, command.data);
    input->is_broken = true;
    if (extent == NULL)
        (void)reject(input, reason, info);
    return ERR_NONE;
}

static bool is_text(struct slice start) {
    /* Text has few control characters, and NULs only where a block was lost. */
    size_t control_bytes = 0;
    for (size_t i = 0; i < start.length; i++) {
        const unsigned char c = (unsigned char)start.data[i];
        /* A run of NULs counts once.  ESC (colours) and \a to \r are normal in text. */
        if (c == '\0')
            control_bytes += i > 0 && start.data[i - 1] != '\0';
        else
            control_bytes += c < ' ' && c != '\x1b' && (c < '\a' || c > '\r');
    }

    /* Tolerate two control bytes, plus one per 128 bytes. */
    return control_bytes <= 2 + start.length / 128;
}

/* ---- one file -------------------------------------------------------------------------------- */

static struct log_input *open_input(struct log_reader *self, const char *path, int64_t modified_s) {
    struct log_input *input = log_input_open(self, path);
    /* The mtime is used to guess missing years.  Some archives set it to 1970, so accept only 2001
     * to 2191. */
    if (modified_s > INT64_C(1000000000) && modified_s < INT64_C(7000000000))
        input->modified_us = modified_s * US_PER_S;
    /* A file that is not named like a log counts only if some line matches a rule. */
    input->needs_facts = has_extension(path, OTHER_EXTENSIONS TABLE_EXTENSIONS);
    return input;
}

/* Feeds the stream to the input, as far as it goes. */
static enum err read_text(struct log_input *input, struct stream *stream, struct err_info *info) {
    struct slice bytes = stream_read(stream);
    const bool has_data = bytes.length > 0;
    if (!is_text(bytes))
        return reject_unread(input, "is not UTF-8 text: if it is a log, convert it first", info);
    if (bytes.length > strlen(TRACE_START) &&
        memcmp(bytes.data, TRACE_START, strlen(TRACE_START)) == 0)
        return reject(input, "is a trace: decompress it if necessary, and do not pass logs with it",
                      info);

    for (; bytes.length > 0; bytes = stream_read(stream)) {
        const enum err err = log_input_feed(input, bytes.data, bytes.length, info);
        if (err != ERR_NONE)
            return err;
    }

    /* Count the damage once.  If there is an unfinished last line, log_input_end() counts it as
     * truncated. */
    const struct stream_failure *failure = stream_failure(stream);
    if (failure != NULL && input->partial.count > 0)
        input->partial_is_truncated = true;
    else if (failure != NULL)
        input->damaged_lines++;

    const unsigned long long line_no = input->line_no - 1;
    return check_failure(input, failure, has_data ? text_temp("to line %llu", line_no) : NULL,
                         info);
}

static enum err read_archive(struct log_input *input, struct stream *stream, struct err_info *info);

/* Reads a file, which may be compressed, and ends its input. */
static enum err read_stream(struct log_input *input, struct stream *file, enum place place,
                            struct err_info *info) {
    const char *name = "";
    struct stream *content =
        stream_detect(file, &name) == STREAM_COMPRESSED ? stream_unpack(file) : file;
    const enum stream_format format = stream_detect(content, &name);

    input->is_meant_as_log =
        !input->needs_facts && (place == PLACE_NAMED || is_named_like_log(input->path));

    enum err err;
    if (format == STREAM_PLAIN)
        err = read_text(input, content, info);
    else if (format == STREAM_COMPRESSED)
        err = check_failure(input, &(struct stream_failure){ .kind = STREAM_NESTED }, NULL, info);
    else if (format == STREAM_UNSUPPORTED_ARCHIVE)
        err = reject_unread(
            input, text_temp("is a %s archive: extract it and pass the directory", name), info);
    else if (place == PLACE_DIRECTORY)
        err = reject_unread(input, text_temp("is a %s archive: pass it by its name", name), info);
    else if (place == PLACE_ARCHIVE)
        err = reject_unread(
            input, text_temp("is a %s archive inside another: extract it first", name), info);
    else
        err = read_archive(input, content, info);

    log_input_end(input);
    /* Even an archive of nothing has a header. */
    if (content == file && format == STREAM_PLAIN && input->lines == 0 && !input->is_unread &&
        has_extension(input->path, PACKED_EXTENSIONS))
        log_input_add_unread(input, "is damaged: it is empty", "");
    if (content != file)
        stream_close(content);
    /* A rejected file among others is only skipped. */
    return err == ERR_TRACE && place != PLACE_NAMED ? ERR_NONE : err;
}

static enum err read_descriptor(struct log_reader *self, const char *path, int fd,
                                struct slice head, enum place place, struct err_info *info) {
    struct stat file;
    if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode))
        file = (struct stat){};
    for (size_t i = 0; file.st_ino != 0 && i < self->inputs.count;
         i++) { /* read each file only once */
        const struct log_input *known = self->inputs.data[i];
        if (known->inode == file.st_ino && known->device == file.st_dev)
            return ERR_NONE;
    }

    struct log_input *input = open_input(self, path, file.st_mtime);
    input->device = file.st_dev;
    input->inode = file.st_ino;

    struct stream *stream = stream_open(fd, head);
    const enum err err = read_stream(input, stream, place, info);
    stream_close(stream);
    return err;
}

enum err log_files_read_descriptor(struct log_reader *self, const char *path, int fd,
                                   const char *head, size_t head_bytes, struct err_info *info) {
    return read_descriptor(self, path, fd, (struct slice){ head, head_bytes }, PLACE_NAMED, info);
}

static enum err cannot_open(const char *path, struct err_info *info) {
    if (errno == ENOMEM)
        out_of_memory();
    return err_describe(info, ERR_USAGE, "cannot open %s: %s", text_excerpt(path, 400),
                        strerror(errno));
}

static enum err read_file(struct log_reader *self, const char *path, enum place place,
                          struct err_info *info) {
    const int fd = lines_open_waiting(path);
    if (fd < 0)
        return cannot_open(path, info);
    const enum err err = read_descriptor(self, path, fd, (struct slice){}, place, info);
    (void)close(fd);
    return err;
}

/* ---- archives -------------------------------------------------------------------------------- */

/* Appends a slash and each component of a member's name, except "." and "..".  Returns false if one
 * is hidden, as in a/.git/HEAD. */
static bool append_member_name(struct text *out, const char *name) {
    while (*name != '\0') {
        const size_t length = strcspn(name, "/"), dots = strspn(name, ".");
        if (dots > 0 && dots < length)
            return false;
        if (dots == 0 && length > 0)
            text_appendf(out, "/%.*s", (int)length, name);
        name += length + (name[length] == '/');
    }

    return true;
}

/* Returns the path that names the node of a member: db1/etcd.log for the name "/etcd.log" or
 * "/db1/etcd.log" in db1.tar.gz. */
static const char *extracted_path(const struct log_input *archive, const char *name) {
    const char *slash = strrchr(archive->path, '/'),
               *base = slash != NULL ? slash + 1 : archive->path;
    const char *end = strchr(base, '\0');
    for (const char *dot; (dot = memrchr(base, '.', (size_t)(end - base))) != NULL &&
                          slice_in_list(slice_between(dot + 1, end), PACKED_EXTENSIONS);)
        end = dot;

    const size_t length = (size_t)(end - base);
    if (*name == '/' && strncmp(name + 1, base, length) == 0 && name[1 + length] == '/')
        name += 1 + length;

    struct text path = text_local(MEMBER_PATH_BYTES);
    text_appendf(&path, "%.*s%s", (int)(end - archive->path), archive->path, name);
    return pool_intern(&archive->reader->pool, slice_of(path.data));
}

/* Like read_entry(), for the current member of `members`. */
static enum err read_member(const struct log_input *archive, struct stream *members,
                            const struct archive_member *member, struct err_info *info) {
    struct log_reader *self = archive->reader;
    struct text path = text_local(MEMBER_PATH_BYTES);
    text_appendf(&path, "%s", archive->path);
    const char *name = path.data + path.length;
    if (member->type == MEMBER_DIRECTORY || !append_member_name(&path, member->name))
        return ERR_NONE;

    if (++self->member_count > MEMBERS_MAX)
        return err_describe(
            info, ERR_BUDGET,
            "at %s, the archives exceed %d files: pass only the logs of one cluster",
            text_excerpt(archive->path, 300), MEMBERS_MAX);
    if (has_extension(path.data, OTHER_EXTENSIONS))
        return skip(self, path.data, "is not a log", false);
    if (member->type != MEMBER_FILE)
        return skip(self, path.data,
                    member->type == MEMBER_LINK ? "is a link" : "is not a regular file",
                    is_named_like_log(path.data));
    if (member->is_encrypted)
        return err_describe(info, ERR_TRACE,
                            "%s is encrypted: extract the archive and pass the directory",
                            text_excerpt(path.data, 300));

    struct log_input *input = open_input(self, path.data, member->modified_s);
    input->naming_path = extracted_path(archive, name);
    return read_stream(input, members, PLACE_ARCHIVE, info);
}

/* The order of read_dir(), in which a/z comes before a.log. */
static int by_path(const void *left, const void *right) {
    const unsigned char *a = (const unsigned char *)(*(struct log_input *const *)left)->path,
                        *b = (const unsigned char *)(*(struct log_input *const *)right)->path;
    for (; *a == *b && *a != '\0'; a++)
        b++;
    return compare(*a == '/' ? 1 : *a, *b == '/' ? 1 : *b);
}

/* Adds an input for each member.  `input`, the last one so far, is the archive's own. */
static enum err read_archive(struct log_input *input, struct stream *stream,
                             struct err_info *info) {
    struct log_reader *self = input->reader;
    const size_t first = self->inputs.count;
    struct stream *members = stream_unpack(stream);
    enum err err = ERR_NONE;
    for (struct archive_member member; err == ERR_NONE && stream_next_member(members, &member);)
        err = read_member(input, members, &member, info);

    input->is_unpacked = self->inputs.count > first;
    input->rejection_reason = "is an archive without logs";
    const struct stream_failure *failure = stream_failure(members);
    struct log_input *last = self->inputs.data[self->inputs.count - 1];

    /* The damage may hide further members, so it is reported for the archive instead. */
    if (failure != NULL && last->is_broken) {
        last->is_broken = false;
        while (self->unread.count > 0 &&
               self->unread.data[self->unread.count - 1].path == last->path)
            self->unread.count--;
    }

    const char *name = last->path + strnlen(last->path, strlen(input->path) + 1);
    if (err == ERR_NONE)
        err = check_failure(input, failure,
                            input->is_unpacked ? text_temp("as far as %s", name) : NULL, info);

    stream_close(members);
    qsort(self->inputs.data + first, self->inputs.count - first, sizeof(struct log_input *),
          by_path);
    return err;
}

/* ---- directories ---- */

static int is_visible(const struct dirent *entry) {
    return entry->d_name[0] != '.';
}

static int by_name(const struct dirent **a, const struct dirent **b) {
    return strcmp((*a)->d_name, (*b)->d_name);
}

static enum err read_dir(struct log_reader *self, const char *path, struct err_info *info);

/* Reads one entry of a directory, or skips it if it is not a log.  An entry that cannot be read is
 * an error, because it may be the log of a node. */
static enum err read_entry(struct log_reader *self, const char *path, struct err_info *info) {
    struct stat file;
    if (lstat(path, &file) == 0 && S_ISDIR(file.st_mode))
        return read_dir(self, path, info);
    if (has_extension(path, OTHER_EXTENSIONS))
        return skip(self, path, "is not a log", false);
    if (stat(path, &file) != 0)
        return cannot_open(path, info);
    if (S_ISDIR(file.st_mode))
        return skip(self, path, "is a link to a directory: pass it by its name", true);
    if (!S_ISREG(file.st_mode))
        return skip(self, path, "is not a regular file", is_named_like_log(path));
    return read_file(self, path, PLACE_DIRECTORY, info);
}

/* Reads all logs under a directory recursively, in name order. */
static enum err read_dir(struct log_reader *self, const char *path, struct err_info *info) {
    struct dirent **entries;
    const int count = scandir(path, &entries, is_visible, by_name);
    if (count < 0)
        return cannot_open(path, info);

    const char *slash = path[strlen(path) - 1] == '/' ? "" : "/";
    enum err err = ERR_NONE;
    for (int i = 0; i < count; i++) {
        char *inner;
        if (err == ERR_NONE && asprintf(&inner, "%s%s%s", path, slash, entries[i]->d_name) < 0)
            out_of_memory();
        if (err == ERR_NONE) {
            err = read_entry(self, inner, info);
            free(inner);
        }
        free(entries[i]);
    }

    free(entries);
    return err;
}

enum err log_files_read(struct log_reader *self, const char *path, struct err_info *info) {
    if (text_equal(path, "-"))
        return log_files_read_descriptor(self, "stdin", STDIN_FILENO, NULL, 0, info);

    struct stat file;
    if (stat(path, &file) != 0 || !S_ISDIR(file.st_mode))
        return read_file(self, path, PLACE_NAMED, info);

    const size_t before = self->inputs.count;
    const enum err err = read_dir(self, path, info);
    /* Each file that is read or skipped adds an input.  If none did, record the directory itself.
     */
    if (err == ERR_NONE && self->inputs.count == before)
        return skip(self, path, "is a directory without logs", false);

    return err;
}
