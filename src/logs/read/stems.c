/* Derives node names and rotation order from log paths. */
#include "logs/read/stems.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

/* ---- the parts of a path --------------------------------------------------------------------- */

static const char *base_of(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL && slash[1] != '\0' ? slash + 1 : path;
}

/* The directories of a path, with the final slash and without a leading "./". */
static struct slice dir_of(const char *path) {
    const char *base = base_of(path);
    while (text_starts_with(path, "./") && path < base)
        path += 2;
    return slice_between(path, base);
}

/* The text before the first separator, or all of it.  A separator at the very start, as in
 * ".hidden", does not count. */
static struct slice first_of(struct slice text, char separator) {
    const char *end = text.length > 1 ? memchr(text.data + 1, separator, text.length - 1) : NULL;
    return end != NULL ? slice_between(text.data, end) : text;
}

/* The last component, ignoring a trailing separator. */
static struct slice last_of(struct slice text, char separator) {
    if (text.length > 0 && text.data[text.length - 1] == separator)
        text.length--;
    const char *before = memrchr(text.data, separator, text.length);
    return before != NULL ? slice_between(before + 1, text.data + text.length) : text;
}

/* Returns true if a date such as 20240305 or 2024-03 starts at `at`. */
static bool is_date(const char *at) {
    return at[0] == '2' && at[1] == '0' &&
           (skip_digits(at) - at >= 8 ||
            (skip_digits(at) == at + 4 && at[4] == '-' && skip_digits(at + 5) == at + 7));
}

/* The IPv4 address that the name starts with, if any. */
static struct slice address_in(const char *name) {
    const char *at = name;
    for (int i = 0; i < 4; i++) {
        if ((i > 0 && *at++ != '.') || !is_digit(*at))
            return (struct slice){};
        at = skip_digits(at);
    }

    return slice_between(name, at);
}

/* The file name without `.log` and the suffixes of rotation and compression. */
static struct slice name_of(const char *path) {
    /* The dots of an address at the start do not begin suffixes. */
    const char *base = base_of(path), *at = base + address_in(base).length;
    for (; *at != '\0'; at++) {
        if (at == base || (*at != '.' && *at != '-' && *at != '_'))
            continue;

        /* The name ends before a date or a known extension. */
        const struct slice word = { at + 1, strcspn(at + 1, ".-_") };
        if (is_date(word.data) ||
            (*at == '.' && slice_in_list(word, "log txt json jsonl out err gz zst xz bz2 ")))
            break;

        /* It also ends before a final number of rotation, as in a.1 or a.1.gz. */
        const char *end = skip_digits(word.data);
        if (*at == '.' && end > word.data &&
            (*end == '\0' || slice_in_list(slice_of(end), ".gz .zst .xz .bz2 ")))
            break;
    }

    return slice_between(base, at);
}

/* The stem of a path on its own: the address or the first word of its file name. */
static struct slice plain_stem(const char *path) {
    const struct slice address = address_in(base_of(path));
    return address.length > 0 ? address : first_of(name_of(path), '.');
}

/* The pod in the kubelet's NAMESPACE_POD_UID/CONTAINER/0.log, if the path has that form. */
static struct slice pod_of(const char *path) {
    const struct slice name = name_of(path), dir = dir_of(path);
    /* The second-to-last directory. */
    const struct slice pod = last_of(slice_between(dir.data, last_of(dir, '/').data), '/');
    const char *first = memchr(pod.data, '_', pod.length),
               *last = memrchr(pod.data, '_', pod.length);
    /* The file's name must be a number, and the pod lies between two underscores. */
    if (skip_digits(name.data) != name.data + name.length || first == NULL || last - first < 2)
        return (struct slice){};

    return slice_between(first + 1, last);
}

/* ---- stems ---- */

/* Returns true if `a` and `b` differ only in a final letter or number, like A and B or db1 and
 * db2. */
static bool are_in_series(struct slice a, struct slice b) {
    if (slice_equal(a, b) || a.length == 0 || b.length == 0)
        return false;

    /* Drop the last character of each, or the whole number if it ends in one. */
    do
        a.length--;
    while (a.length > 0 && is_digit(a.data[a.length]) && is_digit(a.data[a.length - 1]));
    do
        b.length--;
    while (b.length > 0 && is_digit(b.data[b.length]) && is_digit(b.data[b.length - 1]));

    return slice_equal(a, b);
}

/* Returns true if the directories name the nodes, as in a/etcd.log b/etcd.log or a/0.log b/1.log,
 * but not in redis/A.log sentinel/A.log redis/B.log.  `stems` holds the plain_stem() of each
 * path. */
