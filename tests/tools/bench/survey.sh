#!/bin/bash
# `survey` with its rows side by side, in wall time, with default timeouts.  It needs a quiet machine.
#
# PARTS='redis etcd' measures only these:
#   redis   the time and the table of `survey redis`, beside those of the commit below
#   etcd    ten rows of `survey etcd`, beside the same with --jobs 1
#   store   all of `survey --store redis`, beside the row `kill` alone
# REUSE=1 takes the surveys of the earlier commit and those with --jobs 1 from the last time, and says so.
# EARLIER=PROGRAM is a build of that commit, if you have one.
#
# The JSON, the stderr and the seconds of each survey stay in build/bench/survey.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
export LC_ALL=C
commit=2ccc7c016b10386f9e73577e85bf0b985f7359f7
short=${commit:0:7}
earlier=${EARLIER:-build/earlier/$short/build/ringleader}
kept=build/bench/survey
same_table=tests/tools/bench/same_table.py

ten_faults=kill,shutdown,partition,partition-outbound,partition-inbound,pause,hung-disk,follower-partition,link-cut,kill-all

# measure NAME PROGRAM ARGUMENT...: one survey.  Unless it has measured all its rows, it gets no
# NAME.seconds, and a row says why.
measure() {
    local name=$1 file=$kept/$1 began=$EPOCHREALTIME code
    rm -f "$file.seconds"
    echo "make bench: survey ${*:3} ($name)" >&2
    env -C "$work" "$(realpath "$2")" survey --format json "${@:3}" > "$file.json" 2> "$file.stderr"
    code=$?

    # 1 and 3 are verdicts.
    if [[ $code != [013] ]] || [ "$(rows "$name")" = 0 ] || grep -q '"not_measured":\["\|"complete":false\|"cause":"error"' "$file.json"; then
        echo "the survey $name | not measured | it is incomplete, with exit code $code: see $file.json and .stderr"
        return 1
    fi
    awk -v from="$began" -v to="$EPOCHREALTIME" 'BEGIN { printf "%.1f\n", to - from }' > "$file.seconds"
}

# Like measure, for a survey that REUSE=1 does not repeat.
baseline() {
    if [ "${REUSE:-0}" = 1 ] && [ -s "$kept/$1.seconds" ]; then
        touch "$work/reused"
    else
        measure "$@"
    fi
}

reused() { [ ! -e "$work/reused" ] || echo '; with surveys from an earlier run (REUSE=1)'; }
seconds() { cat "$kept/$1.seconds"; }
rows() { grep -o '"old_leader":' "$kept/$1.json" | wc -l; }
described() { echo "$(seconds "$1") s for $(rows "$1") rows ($(grep -o '"machine_busy":true' "$kept/$1.json" | wc -l) marked as busy)"; }
has_earlier() { [ -n "${EARLIER:-}" ] || build_commit "$commit"; }

# compare_tables NAME WHAT PROGRAM ARGUMENT...: holds the survey NAME against NAME-other-1.  A row that
# differs by more than a tenth is played by that other command up to twice more.
compare_tables() {
    local files=("$kept/$1.json" "$kept/$1-other-1.json") run faults
    for run in 2 3; do
        faults=$($same_table --undecided "${files[@]}")
        [ -n "$faults" ] || break
        measure "$1-other-$run" "${@:3}" --only "$faults" || break
        files+=("$kept/$1-other-$run.json")
    done
    echo "its table, beside that of $2 | $($same_table "${files[@]}")$(reused)"
}

beside_kill() { # NAME WHAT ARGUMENT...
    local whole_s kill_s limit_s
    measure "$1-kill" "$program" --only kill "${@:3}" && measure "$1" "$program" "${@:3}" || return
    whole_s=$(seconds "$1") kill_s=$(seconds "$1-kill")
    limit_s=$(awk -v kill_s="$kill_s" 'BEGIN { printf "%.1f", 1.5 * kill_s + 15 }')
    echo "\`$2\`, all rows | $(ratio "$whole_s" "$kill_s") times the row \`kill\` alone (target: at most $(ratio "$limit_s" "$kill_s")) | $(described "$1"), $kill_s s for \`kill\`; 1.5 times that plus 15 s is $limit_s s"
}

part_redis() {
    has_earlier && baseline redis-other-1 "$earlier" redis && measure redis "$program" redis || return
    echo "\`survey redis\` | $(ratio "$(seconds redis)" "$(seconds redis-other-1)") times as long as commit $short (target: at most 1.25) | $(described redis) instead of $(described redis-other-1)$(reused)"
    compare_tables redis "commit $short" "$earlier" redis
}

part_etcd() {
    local survey=("$program" etcd --set links=1)
    baseline etcd-other-1 "${survey[@]}" --jobs 1 --only $ten_faults && measure etcd "${survey[@]}" --only $ten_faults || return
    echo "\`survey etcd\`, ten rows | $(ratio "$(seconds etcd-other-1)" "$(seconds etcd)") times sooner than with \`--jobs 1\` (target: 4) | $(described etcd) instead of $(described etcd-other-1)$(reused)"
    compare_tables etcd '`--jobs 1`' "${survey[@]}" --jobs 1
}

part_store() {
    local python=python3
    $python -c 'import redis' 2> /dev/null || python=/usr/bin/python3 # which has Debian's packages
    beside_kill store 'survey --store redis' --store redis --works 'processing batch' -- $python "$PWD/assets/services/worker-mended.py"
}

all='redis store etcd'
for part in ${PARTS:-}; do
    [[ " $all " == *" $part "* ]] || { echo "make bench: survey has no part $part; there are: $all" >&2; exit 2; }
done

mkdir -p "$kept"
for part in ${PARTS:-$all}; do
    rm -f "$work/reused"
    "part_$part" || true # a part that fails says so in its row
done
