/* Finds the entries of the glossary.  Each begins with a heading that lists its names, and the next
 * line may be a comment with further words that lead to it:
 *
 *     ### pause, resume
 *     <!-- also: stall, freeze -->
 */
#include "commands/glossary.h"

#include <string.h>

#include "base/text.h"
#include "io/builtin.h"
#include "io/manual.h"

#define HEADING "\n### "
#define ALSO "\n<!-- also: "

enum { NAMES_BYTES = 600, NAME_LENGTH_MAX = 60 };

/* Moves *entry on to the next entry, or to the first if it is all zeroes, and fills `names` with
 * its names, separated by commas.  Returns false after the last. */
static bool next_entry(struct glossary_entry *entry, char names[NAMES_BYTES]) {
    const char *from =
        entry->markdown != NULL ? entry->markdown : manual_page_find("glossary")->bytes;
    const char *heading = strstr(from, HEADING);
    if (heading == NULL)
        return false;

    /* An entry ends at the next heading of any level. */
    const char *begin = heading + 1, *end = strstr(begin, "\n#");
    *entry = (struct glossary_entry){ begin, end != NULL ? (size_t)(end - begin) : strlen(begin) };

    struct text list = text_in(names, NAMES_BYTES);
    const char *title = heading + strlen(HEADING), *after = title + strcspn(title, "\n");
    text_add_n(&list, title, (size_t)(after - title));
    if (text_starts(after, ALSO)) {
        const char *others = after + strlen(ALSO);
        text_add(&list, ", ");
        text_add_n(&list, others, strcspn(others, "\n") - strlen(" -->"));
    }

    return true;
}

/* Takes the next name from a list, and returns it; NULL after the last. */
static const char *next_name(char **list) {
    const char *name = strsep(list, ",");
    return name != NULL ? name + strspn(name, " ") : NULL;
}

/* Is `longer` the same as `word`, or its plural? */
static bool is_form_of(const char *longer, const char *word) {
    if (manual_mention(longer, word) != longer)
        return false;

    const char *ending = longer + strlen(word);
    return text_equal(ending, "") || (strlen(word) > 2 && text_equal(ending, "s"));
}

bool glossary_find(const char *word, struct glossary_entry *out) {
    char names[NAMES_BYTES];
    *out = (struct glossary_entry){ 0 };

    while (next_entry(out, names)) {
        char *list = names;
        for (const char *name; (name = next_name(&list)) != NULL;) {
            if (is_form_of(name, word) || is_form_of(word, name))
                return true;
        }
    }

    return false;
}

const char *glossary_nearest(const char *word) {
    static char best[NAME_LENGTH_MAX + 1];
    struct glossary_entry entry = { 0 };
    char names[NAMES_BYTES];
    best[0] = '\0';

    /* Each name competes with the best so far. */
    while (next_entry(&entry, names)) {
        char *list = names;
        for (const char *name; (name = next_name(&list)) != NULL;) {
            const char *const rivals[] = { best, name };
            if (text_nearest(word, rivals, 2) == name)
                text_copy(best, sizeof best, name);
        }
    }

    return best[0] != '\0' ? best : NULL;
}
