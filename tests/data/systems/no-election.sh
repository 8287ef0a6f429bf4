#!/bin/bash
# The nodes in $LEADERS always lead, and no other ever does. The argument selects how they report it.
leads() { [[ $LEADERS == *$NODE* ]]; }

# json_node [FIELD]
json_node() {
    while read -r line; do
        NODE=${line#*'"dest":"'} NODE=${NODE:0:1}
        leads && role=leader || role=follower
        echo '{"dest":"ringleader","body":{"type":"state",'"$1"'"role":"'$role'","wake_in_ms":1000,"memory":0}}'
    done
}

case $1 in
json) json_node ;;
json-terms) json_node '"term":1,' ;;
version) echo 'None 1' ;;
start) exec sleep 3600 ;;
state) while leads && echo leader || echo follower; do sleep 0.5; done ;;
write) while read -r number; do leads && echo "$number" >> "$SHARED_DIR/numbers" && echo yes || echo no; done ;;
read) cat "$SHARED_DIR/numbers" ;;
begins) leads && echo elected; exec sleep 3600 ;;
works) while leads; do echo "token $NUMBER"; sleep 0.2; done; exec sleep 3600 ;;
jobs)
    while leads; do
        [ "$job" = $EPOCHSECONDS ] || { job=$EPOCHSECONDS; echo "job $job"; }
        sleep 0.2
    done
    exec sleep 3600 ;;
esac
