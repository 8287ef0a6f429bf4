/* Hides the passwords in a line of a log, because an answer that quotes it gets passed on. */
#pragma once

/* Overwrites each byte of a password with a star.  A password is
 *
 *   - the value of a key that ends in "password" or "passwd", in any case: `db_password=x`,
 *     `"password": "x y"`, `PASSWORD 'x'`;
 *   - the part of a URL between its user and its host: `scheme://user:x@host`.
 *
 * Either may stand in strings of JSON or cells of CSV, whose quotes stay as they are.  The words
 * of a sentence are no value: `bad password: try again`. */
void secrets_redact(char *line);
