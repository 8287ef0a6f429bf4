/* Writes a document as Markdown.  It is written into memory first, with less and less detail until
 * it fits. */
#include "report/markdown.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "report/document.h"
#include "report/escape.h"
#include "report/plot_text.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/threads/memory.h"

#define SEE_HTML "The HTML report has no size limit."

/* The levels of detail, from the highest.  If even the last does not fit, the output is
 * truncated. */
static const struct detail {
    int log_rows;
    size_t code_bytes;
    bool has_minor;
} details[] = {
    { 200, MARKDOWN_BYTES_MAX, true },
    { 60, MARKDOWN_BYTES_MAX * 3 / 4, true },
    { 20, MARKDOWN_BYTES_MAX / 2, true },
    { 20, MARKDOWN_BYTES_MAX / 8, false },
};

static void put_between(FILE *out, const char *before, const char *text, const char *after) {
    print_lines(out, before);
    escape_markdown(out, text);
    print_lines(out, after);
}

static void put_cell(FILE *out, const char *text, bool is_bold) {
    /* The asterisks must touch the text. */
    is_bold &= text[0] != '\0' && text[strlen(text) - 1] != ' ';
    put_between(out, is_bold ? " **" : " ", text, is_bold ? "** |" : " |");
}

/* Writes a table with its first and last rows, at most rows_max, and returns the block after it. */
static const struct block *put_table(FILE *out, const struct block *head, int rows_max) {
    struct block_column column[BLOCK_CELLS_MAX];
    const int columns = block_columns(head, column);

    fputc('|', out);
    for (int i = 0; i < columns; i++)
        put_cell(out, column[i].heading, false);
    fputs("\n|", out);
    for (int i = 0; i < columns; i++)
        print_lines(out, column[i].style == COLUMN_NUMBER ? "--:|" : "---|");
    fputc('\n', out);

    int count = 0;
    for (const struct block *info = head->next; block_is_row(info); info = info->next)
        count++;

    const struct block *info = head->next;
    for (int nth = 0; nth < count; nth++, info = info->next) {
        if (count > rows_max && nth == rows_max / 2)
            print(out, "| … | *%d rows are left out. " SEE_HTML "* |\n", count - rows_max);
        if (nth >= rows_max / 2 && nth < count - rows_max / 2)
            continue;

        /* Highlight the cell that names the row, which in a log follows the time. */
        const bool is_highlighted = info->tone == TONE_BAD || info->tone == TONE_STRONG;
        fputc('|', out);
        for (int i = 0; i < columns; i++)
            put_cell(out, info->cell[column[i].cell],
                     is_highlighted && i == (head->kind == BLOCK_LOG));
        fputc('\n', out);
    }

    return info;
}

/* Writes consecutive metrics as a table, and returns the block after them. */
static const struct block *put_metrics(FILE *out, const struct block *block) {
    fputs("| | Result | Definition |\n|---|--:|---|\n", out);
    for (; block != NULL && block->kind == BLOCK_METRIC; block = block->next) {
        fputc('|', out);
        for (int i = 0; i < 3; i++)
            put_cell(out, block->cell[i], i == 1);
        fputc('\n', out);
    }

    return block;
}

static void put_verdict(FILE *out, const struct block *block) {
    static const char *const signs[] = { [TONE_PLAIN] = "",
                                         [TONE_GOOD] = "✅ ",
                                         [TONE_WARNING] = "⚠️ ",
                                         [TONE_BAD] = "❌ ",
                                         [TONE_STRONG] = "" };
    print(out, "> %s", signs[block->tone]);
    if (block->cell[0][0] != '\0')
        put_between(out, "**", block->cell[0], "** ");
    put_between(out, "", block->cell[1], "\n");
}

