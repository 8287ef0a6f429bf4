#!/bin/bash
# Checks rendering on several terminal types, in tmux.  Incremental updates must give the same screen as a full
# redraw, and a replayed recording must end in the screen that the program saved as text.
set -u
cd "$(dirname "$0")/../.." || exit 2
polyglot=$PWD/tests/data/speaks-many-languages.py
. tests/tty/lib_tmux.bash

screen() { # Strip trailing colour resets, which may appear at the end of a line or on the next line.
    tm capture-pane -p "$@" -t "$session" | sed -E "s/(\x1b\[[0-9;]*m| )*\$//; s/^(\x1b\[(0|39|49)m)+//"
}
# shellcheck disable=SC2317 # called by within
pane_is() { [ "$(tm display-message -p -t "$session" "$1")" = "$2" ]; }
still() { # FILE: the screen, once it no longer changes
    until screen -e > "$1" && sleep 0.2 && screen -e | cmp -s - "$1"; do :; done
}

for session in xterm-256color screen linux vt100 ansi; do
    tm new-session -d -s "$session" -x 120 -y 40 "TERM=$session '$program' -n 5 --engine sim --seed 3; exec sleep 600"
    see 'A leads' && tm send-keys -t "$session" K '?' Escape p Escape t Escape && see 'B leads' &&
        tm send-keys -t "$session" ' ' && see STOPPED
    tap_result $? "$session: the script runs"
    still changes
    tm send-keys -t "$session" C-l
    still redrawn
    diff changes redrawn
    tap_result $? "$session: a full redraw gives the same screen"
    ! grep -q $'\x1b\\[[0-9;]*40m' redrawn
    tap_result $? "$session: the background is the terminal's own"
    tm send-keys -t "$session" q
    within 20 pane_is '#{pane_current_command} #{scroll_region_upper}-#{scroll_region_lower}' 'sleep 0-39'
    tap_result $? "$session: the whole screen scrolls again"
done

# Wide characters and combining marks are covered by pages, and change their colours and places.
session=foreign
tm new-session -d -s foreign -x 120 -y 40 "'$program' --engine sim --seed 1 -- python3 '$polyglot'; exec sleep 600"
see '我是领导者' && tm send-keys -t foreign ' ' && see STOPPED &&
    tm send-keys -t foreign ':theme light' Enter && tm resize-window -t foreign -x 81 -y 25
tap_result $? "foreign: the script runs"
for key in '?' Escape e Escape Tab; do
    still before
    tm send-keys -t foreign "$key"
    for _ in $(seq 200); do
        screen -e | cmp -s - before || break
        sleep 0.1
    done
done
still changes
tm send-keys -t foreign C-l
still redrawn
grep -q '我是领导者' redrawn && diff changes redrawn
tap_result $? "foreign: a full redraw gives the same screen"

# Stop the terminal until the output exceeds the pty buffer.
session=stopped
tm new-session -d -s stopped -x 200 -y 50 "'$program' -n 10 --speed 10 --trace trace; exec sleep 600"
see 'leads'
server=$(tm display-message -p '#{pid}')
kill -STOP "$server"
for _ in $(seq 200); do
    if [ "$(grep -c '"leader_write"' trace)" -ge 100 ]; then break; fi
    sleep 0.1
done
kill -CONT "$server"
tm send-keys -t stopped ' ' && see STOPPED
tap_result $? "stopped: it goes on when the terminal does"
still changes
tm send-keys -t stopped C-l
still redrawn
diff changes redrawn
tap_result $? "stopped: a full redraw gives the same screen"

cat > keys << 'K'
wait "A leads term 1"
key K
wait "B leads term 2"
resize 100x30
key ? Esc
resize 100x24
type ":theme light"
key Enter t
sleep 1s
screen end.txt
K
"$program" --engine sim --seed 3 --no-terminal --size 90x28 --keys keys --record cast
sed -n 's/^\[[0-9.]*, "o", "\(.*\)"\]$/\1/p' cast | sed 's/\\u001b/\x1b/g; s/\\"/"/g; s/\\\\/\\/g' | tr -d '\n' > bytes
session=cast
tm new-session -d -s cast -x 100 -y 24 "cat bytes; tmux wait-for -S printed; sleep 600"
tm wait-for printed
still seen
diff <(sed 's/ *$//' end.txt) <(sed 's/\x1b\[[0-9;]*m//g; s/ *$//' seen)
tap_result $? "a recording ends in the screen that was saved"
echo "1..$number"
exit $failed
