#!/bin/bash
# Goal: logs come through stdin and keys from the terminal; the commands of --follow cannot reach the
# terminal, keep no key waiting, and end with us however we end.  Method: tmux is the terminal.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/logs/small.sh
. tests/tty/lib_tmux.bash
nights
tm new-session -d -s spare 'sleep 600' # or the server ends between two cases
open() { # COMMAND
    tm kill-session -t it 2> /dev/null
    tm new-session -d -s it -x 100 -y 30 "$1; echo \"status \$?\"; sleep 600"
}

open "cat birch.log | '$program' replay - ash.log cedar.log"
see 'logs of etcd' && tm send-keys -t it b && see 'who says what' && tm send-keys -t it q && tm send-keys -t it q && see 'status 0'
claim $? 'a log comes through stdin, and keys from the terminal'

open "'$program' run -q --engine sim --trace - first-election 2> /dev/null | '$program' replay"
see 'REPLAY' && tm send-keys -t it q && see 'status 0'
claim $? 'so does a trace'

open "(cat birch.log; sleep 600) | '$program' replay --follow - ash.log"
see 'LIVE' && see 'leads · term 3' && tm send-keys -t it b && see 'who says what'
claim $? 'stdin can be followed'

open "'$program' replay --follow 'printf Pass%s word: > /dev/tty || read -r word || exit 9' 'yes $(logged 30.0 dull | tr -d '|')' birch.log"
see 'ended with status 9' && ! shows Password
claim $? 'a command has neither input nor a terminal'
see 'birch leads' && tm send-keys -t it b && see 'who says what'
claim $? 'keys work during a flood of lines'

for signal in KILL HUP TERM; do
    open "sh -c 'echo \$\$ > pid; exec \"\$@\"' - '$program' replay --follow 'sleep $long | sleep $long' 'trap \"\" HUP TERM; setsid sleep $long & sleep $long'"
    see 'waiting' && within 20 are 4 && kill -"$signal" "$(cat pid)" && within 20 are 0 && within 20 no_folders
    claim $? "nothing is left after SIG$signal"
done

echo "1..$number"
exit $failed
