#!/bin/bash
# deep: more failing allocations, and not only in the commands that read or write a trace.
# Injects allocation failures at each call site of each command (see fail.c).  The program must either report
# the failure and exit with 4, or be unaffected.
set -u
[ -z "${ALL:-}" ] || export MEMORY_VISITS=${MEMORY_VISITS:-3}
[ -z "${SAN:-}" ] || { echo "1..0 # SKIP a sanitizer allocates itself"; exit 0; }
# The output of each run is compared with that of the first, so it must not mention the load.
export RINGLEADER_ASSUME_QUIET=1
program=$(realpath "${RINGLEADER:-build/ringleader}")
here=$(mktemp -d)
trap 'rm -r "$here"' EXIT
${CC:-cc} -std=gnu23 -O1 -shared -fPIC -o "$here/fail.so" tests/stress/memory/fail.c 2> "$here/errors" ||
    { echo "1..0 # SKIP this is not the GNU C library"; exit 0; }
traces=$(realpath tests/data/traces)
. tests/oracles/logs/small.sh
(
    . tests/data/surveys/write.sh
    inputs=$(list options --repeat=2) survey "$(run kill 0 1 0)"
    survey "$(run kill 1 9 5 "$(kinds lost-writes)")"
) > "$here/pair"
cd "$here" || exit 1
nights
"$program" run -q --engine sim --seed 1 --trace t.jsonl --keep kept --format json leader-dies > results 2> errors
printf 'key y\nscreen -\n' > screen
head -n 60 t.jsonl > cut.jsonl
"$program" test --only random --seeds 1..6 --shard 1/2 --set fault-time=1s --format json > sums
"$program" test --only random --seeds 1..6 --shard 2/2 --set fault-time=1s --format json >> sums
printf 'key C L\nsleep 100ms\n' > clicks
printf 'pass 500ms\nkey W K\npass 1s\ntype ":restart"\nkey Enter\npass 100ms\n' > keys
mkdir -p night/a && echo 'leader  I lead as {me}' > own.logs && : > night/notes.md
printf 'Mar  5 07:08:0%s h x[1]: I lead as a\n' 3 2 > night/a/x.log && printf 'no end' >> night/a/x.log

# A node program that sends, stores and restarts from its memory.  A is the leader.
cat > node.sh << 'NODE'
while read -r line; do
    case $line in *'"init"'*) echo '{"dest":"ringleader","body":{"type":"init_ok"}}' ;; esac
    case $line in
    *'"node_id":"A"'* | *'"memory":"leader"'*) role=leader ;;
    *'"init"'* | *'"memory":"follower"'*) role=follower ;;
    esac
    echo '{"dest":"ringleader","body":{"type":"store","value":1}}'
    case $line in *'"wake"'*) echo '{"dest":"A","body":{"type":"beat"}}' ;; esac
    echo '{"dest":"ringleader","body":{"type":"state","role":"'$role'","memory":"'$role'","wake_in_ms":9}}'
done
NODE
# a few lines with a cause, an obstacle and a line that no rule knows
printf '> 2026-03-01 10:00:0%s\n' '1,000 ERROR: Error communicating with DCS' '2,000 INFO: Lock owner: None; I am a' \
    '3,000 INFO: My wal position exceeds maximum replication lag' '4,000 WARNING: something else' > paste.log
# for a test, which goes on for seconds after its faults
sed 's/_ms":9/_ms":400/' node.sh > slow-node.sh
# in real time, a run of a fixed length may end before a node has answered
echo '20ms expect leader within 15s' > led.ring

run_command() { # NUMBER COMMAND
    local input=/dev/null verdict=ok
    [[ $2 != explain* ]] || input=ash.log
    # shellcheck disable=SC2086
    LD_PRELOAD=$here/fail.so "$program" $2 < $input || { verdict='not ok'; : > "$here/failed"; }
    echo "$verdict $1 - ${2//$traces\//}"
}

# Commands that save a failure or run node programs come last and run in parallel.
count=0
while read -r command; do
    [[ -n ${ALL:-} || $command == *.jsonl* && $command != *--keep* ]] || continue
    count=$((count + 1))
    if [[ $command == *node.sh ]]; then
        run_command $count "$command" > parallel.$count 2>&1 &
    elif [[ $command == *'--keep .'* ]]; then
        (mkdir $count && cd $count && run_command $count "$command") > parallel.$count 2>&1 &
    else
        run_command $count "$command"
    fi
done << COMMANDS
explain --format json kept cut.jsonl
explain --format tap cut.jsonl
explain -q --format junit $traces/violates_single_leader.jsonl
explain --at 2s t.jsonl
explain -vv t.jsonl
explain --format json results
t.jsonl --at 2s --no-terminal --keys screen
run --engine sim --seed 1 --trace o.jsonl first-election
run --engine sim --seed 1 --format json first-election
run -q --engine threads -n 2 --format tap led.ring
run -q --engine sim --seed 1 --report o.html --report o.md leader-dies
test --only random --seeds 1..3 -q --set fault-time=1s
test --only scenarios -n 3 --quorum none
explain --report o.md pair
explain -q sums
explain --format json sums
test --only model -n 2 -q
help nodes
explain --rules own.logs night
explain --line hello
explain paste.log
explain --report o.md t.jsonl
explain t.jsonl
list events
run --engine sim --with as-is --with nodes=4 first-election
--no-terminal --engine sim --seed 7 --keys keys
--no-terminal --engine sim --seed 7 --keys clicks -n 2 --compare quorum=none
explain --report o.md - birch.log
list properties
test --only random --seeds 1..2 --break vote-timeout -n 2 -q --keep . --set shrink=no
test --only random --seeds 1..1 --break vote-timeout -n 2 -q --keep . --report o.md
test --only model -n 2 --break vote-timeout --trace o.jsonl --keep .
run --format json --engine sim --seed 1 -n 2 led.ring -- sh node.sh
run -q -n 2 --format tap led.ring -- sh node.sh
test --only random -q --seeds 1..1 -n 2 --set fault-time=5ms -- sh slow-node.sh
test --only model -q -n 2 --set states=200 -- sh node.sh
COMMANDS
wait
cat parallel.*
echo "1..$count"
[ ! -e failed ]