/* Writes a block with any blocks that belong to it, and returns the next one. */
static const struct block *put_block(FILE *out, const struct block *block,
                                     const struct detail *detail) {
    switch (block->kind) {
    case BLOCK_TITLE:
        put_between(out, "## ", block->text, "\n");
        break;
    case BLOCK_VERDICT:
    case BLOCK_RESULT:
        put_verdict(out, block);
        break;
    case BLOCK_METRIC:
        return put_metrics(out, block);
    case BLOCK_HEADING:
        put_between(out, "### ", block->text, "\n");
        break;
    case BLOCK_SUBHEADING:
        put_between(out, "#### ", block->text, "\n");
        break;
    case BLOCK_DETAIL:
    case BLOCK_PARAGRAPH:
        put_between(out, "", block->text, "\n");
        break;
    case BLOCK_NOTE:
        put_between(out, "<sub>", block->text, "</sub>\n");
        break;
    case BLOCK_ITEM:
        for (; block != NULL && block->kind == BLOCK_ITEM; block = block->next)
            put_between(out, "- ", block->text, "\n");
        return block;
    case BLOCK_TERM:
        for (; block != NULL && block->kind == BLOCK_TERM; block = block->next) {
            put_between(out, "- **", block->cell[0], "**: ");
            put_between(out, "", block->cell[1], "\n");
        }
        return block;
    case BLOCK_QUOTE:
        put_between(out, "> ", block->text, "\n");
        break;
    case BLOCK_LINES:
        escape_markdown_code(out, "text", block->text);
        break;
    case BLOCK_CODE:
        /* A truncated command would reproduce something else. */
        if (strlen(block->text) <= detail->code_bytes)
            escape_markdown_code(out, "sh", block->text);
        else
            fputs("*This text is too long to be shown here. " SEE_HTML "*\n", out);
        break;
    case BLOCK_TABLE:
        return put_table(out, block, INT_MAX);
    case BLOCK_LOG:
        return put_table(out, block, detail->log_rows);
    case BLOCK_ROW: /* handled by put_table() */
        break;
    case BLOCK_TIMELINE:
        plot_text_write_block(out, block->window);
        break;
    case BLOCK_FOLD:
        /* This line is HTML, in which GitHub does not parse Markdown. */
        fputs("<details><summary>", out);
        escape_html(out, block->text);
        fputs("</summary>\n", out);
        break;
    case BLOCK_FOLD_END:
        fputs("</details>\n", out);
        break;
    }

    return block->next;
}

/* The document in one level of detail. */
struct draft {
    struct memory_stream stream;
    /* The longest prefix within the limit that ends after a block, outside any fold. */
    size_t fit_bytes;
};

/* Writes a draft, stopping once it exceeds the limit. */
static void write_draft(struct draft *draft, const struct document *document,
                        const struct detail *detail) {
    enum { FOOTER_BYTES = 200 };
    FILE *out = memory_stream_open(&draft->stream);

    int folds = 0;
    print_lines(out, OUTPUT_MARKDOWN_BEGIN "\n");
    for (const struct block *block = document->first;
         block != NULL && memory_stream_flush(&draft->stream) <= MARKDOWN_BYTES_MAX;) {
        if (block->is_minor && !detail->has_minor) {
            block = block->next;
            continue;
        }

        folds += (block->kind == BLOCK_FOLD) - (block->kind == BLOCK_FOLD_END);
        block = put_block(out, block, detail);
        fputc('\n', out);
        const size_t bytes = memory_stream_flush(&draft->stream);
        if (folds == 0 && bytes <= MARKDOWN_BYTES_MAX - FOOTER_BYTES)
            draft->fit_bytes = bytes;
    }

    (void)memory_stream_close(&draft->stream);
}

void markdown_write(FILE *out, const struct document *document) {
    for (const struct detail *detail = details;; detail++) {
        struct draft draft = {};
        write_draft(&draft, document, detail);
        const bool fits = draft.fit_bytes == draft.stream.bytes;
        const bool is_final = fits || detail == &details[COUNT_OF(details) - 1];

        if (is_final) {
            print_lines_until(out, draft.stream.text, draft.stream.text + draft.fit_bytes);
            if (!fits || !detail->has_minor)
                fputs("*Parts of this report are left out, so that it fits into an issue. " SEE_HTML
                      "*\n",
                      out);
        }

        free(draft.stream.text);
        if (is_final)
            return;
    }
}
