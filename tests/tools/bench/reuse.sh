#!/bin/bash
# Runs with random faults for each CPU second, of a real library that reports no `memory`, beside an
# earlier commit that starts a process for each life.  That takes about half an hour; SEEDS=40 plays
# fewer than 400 seeds, and OLD_SEEDS=20 fewer with the earlier commit alone.
#
# pysyncobj-node.py is the fixed workload of this measurement, and no example: do not change it.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
commit=2ccc7c016b10386f9e73577e85bf0b985f7359f7
short=${commit:0:7}
python=${PYTHON:-/usr/bin/python3}
seeds=${SEEDS:-400}
old_seeds=${OLD_SEEDS:-$seeds}
what='random runs of PySyncObj for each CPU second'

if ! "$python" -c 'import pysyncobj' 2> /dev/null; then
    echo "$what | not measured | $python lacks it: install python3-pysyncobj, or set PYTHON"
    exit 0
fi
build_commit "$commit" || exit 0

# measure SEEDS COMMAND...: prints the CPU seconds of a run, with those of all node processes.
measure() {
    local count=$1 TIMEFORMAT='%U %S'
    shift
    if ! { time "$@" -n 3..5 --seeds "1..$count" --jobs 1 -- \
        "$python" tests/tools/bench/pysyncobj-node.py store tcp hash > "$work/said" 2>&1; } 2> "$work/time"; then
        cat "$work/said" >&2
        return 1
    fi
    awk -v count="$count" '{ printf "%.3f", ($1 + $2) / count }' "$work/time"
}

old=$(measure "$old_seeds" "build/earlier/$short/build/ringleader" sweep) || exit
new=$(measure "$seeds" "$program" test --only random) || exit
echo "$what | $(ratio "$old" "$new") times as many as commit $short | $new s for a run instead of $old s, user and system, of all processes; $seeds seeds beside $old_seeds, 3 to 5 nodes, one job"
