#!/bin/bash
# What ringleader, its state commands and its clients cost beside one Redis cluster in its first
# 22 s, compared with a build of an earlier commit.  Each figure is the median of PAIRS alternating
# runs (default 3).  That commit had no outside client and no lookups.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2873b38aae828ac43815a81d34015e0459f19c72
short=${commit:0:7}
seconds=22

if [ ! -r /proc/self/smaps_rollup ] || ! command -v redis-server > /dev/null; then
    echo "the overhead beside Redis | not measured | it needs Linux and redis-server"
    exit 0
fi
build_commit "$commit" || exit 0
echo "${seconds}s note the end" > "$work/idle.ring"

# measure NAME PROGRAM: appends a line of overhead.py to $work/NAME.  Both programs get the system's
# Python, since a wrapper such as pyenv's would slow down only the earlier one.
measure() {
    PATH=/usr/bin:$PATH python3 tests/tools/bench/overhead.py redis-server "$seconds" \
        "$2" run "$work/idle.ring" --timeouts short -- redis >> "$work/$1" 2> "$work/said" && return
    echo "the overhead beside Redis | not measured | $(tail -n 1 "$work/said")"
    exit 0
}

say() { # WHAT COLUMN UNIT
    local share
    share=$(ratio "$(median new "$2")" "$(median old "$2")")
    echo "$1 beside one Redis cluster, after $seconds s | $share times that of commit $short | $(instead "$2" "$3"); Redis itself: $(median new $(($2 + 2))) $3"
}

for _ in $(seq "${PAIRS:-3}"); do
    measure old "build/earlier/$short/build/ringleader"
    measure new "$program"
done
say 'CPU time' 1 s
say 'memory (PSS)' 2 MB
