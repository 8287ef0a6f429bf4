#!/bin/bash
# Messages of one election, everybody standing at once, against the theory.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh

count() { # MESSAGE TRACE: sent before the first lease
    awk -v m="\"message\":\"$1\"" '/"event":"lease"/ { exit } /"event":"send"/ && index($0, m) { n++ } END { print n + 0 }' "$2"
}
election() { # N RING...
    local n=$1
    shift
    printf 'nodes %d\nhop 100ms\nring %s\n0s expect leader A within 60s\n' "$n" "$*" > "$work/e.ring"
    "$program" run -q --engine sim --seed 1 --trace "$work/e.jsonl" "$work/e.ring" > "$work/out" || cat "$work/out" >&2
    if [ -s "$work/e.jsonl" ]; then count pre-vote "$work/e.jsonl"; else echo '?'; fi
    rm -f "$work/e.jsonl"
}
names() { printf '%s\n' A B C D E F G H I J | head -n "$1"; }
worst='' best=''
for n in 3 5 10; do
    # A node forwards what is better than itself, and A is best: where ids rise
    # along the ring tokens travel far, where they fall all but A's die at once.
    worst="$worst N=$n $(election "$n" $(names "$n")) ($((n * (n + 1) / 2)))"
    best="$best N=$n $(election "$n" $(names "$n" | sort -r)) ($((2 * n - 1)))"
done
echo "pre-vote messages, ids rising along the ring (theory n(n+1)/2) |$worst | counted in the simulator"
echo "pre-vote messages, ids falling along the ring (theory 2n-1) |$best | counted in the simulator"
