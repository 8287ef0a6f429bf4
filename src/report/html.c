/* Writes a document as HTML.  The style sheet is src/report/report.css. */
#include "report/html.h"

#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "report/document.h"
#include "report/escape.h"
#include "report/plot_svg.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"

static const char *const tone_styles[] = { [TONE_PLAIN] = "plain",
                                           [TONE_GOOD] = "good",
                                           [TONE_WARNING] = "inconclusive",
                                           [TONE_BAD] = "bad",
                                           [TONE_STRONG] = "strong" };

static void put_between(FILE *out, const char *before, const char *text, const char *after) {
    print_lines(out, before);
    escape_html(out, text);
    print_lines(out, after);
}

static void put_code(FILE *out, const char *lines) {
    fputs("<pre>", out);
    while (*lines != '\0') {
        /* escape_html() would escape newlines, so write those directly. */
        struct text character = text_local(ESCAPED_CHAR_BYTES);
        if (*lines == '\n') {
            fputc('\n', out);
            lines++;
            continue;
        }

        lines += text_append_escaped_char(&character, lines);
        escape_html(out, character.data);
    }

    fputs("</pre>\n", out);
}

static void put_cell(FILE *out, const char *element, enum column_style style, const char *text) {
    static const char *const attributes[] = { [COLUMN_TEXT] = "",
                                              [COLUMN_NUMBER] = " class=\"number\"",
                                              [COLUMN_NOTE] = " class=\"aside\"" };
    print(out, "<%s%s>", element, attributes[style]);
    escape_html(out, text);
    print(out, "</%s>", element);
}

/* Writes a table with its rows, and returns the block after them. */
static const struct block *put_table(FILE *out, const struct block *head) {
    struct block_column column[BLOCK_CELLS_MAX];
    const int columns = block_columns(head, column);

    print(out, "<div class=\"table\"><table%s>\n<thead><tr>",
          head->kind == BLOCK_LOG ? " class=\"log\"" : "");
    for (int i = 0; i < columns; i++)
        put_cell(out, "th", column[i].style, column[i].heading);

    fputs("</tr></thead>\n<tbody>\n", out);
    const struct block *info = head->next;
    for (; block_is_row(info); info = info->next) {
        print(out, "<tr class=\"%s\">", tone_styles[info->tone]);
        for (int i = 0; i < columns; i++)
            put_cell(out, "td", column[i].style, info->cell[column[i].cell]);
        fputs("</tr>\n", out);
    }

    fputs("</tbody></table></div>\n", out);
    return info;
}

/* Writes consecutive metrics as cards, and returns the block after them. */
static const struct block *put_metrics(FILE *out, const struct block *block) {
    fputs("<dl class=\"numbers\">\n", out);
    for (; block != NULL && block->kind == BLOCK_METRIC; block = block->next) {
        print(out, "<div class=\"%s\">", tone_styles[block->tone]);
        put_between(out, "<dt>", block->cell[0], "</dt>");
        put_between(out, "<dd class=\"value\">", block->cell[1], "</dd>");
        put_between(out, "<dd>", block->cell[2], "</dd></div>\n");
    }

    fputs("</dl>\n", out);
    return block;
}

/* Writes consecutive items as a list, and returns the block after them. */
static const struct block *put_list(FILE *out, const struct block *block) {
    fputs("<ul>\n", out);
    for (; block != NULL && block->kind == BLOCK_ITEM; block = block->next)
        put_between(out, "<li>", block->text, "</li>\n");
    fputs("</ul>\n", out);
    return block;
}

/* Writes consecutive terms as a legend, and returns the block after them. */
static const struct block *put_terms(FILE *out, const struct block *block) {
    fputs("<dl class=\"terms\">\n", out);
    for (; block != NULL && block->kind == BLOCK_TERM; block = block->next) {
        put_between(out, "<dt>", block->cell[0], "</dt>");
        put_between(out, "<dd>", block->cell[1], "</dd>\n");
    }

    fputs("</dl>\n", out);
    return block;
}

/* Writes a block with any blocks that belong to it, and returns the next one. */
static const struct block *put_block(FILE *out, const struct block *block) {
    switch (block->kind) {
    case BLOCK_TITLE:
        put_between(out, "<h1>", block->text, "</h1>\n");
        break;
    case BLOCK_VERDICT:
    case BLOCK_RESULT:
        print(out, "<p class=\"verdict %s\">", tone_styles[block->tone]);
        if (block->cell[0][0] != '\0')
            put_between(out, "<strong>", block->cell[0], "</strong> ");
        escape_html_sentence(out, block->cell[1]);
        fputs("</p>\n", out);
        break;
    case BLOCK_METRIC:
        return put_metrics(out, block);
    case BLOCK_HEADING:
        put_between(out, "<h2>", block->text, "</h2>\n");
        break;
    case BLOCK_SUBHEADING:
        put_between(out, "<h3>", block->text, "</h3>\n");
        break;
    case BLOCK_DETAIL:
    case BLOCK_PARAGRAPH:
        put_between(out, block->tone == TONE_STRONG ? "<p class=\"strong\">" : "<p>", block->text,
                    "</p>\n");
        break;
    case BLOCK_NOTE:
        put_between(out, "<p class=\"note\">", block->text, "</p>\n");
        break;
    case BLOCK_ITEM:
        return put_list(out, block);
    case BLOCK_TERM:
        return put_terms(out, block);
    case BLOCK_QUOTE:
        put_between(out, "<blockquote>", block->text, "</blockquote>\n");
        break;
    case BLOCK_CODE:
    case BLOCK_LINES:
        put_code(out, block->text);
        break;
    case BLOCK_TABLE:
    case BLOCK_LOG:
        return put_table(out, block);
    case BLOCK_ROW: /* handled by put_table() */
        break;
    case BLOCK_TIMELINE:
        plot_svg_write_figure(out, block->window);
        break;
    case BLOCK_FOLD:
        put_between(out, "<details><summary>", block->text, "</summary>\n");
        break;
    case BLOCK_FOLD_END:
        fputs("</details>\n", out);
        break;
    }

    return block->next;
}

void html_write(FILE *out, const struct document *document) {
    const struct block *block = document->first;
    const bool has_title = block != NULL && block->kind == BLOCK_TITLE;

    /* The policy is a second line of defence: it forbids scripts and external resources. */
    print_lines(out,
                OUTPUT_HTML_BEGIN "\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                                  "<meta http-equiv=\"Content-Security-Policy\" "
                                  "content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
                                  "<meta name=\"viewport\" content=\"width=device-width\">\n");
    put_between(out, "<title>", has_title ? block->text : "ringleader", "</title>\n");
    fputs("<style>\n", out);
    print_lines(out, report_style->contents);
    fputs("</style>\n</head>\n<body>\n", out);
    plot_svg_write_patterns(out);

    fputs("<main>\n", out);
    while (block != NULL)
        block = put_block(out, block);
    fputs("</main>\n</body>\n</html>\n", out);
}
