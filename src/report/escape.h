/* Writes text so that a page shows it as it is, and nothing in it can act as markup.  Control
 * characters and bytes that are not UTF-8 are made visible, as in base/text.h. */
#pragma once

#include <stdio.h>

/* For the content of an HTML or SVG element, and for an attribute in quotes. */
void escape_html(FILE *out, const char *string);
/* Likewise for the content of an HTML element, but a plain word in backticks becomes code. */
void escape_html_sentence(FILE *out, const char *string);
/* For a paragraph, a heading or a table cell of GitHub's Markdown.  The text mentions nobody, and
 * refers to no issue. */
void escape_markdown(FILE *out, const char *string);
/* Writes lines as a fenced code block of Markdown, which nothing in them can close. */
void escape_markdown_code(FILE *out, const char *language, const char *lines);
