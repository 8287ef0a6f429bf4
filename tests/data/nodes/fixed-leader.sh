# A node program in which A always leads and the others follow.
while read -r line; do
    case $line in
    *'"type":"init"'*)
        echo '{"dest":"ringleader","body":{"type":"init_ok","in_reply_to":1}}'
        role=follower
        case $line in *'"node_id":"A"'*) role=leader ;; esac
        echo "I am a $role" >&2
        ;;
    esac
    echo '{"dest":"ringleader","body":{"type":"state","role":"'$role'","leader":"A","why":"I was told so"}}'
done
