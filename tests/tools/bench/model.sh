#!/bin/bash
# Measures the model checker with one and two jobs, against its upper bound: random inserts of as many
# fingerprints into a plain hash table.
set -eu
. tests/tools/bench/lib.sh
bounds=(-n 3 --quorum majority --set kills=1,losses=1,partitions=1)

field() { sed -n "s/.*\"$1\":\([0-9.]*\).*/\1/p" "$work/$2"; }       # NAME JOBS
rate() { ratio "$(field transitions "$1")" "$(field search_us "$1")"; } # JOBS

for jobs in 1 2; do
    "$RINGLEADER" test --only model "${bounds[@]}" --jobs $jobs --format json > "$work/$jobs"
done
states=$(field states 1) transitions=$(field transitions 1) one=$(rate 1) two=$(rate 2)
inserts=$("$BUILD/tests/tools/bench/inserts" "$states" "$transitions")

echo "\`test --only model ${bounds[*]}\`, one job | $one million transitions/s | $states states, $transitions transitions"
echo "the same, two jobs | $two million transitions/s | $(ratio "$two" "$one") times one job"
echo "memory for each state | $(ratio "$(field bytes 2)" "$states") bytes | table, entries and frontier at their most"
echo "random inserts into a plain table, one core | $inserts million/s | the model checker does $(ratio "$one" "$inserts") of that"
