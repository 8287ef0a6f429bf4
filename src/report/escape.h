/* Escapes text for HTML and Markdown.  Control characters and invalid UTF-8 are made visible, as in
 * base/text.h. */
#pragma once

#include <stdio.h>

/* Escapes the content of an HTML or SVG element, or a quoted attribute. */
void escape_html(FILE *out, const char *string);
/* Like escape_html(), but renders a plain word in backticks as <code>.  Do not use for
 * attributes. */
void escape_html_sentence(FILE *out, const char *string);
/* Escapes a paragraph, heading or table cell of GitHub Markdown.  Also prevents @mentions and issue
 * references from becoming links. */
void escape_markdown(FILE *out, const char *string);
/* Writes `lines` as a fenced code block, with a fence that the content cannot close. */
void escape_markdown_code(FILE *out, const char *language, const char *lines);
