#!/bin/sh
# system: A usurper
#
# usurper.sh VERB TERM [stubborn]
#
# A leads in term 5, and never steps down.  Once B has been restarted, it leads in TERM, and takes
# all writes, unless A is `stubborn` and goes on taking those of its own client.
# With the verb `node` it speaks the node protocol, and with `work` it prints a line where it would
# take a write.  The other verbs are those of a system.

# take_role HAS_RESTARTED
take_role() {
    role=follower term=5
    if [ "$NODE" = A ]; then role=leader; fi
    if [ "$NODE" = B ] && $1; then role=leader term=$new_term; fi
}

new_term=$2
case $1 in
node)
    while read -r line; do
        case $line in *'"init"'*)
            NODE=${line#*'"node_id":"'} && NODE=${NODE%%'"'*}
            case $line in *'"life":1'*) take_role false ;; *) take_role true ;; esac
            echo '{"dest":"ringleader","body":{"type":"init_ok","in_reply_to":1}}'
        esac
        printf '{"dest":"ringleader","body":{"type":"state","role":"%s","term":%d}}\n' $role "$term"
    done ;;
version) echo 'Usurper 1' ;;
start) exec sleep 1000 ;;
state)
    if [ -e "$NODE_DIR/ran" ]; then take_role true; else take_role false; fi
    : > "$NODE_DIR/ran"
    : > "$SHARED_DIR/$role-$NODE"
    while echo "$role $term"; do sleep 0.2; done ;;
work)
    while sleep 0.2; do
        if [ -e "$SHARED_DIR/leader-B" ]; then worker=B; else worker=A; fi
        if [ "$NODE" = $worker ] || [ "$NODE $3" = 'A stubborn' ]; then echo working; fi
    done ;;
write)
    while read -r number; do
        echo "$number" >> "$SHARED_DIR/numbers"
        if [ -e "$SHARED_DIR/leader-B" ] && [ "$NODE $3" != 'A stubborn' ]; then echo yes B; else echo yes A; fi
    done ;;
read) cat "$SHARED_DIR/numbers" ;;
*) exit 2 ;;
esac
