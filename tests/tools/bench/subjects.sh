#!/bin/bash
# What the table of a subject costs the simulator and the model checker, beside the last commit
# without it.  Each figure is the median of PAIRS alternating pairs (default 7).
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=90cade7b
TIMEFORMAT='%U %S %R'

build_commit "$commit" || exit 0

for words in 'sweep --seeds 1..1000' 'check -n 3 --quorum majority --kills 1 --pauses 1'; do
    read -ra command <<< "$words --jobs 1 -q"
    rm -f "$work"/{old,new}
    for _ in $(seq "${PAIRS:-7}"); do
        { time "build/earlier/${commit:0:7}/build/ringleader" "${command[@]}" &> /dev/null; } 2>> "$work/old" || exit
        { time "$program" "${command[@]}" &> /dev/null; } 2>> "$work/new" || exit
    done
    echo "\`$words\`, user CPU | $(gain 1) times as fast as commit ${commit:0:7} | $(instead 1 s)"
done
