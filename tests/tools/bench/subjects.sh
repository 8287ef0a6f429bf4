#!/bin/bash
# What the table of a subject costs the model checker, beside the last commit
# without it.  Each figure is the median of PAIRS alternating pairs (default 7).
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=90cade7b
TIMEFORMAT='%U %S %R'

build_commit "$commit" || exit 0

for words in 'test --only model -n 3 --quorum majority --set kills=1,pauses=1'; do
    read -ra command <<< "$words --jobs 1 -q"
    read -ra earlier <<< "$(as_options "${command[*]}")"
    rm -f "$work"/{old,new}
    for _ in $(seq "${PAIRS:-7}"); do
        { time "build/earlier/${commit:0:7}/build/ringleader" "${earlier[@]}" &> /dev/null; } 2>> "$work/old" || exit
        { time "$program" "${command[@]}" &> /dev/null; } 2>> "$work/new" || exit
    done
    echo "\`$words\`, user CPU | $(gain 1) times as fast as commit ${commit:0:7} | $(instead 1 s)"
done
