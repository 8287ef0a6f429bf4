/* Reads the metadata of an adapter.  In a script, it shares its form with ordinary comments, so
 * what may be prose gets a warning rather than an error. */
#include "systems/subject/session/adapter_metadata.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/removed_words.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/adapter_reference.h"

enum { KEY_BYTES = 40 };

#define OLD_ADVICE_WORD "remedy"
#define OLD_ADVICE "# " OLD_ADVICE_WORD " "
#define ADVICE_KEY(topic) OLD_ADVICE topic ":", .new_name = "# advice " topic ":"
#define APP_ADVICE_KEYS "use a key `# advice app-...:` (ringleader help adapter)"

/* These are whole keys, and `once` has its values, so that no ordinary comment matches. */
static const struct removed_word removed_keys[] = {
    { "# outside-client:", .new_name = "# external-client:" },
    { "# left-out:", .new_name = "# dropped:" },
    { "# once: before-start", .new_name = "# setup-steps: before-start" },
    { "# once: after-start", .new_name = "# setup-steps: after-start" },
    { ADVICE_KEY("lost-writes") },
    { ADVICE_KEY("lost-on-restart") },
    { ADVICE_KEY("split-brain") },
    { ADVICE_KEY("downtime") },
    { ADVICE_KEY("app-blocked") },
    { ADVICE_KEY("app-old-primary") },
    { ADVICE_KEY("app-silent-node") },
    { ADVICE_KEY("app-one-address") },
    { ADVICE_KEY("proxy-sessions") },
    { OLD_ADVICE "app-waits:", .instead = APP_ADVICE_KEYS },
    { OLD_ADVICE "app-errors:", .instead = APP_ADVICE_KEYS },
    { OLD_ADVICE "no-proxy:", .instead = APP_ADVICE_KEYS },
    {},
};

/* The keys that are only compared with a word.  Those of other keys report their own errors. */
static const struct choice {
    const char *key, *one, *other;
} choices[] = {
    { "check-options", "yes", "no" },   { "durable-terms", "yes", "no" },
    { "fencing", "yes", "no" },         { "preempts", "yes", "no" },
    { "replica", "yes", "no" },         { "replica-status", "yes", "no" },
    { "settings", "yes", "no" },        { "stores-data", "yes", "no" },
    { "timeouts", "default", "short" },
};

struct script {
    const char *path;
    struct text_lines lines;
    bool is_in_header;  /* no line of code has been read */
    size_t list_indent; /* after the `#` of the comment that introduces a list; or SIZE_MAX */
    bool is_utf8;       /* so far */
    struct buffer *metadata;
    struct text *warnings;
};

/* A comment with a colon, in which each run of blanks is one space. */
struct comment {
    char key[KEY_BYTES];
    char *value;
    bool is_metadata; /* by its form; the key may be unknown */
};

void adapter_metadata_of_class(const char *description, struct buffer *out) {
    for (const char *at = description; (at = strstr(at, "\n# ")) != NULL;) {
        at++;
        buffer_add(out, at, strcspn(at, "\r\n"));
        buffer_add(out, "", 1);
    }

    buffer_add(out, "", 1);
}

static void warn(const struct script *self, const char *message) {
    struct text line = text_local(500);
    text_appendf(&line, "%s:%u: %s", text_excerpt(self->path, 200), (unsigned)self->lines.number,
                 message);
    if (self->warnings->length + line.length + 1 < self->warnings->capacity) {
        text_append(self->warnings, line.data);
        text_append_char(self->warnings, '\n');
    }
}

/* Returns the rest of the first of the lines so far that has this beginning, or NULL. */
static const char *find_line(const struct buffer *metadata, const char *beginning) {
    for (size_t at = 0; at < metadata->end; at += strlen(metadata->data + at) + 1) {
        if (text_starts_with(metadata->data + at, beginning))
            return metadata->data + at + strlen(beginning);
    }

    return NULL;
}

