/* What the path of a log tells: whose log it is, and which part of a rotated log. */
#include "logs/read/stems.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "logs/read/piece.h"

/* ---- the parts of a path --------------------------------------------------------------------- */

static const char *base_of(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL && slash[1] != '\0' ? slash + 1 : path;
}

/* Includes the final slash. */
static struct piece folder_of(const char *path) {
    const char *base = base_of(path);
    while (text_starts(path, "./") && path < base) path += 2;
    return piece_between(path, base);
}

/* The text before the first separator, or all of it. */
static struct piece first_of(struct piece text, char separator) {
    const char *end = text.length > 1 ? memchr(text.at + 1, separator, text.length - 1) : NULL;
    return end != NULL ? piece_between(text.at, end) : text;
}

/* The last component, ignoring a trailing separator. */
static struct piece last_of(struct piece text, char separator) {
    if (text.length > 0 && text.at[text.length - 1] == separator) text.length--;
    const char *before = memrchr(text.at, separator, text.length);
    return before != NULL ? piece_between(before + 1, text.at + text.length) : text;
}

static bool is_date(const char *at) {
    return at[0] == '2' && at[1] == '0' &&
           (skip_digits(at) - at >= 8 ||
            (skip_digits(at) == at + 4 && at[4] == '-' && skip_digits(at + 5) == at + 7));
}

/* The IPv4 address that the name starts with, if any. */
static struct piece address_in(const char *name) {
    const char *at = name;
    for (int i = 0; i < 4; i++) {
        if ((i > 0 && *at++ != '.') || !is_digit(*at)) return (struct piece){ 0 };
        at = skip_digits(at);
    }
    return piece_between(name, at);
}

/* The file name without `.log` and the suffixes of rotation and compression. */
static struct piece name_of(const char *path) {
    const char *base = base_of(path), *at = base + address_in(base).length;
    for (; *at != '\0'; at++) {
        if (at == base || (*at != '.' && *at != '-' && *at != '_')) continue;
        const struct piece word = { at + 1, strcspn(at + 1, ".-_") };
        if (is_date(word.at) ||
            (*at == '.' && piece_among(word, "log txt json jsonl out err gz zst xz bz2 ")))
            break;
        const char *end = skip_digits(word.at);
        if (*at == '.' && end > word.at &&
            (*end == '\0' || piece_among(piece_of(end), ".gz .zst .xz .bz2 ")))
            break;
    }
    return piece_between(base, at);
}

static struct piece plain_stem(const char *path) {
    const struct piece address = address_in(base_of(path));
    return address.length > 0 ? address : first_of(name_of(path), '.');
}

/* The pod in the kubelet's NAMESPACE_POD_UID/CONTAINER/0.log, if the path has that form. */
static struct piece pod_of(const char *path) {
    const struct piece name = name_of(path), folder = folder_of(path);
    const struct piece pod = last_of(piece_between(folder.at, last_of(folder, '/').at), '/');
    const char *first = memchr(pod.at, '_', pod.length), *last = memrchr(pod.at, '_', pod.length);
    if (skip_digits(name.at) != name.at + name.length || first == NULL || last - first < 2)
        return (struct piece){ 0 };
    return piece_between(first + 1, last);
}

/* ---- stems: the part of a path that names the member ----------------------------------------- */

/* Do they differ only in a final letter or number, like A and B or db1 and db2? */
static bool of_a_series(struct piece a, struct piece b) {
    if (piece_equal(a, b) || a.length == 0 || b.length == 0) return false;
    do a.length--;
    while (a.length > 0 && is_digit(a.at[a.length]) && is_digit(a.at[a.length - 1]));
    do b.length--;
    while (b.length > 0 && is_digit(b.at[b.length]) && is_digit(b.at[b.length - 1]));
    return piece_equal(a, b);
}

/* Do the folders name the members?  Yes for a/etcd.log b/etcd.log and a/0.log b/1.log; no for
 * redis/A.log sentinel/A.log redis/B.log. */
