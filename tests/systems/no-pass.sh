#!/bin/bash
# no-pass.sh COMMAND LEADERS [PATTERN]: runs `survey` or `test` on no-election.sh through each
# matching interface.
# Prints each interface's name, after NOT unless it was rejected for an expected reason.
export LEADERS=$2
it=$PWD/tests/data/systems/no-election.sh store="--store tests/data/systems/idle-store.sh" directory=$1-$2
mkdir "$directory"
sed '1a # system: No election' "$it" > "$directory/file"
chmod +x "$directory/file"

ways() {
    cat << END
json         -- $it json
json-terms   -- $it json-terms
state        --state '$it state' -- $it start
client       --state '$it state' --client $it -- $it start
file         -- $directory/file
app          --app 'while echo served; do sleep 0.2; done' --works served -- $directory/file
works        --works token -- $it works
begins       --begins elected --ends deposed -- $it begins
store-works  $store --works token -- $it works
store-begins $store --begins elected --ends deposed -- $it begins
store-token  $store --works 'token (?P<token>\d+)' -- $it works
store-job    $store --works 'job (?P<job>\d+)' --every 1s -- $it jobs
END
}

case $LEADERS in
ABC) reasons='split brain|same term|one leader|agree on a leader|at the same time|concurrently|token|job' ;;
A) reasons='took over|no leader within|expectation|no run reached a verdict' ;;
*) reasons='no line|no output line|no leader|not recover|expectation' ;;
esac

try() {
    local options='--only kill --set fault-time=1s,failover=1s,wait-timeout=15s'
    [ "$1" = survey ] || options='--seed 1 --set shrink=no,failover=1s,wait-timeout=15s'
    [[ $1$2 != testjson* ]] || options='--seeds 1..3 --set shrink=no'

    eval "ringleader $1 -q -n 3 -j 1 --keep $directory/$2.saved $options $3" > "$directory/$2.out" 2>&1 < /dev/null
    if [[ $? = [123] ]] && grep -qE "^(FAIL|INCONCLUSIVE|ERROR).*($reasons)|for a node program, use" "$directory/$2.out"; then
        echo "$2"
    else
        echo "NOT $2: $(grep -E '^(PASS|FAIL|INCONCLUSIVE|ERROR|ringleader)' "$directory/$2.out" | tail -n 1)"
    fi
}

ways | grep -E "^(${3:-.*}) " | while read -r name way; do try "$1" "$name" "$way" & done | sort | paste -s -d ' '