static void append_single_spaced(const char *at, const char *end, struct text *out) {
    for (at += text_blanks_length(at, end); at < end;) {
        const size_t blanks = text_blanks_length(at, end);
        at += blanks;
        if (at < end && blanks > 0)
            text_append_char(out, ' ');
        if (at < end)
            text_append_char(out, *at++);
    }
}

/* Returns true if the current line is indented below a comment that ends with a colon, such as
 * "# Verbs:".  Must be called for each line. */
static bool is_list_item(struct script *self, const struct text *line) {
    const char *end = self->lines.line + self->lines.length;
    const char *mark =
        line->data[0] == '#' ? memchr(self->lines.line, '#', self->lines.length) : NULL;
    const size_t indent = mark != NULL ? text_blanks_length(mark + 1, end) : 0;
    if (indent > 1 && indent > self->list_indent)
        return true;

    if (!text_equal(line->data, "#"))
        self->list_indent = mark != NULL && end[-1] == ':' ? indent : SIZE_MAX;
    return false;
}

/* Parses the current line, if it is "# KEY: VALUE" or resembles that.  The value is in `line`. */
static bool parse_comment(struct script *self, struct text *line, struct comment *out) {
    append_single_spaced(self->lines.line, self->lines.line + self->lines.length, line);
    self->is_in_header &= line->length == 0 || line->data[0] == '#';
    const bool is_prose = is_list_item(self, line);

    char *key = line->data + strspn(line->data, "# "), *end = key + strcspn(key, ":=");
    if (line->data[0] != '#' || *end == '\0')
        return false;

    /* Indented comments below the header explain the code, and `##` disables a line. */
    out->is_metadata = !is_prose && (self->is_in_header || self->lines.line[0] == '#') &&
                       *end == ':' && strspn(line->data + 1, " ") == (size_t)(key - line->data - 1);
    out->value = end + 1 + (end[1] == ' ');
    const int length = (int)(end - key) - (end > key && end[-1] == ' ');
    if (!text_format_exact(out->key, sizeof out->key, "%.*s", length, key))
        return false;

    /* The values of these keys are secrets, or have fields with tabs between them. */
    const char *exact = text_lines_comment_value(&self->lines, out->key);
    if (exact != NULL && adapter_is_class_key(out->key)) {
        *line = text_init(line->data, line->capacity);
        text_append_n(line, exact, (size_t)(self->lines.line + self->lines.length - exact));
        out->value = line->data;
    }

    return true;
}

/* Shortens the value to its first word if that is one of the choices, and otherwise returns them.
 */
static const struct choice *check_choice(const struct comment *comment) {
    for (const struct choice *choice = choices; choice < choices + COUNT_OF(choices); choice++) {
        if (!text_equal(comment->key, choice->key))
            continue;

        const size_t length = strcspn(comment->value, " ,;#");
        const char *word = text_temp("%.*s", (int)length, comment->value);
        if (!text_equal(word, choice->one) && !text_equal(word, choice->other))
            return choice;
        comment->value[length] = '\0';
    }

    return NULL;
}

static void add_line(struct buffer *metadata, const struct comment *comment) {
    const char *const parts[] = { "# ", comment->key, ": ", comment->value };
    for (size_t i = 0; i < COUNT_OF(parts); i++)
        buffer_add(metadata, parts[i], strlen(parts[i]));
    buffer_add(metadata, "", 1);
}

