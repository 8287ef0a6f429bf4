/* The lists that are divided into topics: the settings, and the statements of a scenario. */
#pragma once

#include "core/base/text.h"
#include "runtime/io/manual.h"

#define ALL_TOPICS "all"

extern const struct topic_list settings_list, statements_list;

/* Gets the name and heading of the list's topic number `nth`, from 0.  The last is ALL_TOPICS.
 * Returns false past that. */
bool topic_list_get_topic(const struct topic_list *self, int nth, const char **name,
                          const char **heading);
/* Appends the names of the list's topics as "general, limits or all". */
void topic_list_append_topics(const struct topic_list *self, struct text *out);

/* Prints the rows of the topic with this name.  If `topic` is NULL, prints the common rows and the
 * names of the topics. */
void topic_list_print(const struct topic_list *self, const char *topic, struct manual *out);
