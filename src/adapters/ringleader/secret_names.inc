/* The definition of a secret, for C (logs/read/secrets.c) and Python (secret_names.py).
 *
 * A secret is the password of a URL, or the value of a name that ends in one of the words below.
 * Case, `-` and `_` do not count, and the first row that fits decides.  In text, a value follows its
 * name as in `name=x`, `name: "x y"` or `"name": x`, but not as in the prose `bad name: try again`.
 *
 *     PUBLIC    not a secret
 *     SECRET    a secret
 *     PASSWORD  a secret, in text also in the forms `Password:x` and `PASSWORD 'x'`.  After other
 *               words, those would hide too much: `compass:27017`, `unexpected token '}'`.
 *     TOKEN     a secret, except for a number in text, which is a fencing token or a timeout
 *     LABEL     not a secret, but a short secret that is known already may follow: `AUTH 123`
 *
 * tests/data/secrets.txt has examples.
 */
X("bypass", PUBLIC)
X("pgpass", PUBLIC)
X("fencetoken", PUBLIC)
X("fencingtoken", PUBLIC)
X("initialclustertoken", PUBLIC)
X("totem.token", PUBLIC)
X("password", PASSWORD)
X("passwd", PASSWORD)
X("passphrase", PASSWORD)
X("token", TOKEN)
X("pass", SECRET)
X("secret", SECRET)
X("cookie", SECRET)
X("credentials", SECRET)
X("accesskey", SECRET)
X("accountkey", SECRET)
X("apikey", SECRET)
X("privatekey", SECRET)
X("secretkey", SECRET)
X("masterauth", SECRET)
X("primaryauth", SECRET)
X("sstauth", SECRET)
X("auth", LABEL)
X("authorization", LABEL)
