#!/bin/bash
# `explain` beside grep, and beside ripgrep where that is installed, on the same files: the CPU time
# of the whole process.
#
# Their task is what a person without `explain` does first: print each line that has one of the usual
# words of an election, in any case.  Like `explain`, they must read every byte and look for several
# texts at once.  Unlike it, they read no time stamps and put no story together, so they are a floor
# and no rival.  They get their fastest setting for this: plain strings, the C locale, one thread.
# All three write to a file, because GNU grep stops at the first match if it writes to /dev/null.
#
# Then `explain` beside a build of an earlier commit, which had far fewer rules, on the long logs of
# long_log.py: CPU time and peak memory, each the median of PAIRS alternating runs (default 5).
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
export LC_ALL=C
words=(-e leader -e master -e primary -e elect -e vote -e term)
runs=20
commit=2873b38aae828ac43815a81d34015e0459f19c72
short=${commit:0:7}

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
    explain_ms=$(cpu_ms "$program" explain "$@")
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

# These logs are short: much of each figure is the start of a process.
for series in etcd etcd-json redis zookeeper consul mongodb rabbitmq nats kubernetes keepalived; do
    mkdir "$work/$series"
    cp tests/logs/series/$series/*.log.gz "$work/$series"
    gzip -d "$work/$series"/*.gz
    compare "the series $series" "$work/$series"/*.log
done

for series in etcd etcd-json zookeeper mongodb; do
    tests/tools/bench/long_log.py quiet "$series" 12000000 "$work/$series/long"
    compare "$series behind weeks of nothing" "$work/$series/long"/*.log
done

# measure NAME PROGRAM: appends its CPU time in ms and its peak resident size in MB to $work/NAME.
measure() {
    local TIMEFORMAT='%U %S' spent
    spent=$({ time env time -f %M -o "$work/peak" "$2" explain "$work/long" > "$work/out" 2>&1; } 2>&1)
    [ $? -le 1 ] || return
    awk '{ print 1000 * ($1 + $2), $3 / 1024 }' <<< "$spent $(tail -n 1 "$work/peak")" >> "$work/$1"
}

share() { ratio "$(median new "$1")" "$(median old "$1")"; } # COLUMN

compare_with_earlier() { # KIND SERIES MEGABYTES
    local what="\`explain\`, $3 MB of $2 ($1)"
    rm -rf "$work/long" "$work/old" "$work/new"
    tests/tools/bench/long_log.py "$1" "$2" $(($3 * 1000000)) "$work/long"

    for _ in $(seq "${PAIRS:-5}"); do
        measure old "build/earlier/$short/build/ringleader" && measure new "$program" && continue
        echo "$what | not measured | $(tail -n 1 "$work/out")"
        return
    done

    echo "$what | $(share 1) times the CPU time of commit $short, $(share 2) times its memory" \
        "| $(instead 1 ms), $(instead 2 MB)"
}

if ! env time -f %M true > /dev/null 2>&1; then
    echo "\`explain\` beside commit $short | not measured | it needs GNU time"
    exit 0
fi
build_commit "$commit" || exit 0

compare_with_earlier quiet etcd 200
for kind in quiet busy elections; do
    for series in etcd etcd-json zookeeper mongodb patroni redis consul; do
        compare_with_earlier "$kind" "$series" 30
    done
done
for series in etcd etcd-json consul; do
    compare_with_earlier varied "$series" 30
done
