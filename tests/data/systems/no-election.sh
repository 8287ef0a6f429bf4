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
esac
