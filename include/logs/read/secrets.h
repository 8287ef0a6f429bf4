/* Redacts passwords in log lines, because reports that quote the lines get shared. */
#pragma once

/* Overwrites each byte of a password with `*`.  A password is
 *
 * - the value of a key that ends in "password" or "passwd", ignoring case: `db_password=x`,
 *   `"password": "x y"`, `PASSWORD 'x'`;
 * - the part of a URL between the user and the host: `scheme://user:x@host`.
 *
 * Both are also found inside JSON strings and CSV cells, whose quotes are preserved.  Prose such as
 * `bad password: try again` is left alone.
 */
void secrets_redact(char *line);
