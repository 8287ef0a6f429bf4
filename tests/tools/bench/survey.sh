#!/bin/bash
# `survey` with its rows side by side, in wall time, with default timeouts.  It needs a quiet machine.
#
# PARTS='redis etcd' measures only these:
#   redis, etcd   the ten faults of the commit below beside that commit, and the table beside that of --jobs 1
#   whole, store  all of `survey redis`, or of `survey --store redis`, beside the row `kill` alone
# TABLES=0 does not compare the tables, which takes most of the time.
# REUSE=1 takes the surveys of the earlier commit and those with --jobs 1 from the last time, and says so.
# EARLIER=PROGRAM is a build of that commit, if you have one.
#
# The JSON, the stderr and the seconds of each survey stay in build/bench/survey.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
export LC_ALL=C
commit=2873b38aae828ac43815a81d34015e0459f19c72
short=${commit:0:7}
earlier=${EARLIER:-build/earlier/$short/build/ringleader}
kept=build/bench/survey
same_table=tests/tools/bench/same_table.py

# Both builds have these faults.  Since that commit, link-cut has got a row for each link that differs,
# of which --links 1 keeps the one that it had.
ten_faults=kill,shutdown,partition,partition-outbound,partition-inbound,pause,hung-disk,follower-partition,link-cut,kill-all

# measure NAME PROGRAM ARGUMENT...: one survey.  Unless it has measured all its rows, it gets no
# NAME.seconds, and a row says why.
measure() {
    local name=$1 file=$kept/$1 began=$EPOCHREALTIME code
    rm -f "$file.seconds"
    echo "make bench: survey ${*:3} ($name)" >&2
    "$2" survey --format json "${@:3}" > "$file.json" 2> "$file.stderr"
    code=$?

    # 1 and 3 are verdicts.
    if [[ $code != [013] ]] || [ "$(rows "$name")" = 0 ] || grep -q '"not_measured":\["' "$file.json"; then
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
rows() { grep -o '"fault":' "$kept/$1.json" | wc -l; }
described() { echo "$(seconds "$1") s for $(rows "$1") rows ($(grep -o '"machine_busy":true' "$kept/$1.json" | wc -l) marked as busy)"; }
has_earlier() { [ -n "${EARLIER:-}" ] || build_commit "$commit"; }

# compare_tables SYSTEM: a row that differs by more than a tenth is played alone up to twice more.
compare_tables() {
    local files=("$kept/$1.json" "$kept/$1-alone-1.json") run faults
    baseline "$1-alone-1" "$program" "$1" --jobs 1 --links 1 --only $ten_faults || return
    echo "the same, beside \`--jobs 1\` | $(ratio "$(seconds "$1-alone-1")" "$(seconds "$1")") times sooner | that takes $(described "$1-alone-1")$(reused)"

    for run in 2 3; do
        faults=$($same_table --undecided "${files[@]}")
        [ -n "$faults" ] || break
        measure "$1-alone-$run" "$program" "$1" --jobs 1 --links 1 --only "$faults" || break
        files+=("$kept/$1-alone-$run.json")
    done
    echo "its table, beside that of \`--jobs 1\` | $($same_table "${files[@]}")$(reused)"
}

beside_earlier() { # SYSTEM TARGET EARLIER_SECONDS HOW
    measure "$1" "$program" "$1" --links 1 --only $ten_faults || return
    echo "\`survey $1\`, ten rows | $(ratio "$3" "$(seconds "$1")") times sooner than commit $short (target: $2) | $(described "$1") instead of $3 s, $4$(reused)"
    [ "${TABLES:-1}" = 0 ] || compare_tables "$1"
}

beside_kill() { # NAME WHAT ARGUMENT...
    local whole_s kill_s limit_s
    measure "$1-kill" "$program" --only kill "${@:3}" && measure "$1" "$program" "${@:3}" || return
    whole_s=$(seconds "$1") kill_s=$(seconds "$1-kill")
    limit_s=$(awk -v kill_s="$kill_s" 'BEGIN { printf "%.1f", 1.5 * kill_s + 15 }')
    echo "\`$2\`, all rows | $(ratio "$whole_s" "$kill_s") times the row \`kill\` alone (target: at most $(ratio "$limit_s" "$kill_s")) | $(described "$1"), $kill_s s for \`kill\`; 1.5 times that plus 15 s is $limit_s s"
}

# Redis mostly waits, so the earlier rows are timed side by side.  Only their starts are kept apart.
part_redis() {
    local fault sum_s files=()
    has_earlier || return
    for fault in kill clean-stop cut mute deaf frozen hung-disk follower-cut link-cut kill-all; do # as that build names them
        baseline "redis-earlier-$fault" "$earlier" redis --only "$fault" &
        files+=("$kept/redis-earlier-$fault.seconds")
        sleep 2
    done
    wait

    sum_s=$(awk '{ sum += $1 } END { print sum }' "${files[@]}" 2> /dev/null) || return
    beside_earlier redis 8 "$sum_s" 'the sum of its ten rows'
}

# Ten etcd clusters would slow each other down.
part_etcd() {
    has_earlier && baseline etcd-earlier "$earlier" etcd || return
    beside_earlier etcd 4 "$(seconds etcd-earlier)" 'for ten rows in turn'
}

part_whole() {
    beside_kill whole 'survey redis' redis
}

part_store() {
    local python=python3
    $python -c 'import redis' 2> /dev/null || python=/usr/bin/python3 # which has Debian's packages
    beside_kill store 'survey --store redis' --store redis --works 'processing batch' -- $python assets/services/worker-mended.py
}

all='redis whole store etcd'
for part in ${PARTS:-}; do
    [[ " $all " == *" $part "* ]] || { echo "make bench: survey has no part $part; there are: $all" >&2; exit 2; }
done

mkdir -p "$kept"
for part in ${PARTS:-$all}; do
    rm -f "$work/reused"
    "part_$part" || true # a part that fails says so in its row
done
