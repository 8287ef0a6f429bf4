/* Scans a manual page block by block.  Understands only Markdown headings and code fences. */
#include "cli/manual_sections.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"

#define ALSO_BEGIN "\n<!-- also: "
#define ALSO_END " -->"

enum { NAMES_BYTES = 600 };

/* The lines up to and including the next empty line outside a code fence. */
struct page_block {
    const char *begin, *end;
    size_t level; /* heading level; 0 for a paragraph */
};

/* Advances to the next block.  Returns false at the end of the page. */
static bool next_block(const struct builtin *page, struct page_block *self) {
    const char *const page_end = page->contents + page->length;
    bool is_fenced = false;
    self->begin = self->end;
    self->level = strspn(self->begin, "#");

    while (self->end < page_end) {
        size_t length;
        if (text_starts_with(text_next_line(&self->end, page_end, &length), "```"))
            is_fenced = !is_fenced;
        if (length == 0 && !is_fenced)
            break;
    }

    return self->begin < page_end;
}

static int fold_char(char c) {
    return c == '-' || c == '_' || c == '\n' ? ' ' : tolower((unsigned char)c);
}

static bool begins_with(const char *text, const char *query) {
    size_t same = 0;
    while (query[same] != '\0' && fold_char(text[same]) == fold_char(query[same]))
        same++;
    return query[same] == '\0';
}

/* Returns true if `longer` equals `word` or its plural. */
static bool is_form_of(const char *longer, const char *word) {
    if (!begins_with(longer, word))
        return false;

    const char *ending = longer + strlen(word);
    return text_equal(ending, "") || (strlen(word) > 2 && text_equal(ending, "s"));
}

static bool has_name(const struct page_block *heading, const char *query) {
    struct text names = text_local(NAMES_BYTES);
    const char *title = heading->begin + strspn(heading->begin, "# ");
    const char *below = title + strcspn(title, "\n");
    text_append_n(&names, title, (size_t)(below - title));
    if (is_form_of(names.data, query))
        return true;

    if (text_starts_with(below, ALSO_BEGIN)) {
        const char *aliases = below + strlen(ALSO_BEGIN);
        text_append(&names, ",");
        text_append_n(&names, aliases, strcspn(aliases, "\n") - strlen(ALSO_END));
    }

    for (char *rest = names.data; rest != NULL;) {
        const char *name = strsep(&rest, ",");
        name += strspn(name, " ");
        if (is_form_of(name, query) || is_form_of(query, name))
            return true;
    }

    return false;
}

bool sections_print_named(FILE *out, const struct builtin *page, const char *name) {
    size_t open_level = 0; /* level of the section being printed, or 0 */
    bool is_found = false;

    for (struct page_block block = { .end = page->contents }; next_block(page, &block);) {
        if (block.level > 0 && (open_level == 0 || block.level <= open_level))
            open_level = has_name(&block, name) ? block.level : 0;
        if (open_level > 0) {
            print_lines_until(out, block.begin, block.end);
            is_found = true;
        }
    }

    return is_found;
}

static bool mentions(const struct page_block *block, const char *query) {
    for (const char *at = block->begin; at < block->end; at++) {
        const bool begins_word = at == block->begin || !isalnum((unsigned char)at[-1]);
        if (begins_word && begins_with(at, query))
            return true;
    }

    return false;
}

bool sections_print_mentions(FILE *out, const struct builtin *page, const char *query) {
    struct page_block heading = {}; /* cleared once printed */
    bool is_found = false;

    for (struct page_block block = { .end = page->contents }; next_block(page, &block);) {
        if (block.level > 0) {
            heading = block;
            continue;
        }

        /* If the heading matches, print its first paragraph too. */
        const bool has_heading = heading.level > 0;
        if (!mentions(&block, query) && !(has_heading && mentions(&heading, query)))
            continue;

        if (has_heading) {
            print_lines_until(out, heading.begin, heading.begin + strcspn(heading.begin, "\n"));
            print(out, " (in `ringleader help %s`)\n\n", page->name);
        }

        print_lines_until(out, block.begin, block.end);
        heading = (struct page_block){};
        is_found = true;
    }

    return is_found;
}
