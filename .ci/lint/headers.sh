#!/bin/sh
# Checks that every header is self-contained and has #pragma once, and that no two C files share a name.
set -eu
export LC_ALL=C
status=0
report() { echo "$1"; status=1; }
flags=$(pkg-config --cflags ncursesw)
for header in $(find include src -name '*.h' ! -path '*/libc/*' | sort); do
    grep -qx '#pragma once' "$header" || report "$header: #pragma once is missing"
    # The build already checks a header that its own source includes first.
    module=${header#*/}
    [ "$(grep -sm 1 '^#' "src/${module%.h}.c")" != "#include \"$module\"" ] || continue
    # shellcheck disable=SC2086
    ${CC:-cc} -std=gnu23 -Wall -Wextra -Werror -iquote include -iquote src $flags -fsyntax-only -include "$header" -x c /dev/null || status=1
done
# Each program has its own main.c.
for name in $(find include src -name '*.[ch]' ! -name main.c | sed 's,.*/,,' | sort | uniq -d); do
    report "these files need names of their own: $(find include src -name "$name" | xargs)"
done
# The example at the top of pages.h must compile.
sed -n 's/^ \*     //p' include/tui/pages/pages.h | ${CC:-cc} -std=gnu23 -Wall -Wextra -Werror -iquote include -iquote src -fsyntax-only -x c - || status=1
exit $status
