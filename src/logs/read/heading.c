/* Finds the name of a member in the line that a person has put before an excerpt of its log. */
#include "logs/read/heading.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/slice.h"
#include "logs/read/words.h"

#define ROLES "master slave primary secondary replica standby backup leader follower "

/* ---- a command ------------------------------------------------------------------------------- */

/* Consumes the next word of a command. */
static struct slice next_argument(const char **at) {
    const char *from = skip_blanks(*at);
    *at = from + strcspn(from, " \t");
    return slice_between(from, *at);
}

/* The first operand of a command, without its folders. */
static struct slice first_operand(const char *at) {
    for (struct slice word; (word = next_argument(&at)).length > 0;) {
        if (slice_among(word, "-n -c -l -i --namespace --container --tail --since --context "))
            (void)next_argument(&at);
        if (*word.data == '-')
            continue;

        const char *slash = memrchr(word.data, '/', word.length);
        return slash != NULL ? slice_between(slash + 1, at) : word;
    }

    return (struct slice){ 0 };
}

/* The pod, container, host or file whose log a command prints; else the host in its prompt. */
static struct slice name_in_command(struct slice line, const char *programs) {
    const char *at = line.data;
    bool has_tool = false;
    for (struct slice word; (word = next_argument(&at)).length > 0;) {
        has_tool |= slice_among(word, "kubectl k oc docker docker-compose podman ");
        const bool prints_file = slice_among(word, "cat tail less ");
        if (!prints_file && !slice_is(word, "ssh") && !(has_tool && slice_is(word, "logs")))
            continue;

        const struct slice operand = first_operand(at);
        if (word_is_name(operand) &&
            (prints_file ? word_is_numbered(operand) : !word_is_generic(operand, programs)))
            return operand;
    }

    const char *user_end = line.data + strcspn(line.data, "@ ");
    if (*user_end != '@' || (strstr(user_end, "$ ") == NULL && strstr(user_end, "# ") == NULL))
        return (struct slice){ 0 };

    struct slice rest = slice_of(user_end);
    return word_next(&rest);
}

/* Has the line one of the small words of a sentence, with blanks around it? */
static bool has_prose(struct slice line) {
    const char *at = line.data;
    for (struct slice word; (word = next_argument(&at)).length > 0;) {
        if (word_is_prose(word))
            return true;
    }

    return false;
}

bool heading_is_command(struct slice line, const char *programs) {
    return name_in_command(line, programs).length > 0 && !has_prose(line);
}

/* ---- what follows a heading ------------------------------------------------------------------ */

bool heading_is_output(struct slice line) {
    /* Vault, Consul and Nomad begin with the arrow, and etcd with "[WARNING]". */
    return text_starts(line.data, "==> ") || (*line.data == '[' && word_is_level(word_next(&line)));
}

bool heading_introduces(struct slice line) {
    if (is_blank(*line.data) || heading_is_output(line))
        return false;
    return text_starts(line.data, "$ ") || (line.data[line.length - 1] == ':' && has_prose(line));
}

/* ---- a caption ------------------------------------------------------------------------------- */

/* The names in a caption. */
struct caption {
    struct slice name; /* "db2", "node 2" */
    struct slice role; /* "master", "old leader" */
    int words, names, roles;
};

static struct caption read_caption(struct slice line, const char *programs) {
    struct caption caption = { 0 };
    struct slice before = { 0 };

    for (struct slice word; (word = word_next(&line)).length > 0; before = word, caption.words++) {
        const struct slice both = before.length > 0 ? slice_between(before.data, line.data) : word;
        const bool is_number = word.length == 1 || (word.length == 2 && is_digit(*word.data));
        const bool is_counted =
            is_number && (word_among(before, MACHINES ROLES) || word_has_program(before, programs));
        const bool is_version = *word.data == 'v' && is_digit(word.data[1]);
        const bool is_name = word_is_name(word) && word_is_numbered(word) && !is_version &&
                             (word.length > 1 || (is_upper(*word.data) && line.length <= 1));
        /* An address after a name is the same member's. */
        if (word_is_address(word) && caption.names > 0)
            continue;

        if (is_counted || is_name) {
            caption.name = is_counted ? both : word;
            caption.names++;
        } else if (word_among(word, ROLES)) {
            caption.role = word_among(before, "old new other first second ") ? both : word;
            caption.roles++;
        }
    }

    return caption;
}

/* The one member whose log a caption announces.  A sentence about a member, such as "then I stopped
 * db2:", does not say that the next lines are that member's. */
static struct slice name_in_caption(struct slice line, const char *programs) {
    enum { SHORT_WORDS_MAX = 4, WORDS_MAX = 10 };
    const struct caption caption = read_caption(line, programs);
    const struct slice name = caption.names > 0 ? caption.name : caption.role;
    if (caption.names > 1 || (caption.names == 0 && caption.roles != 1) ||
        caption.words > WORDS_MAX)
        return (struct slice){ 0 };

    for (struct slice rest = slice_between(line.data, name.data), word;
         (word = word_next(&rest)).length > 0;) {
        if (!word_is_generic(word, programs) &&
            !word_among(word, MACHINES ROLES "on of from for in the and here is are this old new "))
            return (struct slice){ 0 };
    }

    const bool is_marked = line.data[line.length - 1] == ':' || strchr("#=-[", *line.data) != NULL;
    return is_marked || caption.words <= SHORT_WORDS_MAX ? name : (struct slice){ 0 };
}

/* The name after the fixed words with which Jira or Ansible begin a block, or before Ansible's
 * status. */
static struct slice name_in_banner(struct slice line) {
    static const char *const openings[] = { "{code:title=", "{noformat:title=", "{panel:title=",
                                            "ok: [", "changed: [" };
    for (size_t i = 0; i < COUNT_OF(openings); i++) {
        if (text_starts(line.data, openings[i])) {
            const char *name = line.data + strlen(openings[i]);
            return (struct slice){ name, strcspn(name, "|}]") };
        }
    }

    const bool has_status =
        strstr(line.data, " | rc=") != NULL && line.data[line.length - 1] == '>';
    return has_status ? word_next(&line) : (struct slice){ 0 };
}

bool heading_is_banner(struct slice line) {
    return name_in_banner(line).length > 0;
}

bool heading_name(struct slice line, const char *programs, struct text *out) {
    enum { HEADING_BYTES_MAX = 200 };
    if (line.length == 0 || line.length > HEADING_BYTES_MAX)
        return false;

    struct slice name = name_in_banner(line);
    if (name.length == 0)
        name = name_in_command(line, programs);
    if (name.length == 0 && !is_blank(*line.data))
        name = name_in_caption(line, programs);

    for (struct slice word; (word = word_next(&name)).length > 0;) {
        if (out->length > 0)
            text_add_char(out, '-');
        text_add_n(out, word.data, word.length);
    }

    return out->length > 0;
}