static bool named_by_folder(const char *const *paths, size_t count, const struct piece *stems) {
    enum { COMPARED_MAX = 64 };
    bool twice = false, numbers = true, folders = false, names_count = false, folders_count = false;
    for (size_t i = 0; i < count; i++) {
        numbers &= skip_digits(stems[i].at) == stems[i].at + stems[i].length;
        for (size_t j = 0; j < i && j < COMPARED_MAX; j++) {
            const struct piece a = folder_of(paths[i]), b = folder_of(paths[j]);
            names_count |= of_a_series(stems[i], stems[j]);
            if (piece_equal(a, b)) continue;
            folders = true;
            twice |= text_equal(base_of(paths[i]), base_of(paths[j]));
            folders_count |= of_a_series(last_of(a, '/'), last_of(b, '/'));
        }
    }
    bool one_name = true;
    for (size_t i = 1; i < count; i++)
        one_name &= piece_equal(name_of(paths[i]), name_of(paths[0]));
    if (folders && (numbers || (one_name && folders_count))) return true;
    return twice && (folders_count || !names_count);
}

/* Removes the leading components that all texts share. */
static void strip_common_start(struct piece *texts, size_t count, char separator) {
    size_t length = texts[0].length;
    for (size_t i = 1; i < count; i++) {
        size_t same = 0;
        while (same < length && same < texts[i].length && texts[i].at[same] == texts[0].at[same])
            same++;
        length = same;
    }
    while (length > 0 && texts[0].at[length - 1] != separator) length--;
    for (size_t i = 0; i < count; i++)
        texts[i] = (struct piece){ texts[i].at + length, texts[i].length - length };
}

void stems_find(const char *const *paths, size_t count, struct piece *out) {
    bool one = true;
    for (size_t i = 0; i < count; i++) {
        out[i] = plain_stem(paths[i]);
        one &= piece_equal(out[i], out[0]);
    }
    if (named_by_folder(paths, count, out)) {
        /* Use the folders, without the components that all start or end with. */
        for (size_t i = 0; i < count; i++) out[i] = folder_of(paths[i]);
        strip_common_start(out, count, '/');
        for (bool same = true; same;) {
            const struct piece last = last_of(out[0], '/');
            for (size_t i = 0; i < count; i++)
                same &= out[i].length > last.length + 1 && piece_equal(last_of(out[i], '/'), last);
            for (size_t i = 0; same && i < count; i++) out[i].length -= last.length + 1;
        }
        for (size_t i = 0; i < count; i++) {
            if (out[i].length > 1) out[i].length--;
            else out[i] = plain_stem(paths[i]);
        }
    } else if (one && count > 1) {
        /* etcd.a.log and etcd.b.log are a and b, but etcd.log and etcd.a.log belong together. */
        for (size_t i = 0; i < count; i++) out[i] = name_of(paths[i]);
        strip_common_start(out, count, '.');
        for (size_t i = 0; i < count; i++) {
            out[i] = first_of(out[i], '.');
            one &= piece_equal(out[i], out[0]);
        }
        for (size_t i = 0; i < count; i++) {
            if (one || out[i].length == 0) out[i] = plain_stem(paths[i]);
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (pod_of(paths[i]).length > 0) out[i] = pod_of(paths[i]);
    }
}

/* Do the names belong to parts of one rotated log? */
bool stems_same_rotation(const char *a, const char *b) {
    return !text_equal(a, b) && piece_equal(folder_of(a), folder_of(b)) &&
           piece_equal(name_of(a), name_of(b));
}

/* The number or date that rotation has added, or "". */
static const char *rotation_of(const char *path) {
    const struct piece name = name_of(path);
    const char *at = name.at + name.length;
    while (*at != '\0' && !(is_digit(*at) && !is_letter(at[-1]))) at++;
    return at;
}

/* By name: `.3` is older than `.2`, which is older than no suffix.  Dates sort as usual. */
bool stems_older_by_name(const char *a, const char *b) {
    a = rotation_of(a);
    b = rotation_of(b);
    if (*a == '\0' || *b == '\0') return *a != '\0';
    if (is_date(a) && is_date(b)) return strcmp(a, b) < 0;
    return strtoull(a, NULL, 10) > strtoull(b, NULL, 10);
}
