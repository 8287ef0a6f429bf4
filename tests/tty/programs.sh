#!/bin/bash
# Runs small shell programs as nodes in real time, in tmux and without a terminal, and checks that no node
# process survives however ringleader ends.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/tty/lib_tmux.bash

# A leads, and B does when it has heard nothing from A for a while.
cat > node << 'N'
say() { echo "{\"dest\":\"$1\",\"body\":{$2}}"; }
while read -r line; do
    case $line in
    *'"type":"init"'*)
        me=${line#*'"node_id":"'} me=${me%%'"'*}
        say ringleader '"type":"init_ok"'
        [ $me = A ] && say ringleader '"type":"state","role":"leader","wake_in_ms":100'
        [ $me = B ] && say ringleader '"type":"state","wake_in_ms":2000' ;;
    *'"type":"wake"'*)
        [ $me = A ] && say B '"type":"beat"'
        say ringleader '"type":"state","role":"leader","wake_in_ms":100' ;;
    *'"type":"beat"'*)
        say ringleader '"type":"state","leader":"A","wake_in_ms":2000' ;;
    esac
done
N
# This program starts children outside its process group, and ignores EOF on stdin.
cat > parent << 'N'
read -r line
echo '{"dest":"ringleader","body":{"type":"init_ok"}}'
sleep "$long" &
setsid sleep "$long" &
trap '' TERM HUP
while :; do sleep "$long"; done
N

tm new-session -d -s it -x 120 -y 40 "'$program' -n 3 -- sh node; echo ended \$?; exec sleep 600"
see 'A leads'
tap_result $? "the dashboard shows who leads"
tm send-keys -t it K
see 'B leads'
tap_result $? "K kills a process, and another leads"
tm send-keys -t it ' '
see STOPPED && tm send-keys -t it q && see 'ended 0'
tap_result $? "it ends"
tm kill-session -t it

# shellcheck disable=SC2317
stand() { [ "$(sleepers | sed 's/cmdline/stat/' | xargs -r grep -ls "(sleep) $1" | wc -l)" -eq 3 ]; }
cat > clock << 'N'
read -r line
echo '{"dest":"ringleader","body":{"type":"init_ok"}}'
echo '{"dest":"ringleader","body":{"type":"state","role":"leader"}}'
exec sleep "$long"
N
tm new-session -d -s it -x 120 -y 40 "exec bash --norc"
tm send-keys -t it "'$program' -n 3 -- sh clock" Enter
# A program counts as having its own clock once it has asked for no wake in its first 0.2 s.  The
# answer to a key shows that the dashboard has had a turn since then.
see 'SPLIT BRAIN' && sleep 0.3 && tm send-keys -t it '~' && see 'this key does nothing' &&
    within 20 stand S && tm send-keys -t it C-z && see Stopped && within 20 stand T
tap_result $? "Ctrl-Z stops programs with a clock of their own, too"
tm send-keys -t it fg Enter && within 20 stand S && see 'SPLIT BRAIN'
tap_result $? "they resume with ringleader"
tm send-keys -t it q && within 20 are 0
tap_result $? "and exit with ringleader"
tm kill-session -t it

tm new-session -d -s it -x 120 -y 40 "'$program' -n 3 -- sleep $long; echo ended \$?; exec sleep 600"
within 20 are 3 && tm send-keys -t it q && see 'ended 0' && ! shows 'violated the protocol'
tap_result $? "keys are handled while programs start"
within 20 are 0
tap_result $? "and nothing of them is left"

"$program" run -q --time 1000s -n 3 leader-dies -- sh parent > /dev/null 2>&1 &
within 20 are 9
tap_result $? "three programs have three children each"
kill -KILL $!
wait $! 2> /dev/null
within 20 are 0
tap_result $? "ringleader is killed, and nothing of its programs is left"
within 20 no_dirs
tap_result $? "nor of their directories"

"$program" run -q --time 1000s -n 3 leader-dies -- sh parent > /dev/null 2>&1 &
within 20 are 9
kill -TERM $!
wait $!
[ $? -eq 143 ]
tap_result $? "a signal ends it, though its programs ignore it"
within 20 are 0
tap_result $? "and nothing of them is left"
echo "1..$number"
exit $failed
