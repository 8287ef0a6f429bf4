/* Files, folders and standard input, and which of them are no logs. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "logs/input.h"
#include "logs/unpack.h"

enum { LOOKED_AT_BYTES = 2048, FOLDERS_DEEP_MAX = 16 };

/* ---- one file ------------------------------------------------------------------------------- */

/* Text has hardly any control characters, and NULs only where a block was lost. */
static bool is_text(struct piece bytes) {
    const size_t length = bytes.length < LOOKED_AT_BYTES ? bytes.length : LOOKED_AT_BYTES;
    size_t odd = 0;
    for (size_t i = 0; i < length; i++) {
        const unsigned char c = (unsigned char)bytes.at[i];
        if (c >= ' ') continue;
        odd += c == '\0' ? i > 0 && bytes.at[i - 1] != '\0' : c != '\x1b' && (c < '\a' || c > '\r');
    }
    return odd <= 2 + length / 128;
}

/* By its first bytes: why it is no log; NULL. */
static const char *refusal_of(struct piece bytes) {
    enum { TAR_MAGIC_AT = 257 };
    if (bytes.length > TAR_MAGIC_AT + 5 && memcmp(bytes.at + TAR_MAGIC_AT - 1, "\0ustar", 6) == 0)
        return "is a tar archive: unpack it, and name its folder";
    return is_text(bytes) ? NULL : "is no log: it is not text";
}

struct taking {
    struct log_input *input;
    bool begun;
};

static enum err take(void *context, struct piece bytes, struct err_info *info) {
    struct taking *self = context;
    struct log_input *input = self->input;
    if (!self->begun) input->refusal = refusal_of(bytes);
    if (input->refusal != NULL)
        return err_say(info, ERR_TRACE, "%s %s", input->path, input->refusal);
    self->begun = true;
    return log_input_feed(input, bytes.at, bytes.length, info);
}

/* Is it by its name something else that lies beside logs? */
static bool is_named_otherwise(const char *path) {
    const char *dot = strrchr(path, '.');
    return dot != NULL &&
           piece_among(piece_of(dot + 1), "md csv tsv html yml yaml toml ini conf cfg "
                                          "py sh ring logs ");
}

static bool was_read(const struct log_reader *self, const struct stat *file) {
    for (size_t i = 0; i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (input->inode == file->st_ino && input->device == file->st_dev) return true;
    }
    return false;
}

enum err log_reader_descriptor(struct log_reader *self, const char *path, int fd, const char *head,
                               size_t head_bytes, struct err_info *info) {
    struct stat file;
    const bool is_file = fstat(fd, &file) == 0 && S_ISREG(file.st_mode);
    if (is_file && was_read(self, &file)) return ERR_NONE;
    struct taking taking = { log_reader_input(self, path, NULL), false };
    struct log_input *input = taking.input;
    if (input == NULL) return logs_no_memory(info);
    if (is_file) {
        /* Some archives give their files the first days of 1970. */
        const bool is_believable =
            file.st_mtime > 1000000000 && file.st_mtime < INT64_C(7000000000);
        input->written_us = is_believable ? file.st_mtime * US_PER_S : 0;
        input->device = file.st_dev;
        input->inode = file.st_ino;
    }
    input->needs_facts = is_named_otherwise(path);
    struct unpacking job = { path, fd, { head, head_bytes }, take, &taking, false };
    const enum err err = unpack(&job, info);
    if (err != ERR_NONE) {
        input->ended = true;
        return err;
    }
    if (job.broken && !taking.begun) input->refusal = "is a damaged archive";
    if (job.broken && input->partial.count > 0) input->overlong = true;
    else if (job.broken) input->damaged++;
    return log_input_end(input, info);
}

static enum err cannot_open(const char *path, struct err_info *info) {
    if (errno == ENOMEM) return logs_no_memory(info);
    return err_say(info, ERR_USAGE, "cannot open %s: %s", path, strerror(errno));
}

static enum err read_file(struct log_reader *self, const char *path, struct err_info *info) {
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return cannot_open(path, info);
    const enum err err = log_reader_descriptor(self, path, fd, NULL, 0, info);
    (void)close(fd);
    return err;
}

/* ---- folders -------------------------------------------------------------------------------- */

static enum err skip(struct log_reader *self, const char *path, struct err_info *info) {
    struct log_input *input = log_reader_input(self, path, NULL);
    if (input == NULL) return logs_no_memory(info);
    input->refusal = "is no log";
    input->ended = true;
    return ERR_NONE;
}

static enum err read_folder(struct log_reader *self, const char *path, int depth,
                            struct err_info *info);

/* Links to files are followed, links to folders are not. */
static enum err read_entry(struct log_reader *self, const char *path, int depth,
                           struct err_info *info) {
    struct stat file;
    enum err err = ERR_USAGE;
    if (lstat(path, &file) == 0 && S_ISDIR(file.st_mode) && depth < FOLDERS_DEEP_MAX)
        err = read_folder(self, path, depth + 1, info);
    else if (stat(path, &file) == 0 && S_ISREG(file.st_mode) && !is_named_otherwise(path))
        err = read_file(self, path, info);
    if (err == ERR_USAGE) return skip(self, path, info);
    return err == ERR_TRACE ? ERR_NONE : err;
}

static int is_shown(const struct dirent *entry) {
    return entry->d_name[0] != '.';
}

static int by_name(const struct dirent **a, const struct dirent **b) {
    return strcmp((*a)->d_name, (*b)->d_name);
}

static enum err read_folder(struct log_reader *self, const char *path, int depth,
                            struct err_info *info) {
    struct dirent **entries;
    const int count = scandir(path, &entries, is_shown, by_name);
    if (count < 0) return cannot_open(path, info);
    enum err err = ERR_NONE;
    for (int i = 0; i < count; i++) {
        struct text inner = text_local(PATH_MAX);
        text_add(&inner, path);
        if (path[strlen(path) - 1] != '/') text_add_char(&inner, '/');
        text_add(&inner, entries[i]->d_name);
        if (err == ERR_NONE)
            err = inner.cut ? skip(self, inner.at, info) : read_entry(self, inner.at, depth, info);
        free(entries[i]);
    }
    free(entries);
    return err;
}

enum err log_reader_path(struct log_reader *self, const char *path, struct err_info *info) {
    if (text_equal(path, "-"))
        return log_reader_descriptor(self, "stdin", STDIN_FILENO, NULL, 0, info);
    struct stat file;
    if (stat(path, &file) != 0 || !S_ISDIR(file.st_mode)) return read_file(self, path, info);
    const size_t before = self->inputs.count;
    const enum err err = read_folder(self, path, 0, info);
    if (err != ERR_NONE || self->inputs.count > before) return err;
    if (skip(self, path, info) != ERR_NONE) return ERR_NO_MEMORY;
    self->inputs.at[before]->refusal = "is a folder without logs";
    return ERR_NONE;
}
