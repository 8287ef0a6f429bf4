#!/bin/sh
# usurper.sh TERM: A leads in term 5, and never steps down.  Once B has been restarted, it leads in TERM.
while read -r line; do
    case $line in *'"init"'*)
        role=follower term=5
        case $line in
        *'"node_id":"A"'*) role=leader ;;
        *'"life":1'*) ;;
        *'"node_id":"B"'*) role=leader term=$1 ;;
        esac
        echo '{"dest":"ringleader","body":{"type":"init_ok","in_reply_to":1}}'
    esac
    printf '{"dest":"ringleader","body":{"type":"state","role":"%s","term":%d}}\n' "$role" "$term"
done
