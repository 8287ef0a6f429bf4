/* Redacts secrets in log lines, because reports that quote the lines get shared.
 * src/adapters/ringleader/secret_names.inc defines what a secret is. */
#pragma once

/* Overwrites each byte of a secret with `*`.  Secrets are also found inside JSON strings and CSV
 * cells, whose quotes are preserved. */
void secrets_redact(char *line);

/* Returns true if the text from `begin` to `end` ends in a word that may introduce a secret. */
bool secrets_ends_in_label(const char *begin, const char *end);
