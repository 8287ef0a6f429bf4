# Helpers for tests that use tmux.  `shows` and `see` inspect $session.  Changes to a temporary directory.
program=$(realpath "${RINGLEADER:-build/ringleader}")
export LC_ALL=C.UTF-8
unset TMUX
directory=$(mktemp -d)
export TMPDIR=$directory
tm() { tmux -L "ringleader-$$" -f /dev/null "$@"; }
trap 'tm kill-server 2> /dev/null; rm -rf "$directory"' EXIT
cd "$directory" || exit 2
number=0 failed=0 session=it

tap_result() { # STATUS TEXT
    number=$((number + 1))
    if [ "$1" -eq 0 ]; then echo "ok $number - $2"; else echo "not ok $number - $2"; failed=1; fi
}
within() { # SECONDS COMMAND...: retries COMMAND until it succeeds or SECONDS pass
    local end=$((SECONDS + $1))
    shift
    until "$@"; do
        [ "$SECONDS" -lt "$end" ] || return 1
        sleep 0.1
    done
}
# shellcheck disable=SC2317 # called by within
shows() { tm capture-pane -p -t "$session" | grep -qE -- "$1"; }
see() { # PATTERN
    within 20 shows "$1" || { tm capture-pane -p -t "$session" | sed 's/^/# /'; return 1; }
}
long=$((1000000 + $$)) # a unique sleep duration that identifies this test's programs
export long
# shellcheck disable=SC2317
sleepers() { grep -lsaP "^sleep\x00$long\x00" /proc/[0-9]*/cmdline; }
# shellcheck disable=SC2317
are() { [ "$(sleepers | wc -l)" -eq "$1" ]; }

# shellcheck disable=SC2317
no_dirs() { [ -z "$(find . -name 'ringleader-*')" ]; }

# A tmux server that exits with its last session can race with a new session.  Start the server last, because
# sessions inherit its environment.
tm start-server \; set-option -s exit-empty off