static bool are_named_by_dir(const char *const *paths, size_t count, const struct slice *stems) {
    /* Limits the comparisons per path, to avoid quadratic time. */
    enum { COMPARED_MAX = 64 };
    bool name_twice = false, all_numbers = true, several_dirs = false, names_in_series = false,
         dirs_in_series = false;

    for (size_t i = 0; i < count; i++) {
        all_numbers &= skip_digits(stems[i].data) == stems[i].data + stems[i].length;
        for (size_t j = 0; j < i && j < COMPARED_MAX; j++) {
            const struct slice a = dir_of(paths[i]), b = dir_of(paths[j]);
            names_in_series |= are_in_series(stems[i], stems[j]);
            if (slice_equal(a, b))
                continue;

            several_dirs = true;
            name_twice |= text_equal(base_of(paths[i]), base_of(paths[j]));
            dirs_in_series |= are_in_series(last_of(a, '/'), last_of(b, '/'));
        }
    }

    bool one_name = true;
    for (size_t i = 1; i < count; i++)
        one_name &= slice_equal(name_of(paths[i]), name_of(paths[0]));
    /* File names are useless if they are only numbers or all the same. */
    if (several_dirs && (all_numbers || (one_name && dirs_in_series)))
        return true;

    /* One name in two directories means two nodes, unless only the names look like a series. */
    return name_twice && (dirs_in_series || !names_in_series);
}

/* Removes the leading components that all texts share.  There must be at least one text. */
static void strip_common_start(struct slice *texts, size_t count, char separator) {
    size_t length = texts[0].length;
    for (size_t i = 1; i < count; i++) {
        size_t same = 0;
        while (same < length && same < texts[i].length &&
               texts[i].data[same] == texts[0].data[same])
            same++;
        length = same;
    }

    while (length > 0 && texts[0].data[length - 1] != separator)
        length--;
    for (size_t i = 0; i < count; i++)
        texts[i] = (struct slice){ texts[i].data + length, texts[i].length - length };
}

void stems_find(const char *const *paths, size_t count, struct slice *out) {
    bool all_equal = true;
    for (size_t i = 0; i < count; i++) {
        out[i] = plain_stem(paths[i]);
        all_equal &= slice_equal(out[i], out[0]);
    }

    if (are_named_by_dir(paths, count, out)) {
        /* Use the directories, without the components that all start or end with. */
        for (size_t i = 0; i < count; i++)
            out[i] = dir_of(paths[i]);
        strip_common_start(out, count, '/');

        /* Each directory ends in a slash, which is the + 1.  At least one component is kept. */
        for (bool same = true; same;) {
            const struct slice last = last_of(out[0], '/');
            for (size_t i = 0; i < count; i++)
                same &= out[i].length > last.length + 1 && slice_equal(last_of(out[i], '/'), last);
            for (size_t i = 0; same && i < count; i++)
                out[i].length -= last.length + 1;
        }

        /* Drop the final slash.  A path with no directory left is named after its file. */
        for (size_t i = 0; i < count; i++) {
            if (out[i].length > 1)
                out[i].length--;
            else
                out[i] = plain_stem(paths[i]);
        }
    } else if (all_equal && count > 1) {
        /* etcd.a.log and etcd.b.log are a and b, but etcd.log and etcd.a.log belong together. */
        for (size_t i = 0; i < count; i++)
            out[i] = name_of(paths[i]);

        strip_common_start(out, count, '.');
        for (size_t i = 0; i < count; i++) {
            out[i] = first_of(out[i], '.');
            all_equal &= slice_equal(out[i], out[0]);
        }

        for (size_t i = 0; i < count; i++) {
            if (all_equal || out[i].length == 0)
                out[i] = plain_stem(paths[i]);
        }
    }

    for (size_t i = 0; i < count; i++) {
        if (pod_of(paths[i]).length > 0)
            out[i] = pod_of(paths[i]);
    }
}

bool stems_are_same_rotated_log(const char *a, const char *b) {
    return !text_equal(a, b) && slice_equal(dir_of(a), dir_of(b)) &&
           slice_equal(name_of(a), name_of(b));
}

/* The number or date that rotation has added, or "". */
static const char *rotation_of(const char *path) {
    const struct slice name = name_of(path);
    const char *at = name.data + name.length;
    /* A digit after a letter, as in ".bz2", belongs to an extension. */
    while (*at != '\0' && !(is_digit(*at) && !is_letter(at[-1])))
        at++;
    return at;
}

bool stems_has_rotation_gap(const char *older, const char *newer) {
    enum { PARTS_MAX = 100 }; /* a larger number is a date or an id */
    const char *older_number = rotation_of(older), *newer_number = rotation_of(newer);
    const unsigned long long number = strtoull(older_number, NULL, 10);
    return stems_are_same_rotated_log(older, newer) && number < PARTS_MAX &&
           number > strtoull(newer_number, NULL, 10) + 1;
}

bool stems_is_older_by_name(const char *a, const char *b) {
    a = rotation_of(a);
    b = rotation_of(b);
    if (*a == '\0' || *b == '\0')
        return *a != '\0';
    if (is_date(a) && is_date(b))
        return strcmp(a, b) < 0;

    return strtoull(a, NULL, 10) > strtoull(b, NULL, 10);
}
