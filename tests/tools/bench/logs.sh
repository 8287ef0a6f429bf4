#!/bin/bash
# `outage` beside the trial in Python that it was made after (trial/), on the same files: the whole
# process, in seconds of the processor.
set -u
cd "$(dirname "$0")/../../.." || exit 2
. tests/tools/bench/lib.sh
here=tests/tools/bench
export PYTHONDONTWRITEBYTECODE=1

seconds() { # TIMES COMMAND...: of one run; nothing if it fails
    local times=$1 TIMEFORMAT='%U %S' spent i
    shift
    "$@" > /dev/null 2>&1
    [ $? -le 1 ] || return
    spent=$({ time for ((i = 0; i < times; i++)); do "$@" > /dev/null 2>&1; done; } 2>&1)
    awk -v times="$times" '{ print ($1 + $2) / times }' <<< "$spent"
}
compare() { # WHAT FILE...
    local what=$1 ours theirs
    shift
    ours=$(seconds 20 "$program" outage "$@") theirs=$(seconds 1 python3 $here/trial/logs.py "$@")
    awk -v what="$what" -v bytes="$(cat "$@" | wc -c)" -v ours="$ours" -v theirs="$theirs" 'BEGIN {
        if (ours == "" || theirs == "") { print "`outage`, " what " | not measured | one of the two failed"; exit }
        printf "`outage`, %s | %.0f times the trial | %.2f MB in %.1f ms, the trial in %.2f s\n",
            what, theirs / ours, bytes / 1e6, ours * 1000, theirs }'
}

for series in etcd etcd-json redis zookeeper consul mongodb rabbitmq nats kubernetes keepalived; do
    mkdir "$work/$series"
    cp tests/logs/series/$series/*.log.gz "$work/$series"
    gzip -d "$work/$series"/*.gz
    compare "the series $series" "$work/$series"/*.log
done
for series in etcd etcd-json zookeeper mongodb; do
    mkdir "$work/$series/long"
    for file in "$work/$series"/*.log; do
        $here/long_log.py 4000000 < "$file" > "$work/$series/long/${file##*/}"
    done
    compare "$series behind weeks of nothing" "$work/$series/long"/*.log
done
