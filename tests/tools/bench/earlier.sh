#!/bin/bash
# The model checker beside a build of an earlier commit, made from this repository's history.
# Each figure is the median of PAIRS alternating pairs (default 3; then it takes over 20 minutes).
# PARTS='row jobs' measures only these.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2ea4cd5d8cc2ce3e342b1d8383e45a72978a6087
short=${commit:0:7}
source=build/earlier/$short
earlier=$source/build/ringleader # it calls pauses "stalls"
pairs=${PAIRS:-3}
slowest='test --only model -n 3 --quorum majority --set kills=1,pauses=1,liveness'

build_commit "$commit" || exit 0

# measure NAME COMMAND: runs it, with its output in $work/NAME.json, and appends to $work/NAME
# "wall seconds, user seconds (with its children), peak resident MB".
measure() {
    python3 - "$work/$1" "$2" << 'EOF'
import os, subprocess, sys, time
name, command = sys.argv[1:]
began = time.monotonic()
with open(name + ".json", "w") as out:
    usage = os.wait4(subprocess.Popen(command.split(), stdout=out).pid, 0)[2]
megabytes = usage.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)
with open(name, "a") as out:
    print(f"{time.monotonic() - began:.3f} {usage.ru_utime:.3f} {megabytes:.0f}", file=out)
EOF
}
alternate() { # OLD NEW: two commands
    rm -f "$work/old" "$work/new"
    for _ in $(seq "$pairs"); do
        measure old "$1"
        measure new "$2"
    done
}
counted() { echo "$(field "$1" "$work/new.json") $1 instead of $(field "$1" "$work/old.json")"; }

instructions() { # NAME COMMAND
    # shellcheck disable=SC2086
    valgrind --tool=callgrind --callgrind-out-file="$work/calls" $2 > "$work/$1.json" 2> /dev/null
    sed -n 's/^\(summary\|totals\): //p' "$work/calls" | head -n 1
}
count() { # OPTIONS: for both programs
    if ! command -v valgrind > /dev/null; then
        echo "\`$1\`, instructions | not measured | valgrind is not installed"
        return
    fi
    local old new
    old=$(instructions old "$earlier $(as_options "${1/pauses/stalls}") --jobs 1 --format json")
    new=$(instructions new "$program $1 --jobs 1 --format json")
    echo "\`$1\`, instructions | $(ratio "$old" "$new") times fewer | $((new / 1000000)) million instead of $((old / 1000000)) million, callgrind"
}

part_row() {
    alternate "$earlier $(as_options "${slowest/pauses/stalls}") --jobs 1 --format json" "$program $slowest --jobs 1 --format json"
    echo "\`$slowest\`, user CPU | $(gain 2) times less than commit $short | $(instead 2 s); $(counted states), $(counted transitions)"
    count 'test --only model -n 3 --quorum majority --set kills=0,pauses=1,liveness'
}

part_jobs() {
    alternate "$program $slowest --jobs 1 --format json" "$program $slowest --jobs 2 --format json"
    echo "\`$slowest\`, two jobs | $(gain 1) times as fast as one | $(instead 1 s) of wall time"
}

# That commit had no duplicates for programs.  Both get the same Python command, not the gallery's
# name, so that they start it alike.
part_raft() {
    local python raft
    python=$(python3 -c 'import sys; print(sys.executable)')
    raft="--jobs 1 --format json -- $python assets/nodes/raft.py"
    alternate "$earlier check -n 4 $raft" "$program test --only model -n 4 --set duplicates=0 $raft"
    echo "\`test --only model -n 4 -- raft\`, user CPU with that of the nodes | $(gain 2) times less than commit $short | $(instead 2 s); $(counted states)"
}

part_prevote() {
    rm -f "$work/new"
    for _ in $(seq "$pairs"); do measure new "$program test --only model -n 3 --format json -- perl tests/data/nodes/large/pre-vote.pl"; done
    echo "\`test --only model -n 3\` of a Raft with pre-vote | $(median new 1) s | $(grep -o '"complete":[a-z]*' "$work/new.json" | tail -n 1), $(field states "$work/new.json") states; commit $short comes to no end, and is not run"
}

rows_of() { # NAME COMMAND TABLE
    rm -f "$work/rows"
    sed -n 's/^| `\(-n [^`]*\)`.*/\1/p' "$3" | while IFS= read -r row; do
        [ "$1" != new ] || row=$(sed -E 's/stalls/pauses/; s/--(hop|lease) /--\1-ticks /g; s/--([a-z-]+) ([^- ]+)/--\1=\2/g; s/--([^q])/--set \1/g' <<< "$row")
        measure rows "$2 $row --format json"
        echo "$row $(grep -oE '"(violations|failed)":[0-9]*' "$work/rows.json")"
    done > "$work/$1.verdicts"
    awk '{ wall += $1; user += $2; if ($3 > peak) peak = $3 } END { print wall, user, peak }' "$work/rows" >> "$work/$1"
}
say_rows() { # WHICH
    echo "$1, wall time | $(gain 1) times less than commit $short | $(instead 1 s), $(wc -l < "$work/new.verdicts") rows and $(wc -l < "$work/old.verdicts"); $(cat "$work"/{old,new}.verdicts | grep -vc ':0$') of them violated"
    echo "the same, user CPU | $(gain 2) times less | $(instead 2 s)"
    echo "the same, peak resident memory | $(gain 3) times less | $(instead 3 MB)"
}
# The earlier commit runs the rows of its own table, two of which stop at a limit.  This one runs
# the same, and then those of today's table, which has more.
part_prove() {
    rm -f "$work"/{old,new,today}
    for _ in $(seq "$pairs"); do
        rows_of old "$earlier check" "$source/tests/oracles/prove/README.md"
        rows_of new "$program test --only model" "$source/tests/oracles/prove/README.md"
        rows_of today "$program test --only model" tests/oracles/prove/README.md
    done
    say_rows "that commit's rows of \`make prove\` in which nothing is broken"
    mv "$work/today" "$work/new"
    mv "$work/today.verdicts" "$work/new.verdicts"
    say_rows "today's rows beside those"
    echo "the longest of today's rows | $(cut -d' ' -f1 "$work/rows" | sort -g | tail -n 1) s | wall time, with a job for each core"
}

for part in ${PARTS:-row jobs raft prevote prove}; do "part_$part"; done
