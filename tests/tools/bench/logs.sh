#!/bin/bash
# Compares the CPU time of `explain` with grep, and with ripgrep if installed, on the same files.
#
# They print every line with a common election keyword, ignoring case.  Like `explain`, they read every byte and
# search for several strings, but they do not parse timestamps or analyze anything, so they are a lower bound.
# They run in their fastest mode: fixed strings, C locale, one thread.  All three write to a file, because GNU
# grep stops at the first match when writing to /dev/null.
set -u
. tests/tools/bench/lib.sh
export LC_ALL=C
words=(-e leader -e master -e primary -e elect -e vote -e term)
runs=5

cpu_ms() { # COMMAND...: the mean of $runs runs; nothing if it fails
    local TIMEFORMAT='%U %S' spent i
    "$@" > "$work/out" 2>&1
    [ $? -le 1 ] || return # 1 is a finding of `explain`, or no match of grep
    spent=$({ time for ((i = 0; i < runs; i++)); do "$@" > "$work/out" 2>&1; done; } 2>&1)
    awk -v runs="$runs" '{ printf "%.1f", 1000 * ($1 + $2) / runs }' <<< "$spent"
}

compare() { # WHAT FILE...
    local what=$1 explain_ms grep_ms rg_ms='' figure how
    shift
    explain_ms=$(cpu_ms "$RINGLEADER" explain "$@")
    grep_ms=$(cpu_ms grep -F -i "${words[@]}" "$@")
    if command -v rg > /dev/null; then
        rg_ms=$(cpu_ms rg --no-config --no-unicode --threads 1 -F -i "${words[@]}" "$@")
    fi
    if [ -z "$explain_ms" ] || [ -z "$grep_ms" ]; then
        echo "\`explain\`, $what | not measured | it failed, or grep did"
        return
    fi

    figure="$(ratio "$explain_ms" "$grep_ms") times the CPU time of grep"
    how="$(ratio "$(cat "$@" | wc -c)" 1000000) MB in $explain_ms ms, grep in $grep_ms ms"
    if [ -n "$rg_ms" ]; then
        figure+=", $(ratio "$explain_ms" "$rg_ms") times that of rg"
        how+=", rg in $rg_ms ms"
    fi
    echo "\`explain\`, $what | $figure | $how"
}

for kind in quiet busy elections; do
    for series in etcd etcd-json zookeeper mongodb patroni redis consul; do
        rm -rf "$work/long"
        tests/tools/bench/long_log.py "$kind" "$series" 12000000 "$work/long"
        compare "a long log of $series ($kind)" "$work/long"/*.log
    done
done
