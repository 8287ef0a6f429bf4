#!/usr/bin/env bash
#
# After use_env(FALSE), ncurses 6.5 cannot start on the Linux console's terminfo entry; 6.4 can.
#
# A program calls use_env(FALSE) and use_tioctl(TRUE), and then newterm() with a file as its output.
# The entry `xterm` has a size, and `linux` has none.  With conda-forge's builds:
#
#                  xterm   linux           linux, without the two calls
#   ncurses 6.4    24x80   24x80           24x80
#   ncurses 6.5    24x80   returns NULL    24x80
#
# Surprising because neither LINES nor COLUMNS is set, so ignoring them should change nothing.  In 6.5
# it also turns off the default of 24x80.  To the caller, the NULL looks like an unknown terminal.
#
# What helps: leave use_env() alone, and unset LINES and COLUMNS.
#
# Needs bash, cc and micromamba, and installs ncurses into a temporary folder, which is removed at the end.
# Exits with 0 if the behaviour is as described, 1 if not, 2 if it could not be checked.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT

cat > size.c << 'END'
#include <curses.h>

int main(int argc, char **argv) {
    if (argc > 2) {
        use_env(FALSE);
        use_tioctl(TRUE);
    }
    if (newterm(argv[1], tmpfile(), stdin) == NULL)
        puts("NULL");
    else
        printf("%dx%d\n", LINES, COLS);
    return 0;
}
END

size() { env -i "TERMINFO=$prefix/share/terminfo" "LD_LIBRARY_PATH=$prefix/lib" ./size "$@" < /dev/null; }

changed=0
while read -r version expected; do
    prefix=$folder/$version
    MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$prefix" --override-channels -c conda-forge \
        "ncurses==$version" < /dev/null > /dev/null || exit 2
    cc -o size size.c -I "$prefix/include" -L "$prefix/lib" -lncursesw -ltinfow || exit 2

    seen="$(size xterm no-env) $(size linux no-env) $(size linux)"
    echo "ncurses $version: $seen, expected $expected"
    [ "$seen" = "$expected" ] || changed=1
done << 'END'
6.4 24x80 24x80 24x80
6.5 24x80 NULL 24x80
END
exit "$changed"
