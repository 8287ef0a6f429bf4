#!/bin/sh
# A leads from the start. The others follow, but also claim leadership when they get `stand`.
# With the argument `sometimes`, they do so only if the seed of that message is even.
state='"role":"follower","leader":"A"'
while read -r line; do
    case $1$line in
    sometimes*'"seed":'*[13579]',"body":{"type":"stand"'*) ;;
    *'"node_id":"A"'* | *'"stand"'*) state='"role":"leader","lease_ms":60000' ;;
    esac
    echo "{\"dest\":\"ringleader\",\"body\":{\"type\":\"state\",$state}}"
done
