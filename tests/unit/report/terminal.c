/* Tests the plain text rendering of a document, and the behaviour that other formats share. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "report/document.h"
#include "report/html.h"
#include "report/markdown.h"
#include "report/terminal.h"
#include "unit/test.h"

#define WORD_26 "abcdefghijklmnopqrstuvwxyz"
#define WORDS_53 WORD_26 " " WORD_26
#define WORDS_80 WORDS_53 " " WORD_26
#define WORD_104 WORD_26 WORD_26 WORD_26 WORD_26

/* Checks the text and the count of its lines, and frees the document. */
static void assert_written(struct document *document, const char *expected) {
    char *text;
    size_t bytes;
    FILE *out = open_memstream(&text, &bytes);
    terminal_write(document, out);
    assert_int_equal(fclose(out), 0);
    assert_string_equal(text, expected);

    int lines = 0;
    for (size_t i = 0; i < bytes; i++)
        lines += text[i] == '\n';
    assert_int_equal(terminal_count_lines(document), lines);

    free(text);
    document_free(document);
}

TEST(only_a_later_heading_has_a_blank_line_before_it) {
    struct document document = {};
    document_add(&document, BLOCK_HEADING, "One");
    document_add(&document, BLOCK_VERDICT, "\tNo leader.");
    document_add(&document, BLOCK_VERDICT, "FAIL\ttwo leaders");
    document_add_text(&document, BLOCK_TIMELINE, TONE_PLAIN, "");
    document_add(&document, BLOCK_SUBHEADING, "Two");
    assert_written(&document, "One\nNo leader.\nFAIL: two leaders\n\nTwo\n");
}

TEST(each_kind_of_block_wraps_in_its_own_way) {
    static const struct {
        enum block_kind kind;
        const char *text, *written;
    } cases[] = {
        { BLOCK_PARAGRAPH, WORDS_80 " a", WORDS_80 "\na\n" },
        { BLOCK_PARAGRAPH, "a " WORD_104 " b", "a\n" WORD_104 "\nb\n" },
        { BLOCK_NOTE, WORDS_80, "  " WORDS_53 "\n  " WORD_26 "\n" },
        { BLOCK_ITEM, WORDS_80, "- " WORDS_53 "\n  " WORD_26 "\n" },
        { BLOCK_QUOTE, WORDS_80, "  > " WORDS_53 "\n  > " WORD_26 "\n" },
        { BLOCK_QUOTE, "\033[2J", "  > \\u001b[2J\n" },
        { BLOCK_CODE, WORDS_80 "\n\na\n", "  " WORDS_80 "\n\n  a\n" },
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct document document = {};
        document_add_text(&document, cases[i].kind, TONE_PLAIN, cases[i].text);
        assert_written(&document, cases[i].written);
    }
}

TEST(a_table_is_aligned_and_only_its_last_column_wraps) {
    struct document document = {};
    document_add(&document, BLOCK_TABLE, "node\tterm\t>count\twhat\tremark");
    document_add(&document, BLOCK_ROW, "zürich\t\t7\t" WORDS_80);
    document_add(&document, BLOCK_ROW, "b\t\t12");
    assert_written(&document, "  node    count  what\n"
                              "  zürich      7  " WORDS_53 "\n"
                              "                 " WORD_26 "\n"
                              "  b          12\n");
}

TEST(a_last_cell_that_does_not_fit_moves_below_its_row) {
    struct document document = {};
    document_add(&document, BLOCK_LOG, "\t");
    document_add(&document, BLOCK_ROW, WORDS_53 "\tfits");
    document_add(&document, BLOCK_ROW, "b\t" WORDS_53);
    assert_written(&document, "  " WORDS_53 "  fits\n  b\n      " WORDS_53 "\n");
}

TEST(pages_escape_a_quote_and_leave_out_an_empty_column) {
    struct document document = {};
    document_add(&document, BLOCK_QUOTE, "said <script>");
    document_add(&document, BLOCK_TABLE, "node\tunfilled\twhat");
    document_add(&document, BLOCK_ROW, "a\t\tled");

    char *text;
    size_t bytes;
    FILE *out = open_memstream(&text, &bytes);
    html_write(out, &document);
    markdown_write(out, &document);
    assert_int_equal(fclose(out), 0);

    assert_non_null(strstr(text, "<blockquote>said &lt;script"));
    assert_non_null(strstr(text, "\n> said "));
    assert_null(strstr(text, "<script>"));
    assert_non_null(strstr(text, "<td>a</td><td>led</td>"));
    assert_non_null(strstr(text, "| a | led |"));
    assert_null(strstr(text, "unfilled"));

    free(text);
    document_free(&document);
}
