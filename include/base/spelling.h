/* Earlier spellings of options, statements, values and names.
 *
 * They are still read, so that people's scenarios and scripts go on working, but no help lists
 * them.  To rename a word, add a row to the table in base/spelling.c.  The reader of statements,
 * the parser of options, and the look-ups of rules and built-in scenarios all consult it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Returns today's spelling of a word, in static storage; or `word` itself if it is not an earlier
 * spelling of anything. */
const char *spelling_current(const char *word);

/* Returns the earlier spelling of one of today's words, in static storage, or NULL. */
const char *spelling_earlier(const char *word);

/* Is typed[0, typed_length) the earlier spelling of word[0, word_length)? */
bool spelling_is_earlier(const char *typed, size_t typed_length, const char *word,
                         size_t word_length);

/* Returns one of today's words as traces and JSON spell it.  Programs read those, so a word that
 * has been written there keeps its earlier spelling until the format gets a new version. */
const char *spelling_in_data(const char *word);
