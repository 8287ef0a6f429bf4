#!/bin/sh
# The pure layers need nothing from outside: what their objects leave undefined is defined by one
# of them, or does no input or output.
set -eu
export LC_ALL=C
[ -z "${SAN:-}" ] || { echo "1..0 # SKIP a sanitizer calls its own runtime"; exit 0; }
[ "$(uname -s)" = Linux ] || { echo "1..0 # SKIP nm names symbols differently here"; exit 0; }

# memory and string functions that gcc and clang make out of loops, their checked forms, wide
# division, counting bits, the stack protector
emitted='mem(cpy|set|cmp|move)|bcmp|strlen|rawmemchr|__mem(cpy|set|move)_chk|__u?(div|mod)ti3'
emitted="$emitted|_GLOBAL_OFFSET_TABLE_|__stack_chk_fail(_local)?|__(popcount|ctz)[sd]i2"
# and what the C library computes without the operating system
emitted="$emitted|memchr|str(n?cmp|r?chr|c?spn|str|pbrk)|(__isoc23_)?strtou?ll?|(__)?v?snprintf(_chk)?"
emitted="$emitted|wcwidth|qsort|bsearch|l?l?abs|to(lower|upper)|__ctype_[a-z]*_loc|__errno_location"

# the Makefile knows who may see the operating system
system=$(sed -n '/^SYSTEM_OBJECTS = /,/[^\\]$/ { s/.*= //; s/\\$//; s/%/.*/g; p; }' Makefile | xargs | tr ' ' '|')
objects=$(find src -name '*.c' | sed 's,^src/,,; s,c$,o,' | grep -vxE "$system" | sed "s,^,${BUILD:-build/gcc}/,")
# shellcheck disable=SC2086
nm -A $objects | awk -v emitted="^($emitted)\$" '
    $2 == "U" { needs[++count] = $1 " is pure and may not need " $3; name[count] = $3; next }
    $2 ~ /[A-Z]/ { is_ours[$3] = 1 }
    END {
        for (i = 1; i <= count; i++) {
            if (name[i] in is_ours || name[i] ~ emitted) continue
            print needs[i]
            bad = 1
        }
        exit bad || !count
    }'