/* Adds the line of a known key to the metadata, or says why not. */
static enum err add_comment(struct script *self, const struct comment *comment,
                            struct err_info *info) {
    const char *key = comment->key, *value = comment->value;
    const struct choice *expected = value[0] != '\0' ? check_choice(comment) : NULL;
    const char *quote = text_temp("`# %s: %s`", key, text_excerpt(value, 60));
    const bool may_repeat = adapter_is_class_key(key) || text_equal(key, "variables") ||
                            text_equal(key, "cluster-variables");
    const char *earlier = may_repeat ? NULL : find_line(self->metadata, text_temp("# %s: ", key));

    if (expected != NULL && strchr(value, ' ') == NULL)
        return err_describe(info, ERR_USAGE, "%s:%u: %s: expected `%s` or `%s`",
                            text_excerpt(self->path, 200), (unsigned)self->lines.number, quote,
                            expected->one, expected->other);

    if (value[0] == '\0')
        warn(self, text_temp("`# %s:` is only a comment, since it has no value", key));
    else if (expected != NULL)
        warn(self, text_temp("%s is only a comment; the valid values are `%s` and `%s`", quote,
                             expected->one, expected->other));
    else if (text_equal(key, "user") && !text_starts_with(value, "root"))
        warn(self, text_temp("%s is only a comment; the only valid value is `root`", quote));
    else if (earlier == NULL)
        add_line(self->metadata, comment);
    else if (!text_equal(earlier, value))
        warn(self, text_temp("%s is ignored, because an earlier line has `%s`", quote,
                             text_excerpt(earlier, 60)));

    return ERR_NONE;
}

/* The first pass adds the metadata. */
static enum err read_comment(struct script *self, const struct comment *comment,
                             struct err_info *info) {
    return comment->is_metadata && adapter_is_key(comment->key) ? add_comment(self, comment, info)
                                                                : ERR_NONE;
}

/* The second pass finds what was meant as metadata.  That is harmless beside the proper line. */
static enum err check_comment(struct script *self, const struct comment *comment,
                              struct err_info *info) {
    const char *line = text_temp("# %s: %s", comment->key, comment->value);
    const struct removed_word *removed =
        comment->is_metadata ? removed_word_find(removed_keys, line, strlen(line)) : NULL;
    if (removed != NULL &&
        (removed->new_name == NULL || find_line(self->metadata, removed->new_name) == NULL)) {
        struct text message = err_info_begin(info);
        text_appendf(&message, "%s: ", text_excerpt(self->path, 200));
        removed_word_describe(removed, &message);
        return ERR_USAGE;
    }

    const bool is_key = adapter_is_key(comment->key);
    if (is_key == comment->is_metadata)
        return ERR_NONE;

    const char *key = is_key ? comment->key : adapter_closest_key(comment->key);
    if (key == NULL || find_line(self->metadata, text_temp("# %s: ", key)) != NULL)
        return ERR_NONE;

    warn(self,
         is_key ? text_temp("this is only a comment; for metadata, begin the line with "
                            "`# %s:`",
                            key)
                : text_temp("`# %s:` is only a comment; did you mean `# %s:`?", comment->key, key));
    return ERR_NONE;
}

static enum err for_each_comment(struct script *self, const char *text, size_t length,
                                 typeof(read_comment) *handle, struct err_info *info) {
    char *bytes = xmalloc(length + 1);
    enum err err = ERR_NONE;
    self->is_in_header = true;
    self->list_indent = SIZE_MAX;

    for (self->lines = text_lines_of(text, length);
         err == ERR_NONE && text_lines_next(&self->lines);) {
        struct text line = text_init(bytes, length + 1);
        struct comment comment;
        const size_t valid = text_utf8_length(self->lines.line, self->lines.length);
        /* The script's interpreter may accept it. */
        if (self->is_utf8 && valid < self->lines.length)
            warn(self, text_temp(NOT_UTF8, (unsigned char)self->lines.line[valid]));
        self->is_utf8 &= valid == self->lines.length;

        if (parse_comment(self, &line, &comment))
            err = handle(self, &comment, info);
    }

    free(bytes);
    return err;
}

enum err adapter_metadata_of_script(const char *path, const char *text, size_t length,
                                    struct buffer *out, struct text *warnings,
                                    struct err_info *info) {
    struct script script = { path, .is_utf8 = true, .metadata = out, .warnings = warnings };
    enum err err = for_each_comment(&script, text, length, read_comment, info);
    if (err == ERR_NONE)
        err = for_each_comment(&script, text, length, check_comment, info);

    buffer_add(out, "", 1);
    return err;
}
