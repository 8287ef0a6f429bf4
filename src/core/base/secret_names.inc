/* The names of secrets, for secret_forms.c and for the adapters' secret_names.py.
 *
 * A name counts if it ends in one of these words.  Case, `-`, `_` and spaces do not matter, and the
 * first row that fits decides.
 *
 *     PUBLIC     not a secret
 *     SECRET     a secret: `name=x`, `name: x`, `"name": "x y"`, `--name x`
 *     PASSWORD   also `Password:x` and `PASSWORD 'x'`.  After other words, those would hide too
 *                much: `compass:27017`, `unexpected token '}'`.
 *     TOKEN      a SECRET, except for a number, which is a fencing token or a timeout
 *     DIRECTIVE  also `requirepass x`
 *     LOGIN      also `auth-pass NAME x`
 *     AUTH       a LOGIN in upper case; in lower case it is mostly prose, or names a method
 *     HEADER     in text only: `Authorization: Basic x`, `Bearer x`
 *
 * tests/data/secrets.txt has examples.
 */
X("askpass", PUBLIC)
X("bypass", PUBLIC)
X("pgpass", PUBLIC)
X("wrongpass", PUBLIC)
X("noauth", PUBLIC)
X("oauth", PUBLIC)
X("nopassword", PUBLIC)
X("oldpwd", PUBLIC)
X("fencetoken", PUBLIC)
X("fencingtoken", PUBLIC)
X("initialclustertoken", PUBLIC)
X("totem.token", PUBLIC)
X("password", PASSWORD)
X("passwd", PASSWORD)
X("passphrase", PASSWORD)
X("identifiedby", PASSWORD)
X("token", TOKEN)
X("requirepass", DIRECTIVE)
X("masterauth", DIRECTIVE)
X("primaryauth", DIRECTIVE)
X("authpass", LOGIN)
X("pass", SECRET)
X("pwd", SECRET)
X("secret", SECRET)
X("cookie", SECRET)
X("credentials", SECRET)
X("accesskey", SECRET)
X("accountkey", SECRET)
X("apikey", SECRET)
X("encryptionkey", SECRET)
X("privatekey", SECRET)
X("secretkey", SECRET)
X("secretkeybase", SECRET)
X("signingkey", SECRET)
X("sstauth", SECRET)
X("auth", AUTH)
X("authorization", HEADER)
X("bearer", HEADER)
