#!/bin/bash
# Checks, in tmux, that the dashboard reads a trace from stdin and keys from the terminal.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/tty/lib_tmux.bash

tm new-session -d -s it -x 100 -y 30 \
    "'$program' run -q --engine sim --trace - first-election 2> /dev/null | '$program' -; echo \"status \$?\"; sleep 600"
see 'REPLAY' && tm send-keys -t it q && see 'status 0'
tap_result $? 'a trace comes through stdin, and keys from the terminal'

echo "1..$number"
exit $failed
