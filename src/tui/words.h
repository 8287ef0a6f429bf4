/* tui/words.h - the words of the `:` line that are the dashboard's own, in one table. */
#ifndef TUI_WORDS_H
#define TUI_WORDS_H

#include "tui/dashboard.h"

/* Word, function, names that can follow, syntax, help. */
#define OWN_WORDS(X)                                                                               \
    X("play", word_play, library_name, "play NAME|FILE", "play a scenario on this ring")           \
    X("open", word_open, library_name, "open NAME|FILE",                                           \
      "begin a scenario on a ring of its own, in the place of this one")                           \
    X("restart", word_restart, no_name, "restart [SETTINGS]",                                      \
      "begin anew with the same seed; so does a setting alone: quorum none, nodes 7, lease 2s")    \
    X("beside", word_beside, worlds_name, "beside [WORLD | off]",                                  \
      "a second world with the same faults: quorum none, raft, python3 node.py, built-in")         \
    X("exec", exec_open, no_name, "exec NODE COMMAND",                                             \
      "run a command inside a node of a real system: exec B redis-cli role")                       \
    X("stop", word_stop, no_name, "stop", "end what is played; what it did stays")                 \
    X("until", word_until, no_name, "until [CONDITION | off]",                                     \
      "stop the clock when a condition becomes true: leader A, term 4, lease < 200ms, violation")  \
    X("save", word_save, no_name, "save [NAME]", "save what was done so far as a scenario")        \
    X("link", word_link, no_name, "link", "the command line that shows this very moment")          \
    X("save-screen", word_save_screen, no_name, "save-screen NAME",                                \
      "write the screen as a new .txt, .ans or .svg file")                                         \
    X("speed", word_choice, no_name, "speed X",                                                    \
      "speed of the cluster's clock, 0.01 to 10, or auto")                                         \
    X("theme", word_choice, theme_name, "theme NAME", "other colours")                             \
    X("key", word_keys, no_name, "key NEW OLD",                                                    \
      "these two change places: key x K; the same again undoes it")                                \
    X("remember", word_remember, name_of_nothing, "remember [nothing]",                            \
      "begin with this theme, speed and these keys from now on; or forget them")                   \
    X("forget", word_forget, no_name, "forget", "forget which lessons are done")                   \
    X("projector", word_projector, no_name, "projector",                                           \
      "large tokens, slow votes and no small print; again: as usual")                              \
    X("help", help_open, no_name, "help [TEXT]",                                                   \
      "every key, symbol and statement; only lines that contain a text")                           \
    X("pause", word_key, no_name, "pause", "stop the clock, or let it run")                        \
    X("undo", word_key, no_name, "undo", "undo the last fault")                                    \
    X("quit", word_key, no_name, "quit", "quit; so does :q")                                       \
    X("q", word_key, no_name, "q", "") /* told by the row above, and never offered */

struct own_word {
    const char *word;
    /* rest: what follows the word in d->prompt.line, without blanks before it */
    void (*function)(struct dashboard *d, const char *rest);
    const char *(*name)(int i); /* the i-th name that can follow; NULL: there are no more */
    const char *syntax, *help;
};
extern const struct own_word own_words[];
extern const int own_word_count;

/* A line that is no statement: settings begin the run anew.  False: it is none of settings either.
 */
bool words_settings(struct dashboard *d, const char *line);
/* The one that a line begins with; NULL: none of them. */
const struct own_word *words_find(const char *line);
/* Logs have no ring: there only those that are about the screen have a meaning.  own: NULL for a
 * statement. */
bool words_suit(const struct dashboard *d, const struct own_word *own);
/* What could stand at the cursor: words of ours, or of the scenario language. */
void words_complete(const struct line *line, uint8_t nodes, struct candidates *out);

#endif
