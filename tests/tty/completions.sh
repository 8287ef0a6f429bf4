#!/bin/bash
# no sanitizer: it mostly runs other programs.
# Checks that bash, zsh and fish find the completions from `make install`, and complete every kind of argument.
# Types into tmux and presses Tab.
set -u
cd "$(dirname "$0")/../.." || exit 2
command -v lowdown > /dev/null || { echo '1..0 # SKIP `make install` needs lowdown'; exit 0; }
export LC_ALL=C.UTF-8
unset TMUX XDG_DATA_DIRS XDG_DATA_HOME XDG_CONFIG_HOME ZDOTDIR
directory=$(mktemp -d)
tm() { tmux -L "ringleader-$$" -f /dev/null "$@"; }
trap 'tm kill-server 2> /dev/null; rm -rf "$directory"' EXIT
number=0 failed=0

tap_result() { # STATUS TEXT
    number=$((number + 1))
    if [ "$1" -eq 0 ]; then echo "ok $number - $2"; else echo "not ok $number - $2"; failed=1; fi
}
shows() { # SHELL LINE: waits up to 20 s for the last line to be LINE
    local last wanted="\$${2:+ $2}"
    for _ in $(seq 200); do
        last=$(tm capture-pane -p -t "$1" | grep '^\$' | tail -n 1)
        [ "$last" != "$wanted" ] || return 0
        sleep 0.1
    done
    tm capture-pane -p -t "$1" | sed '/^$/d; s/^/# /'
    return 1
}

export HOME=$directory/home
# without that last directory fish would begin by reading every man page of the machine
mkdir -p "$HOME/.config/fish" "$directory/work" "$HOME"/{.local/share,.cache}/fish/generated_completions
# `all` is already built: it is the program under test.
env -u MAKEFLAGS -u MAKELEVEL make -s -o all install PREFIX="$HOME/.local" BUILD="${BUILD:-build/gcc}" > "$directory/output" 2>&1
tap_result $? 'it is installed'
sed 's/^/# /' "$directory/output"
export PATH=$HOME/.local/bin:$PATH
cd "$directory/work" || exit 2
touch my-trace.jsonl
printf '#!/bin/sh\n' > my-node && chmod +x my-node

echo ". /usr/share/bash-completion/bash_completion; PS1='\$ '" > "$HOME/bash"
printf '%s\n' "PS1='$ '" "$(grep -o 'fpath+=.*' "$directory/output")" 'autoload -U compinit && compinit -u' > "$HOME/.zshrc"
printf '%s\n' 'set -g fish_autosuggestion_enabled 0; set -g fish_greeting' "function fish_prompt; echo '$ '; end" > "$HOME/.config/fish/config.fish"

for shell in bash zsh fish; do
    if ! command -v $shell > /dev/null || { [ $shell = bash ] && [ ! -e /usr/share/bash-completion/bash_completion ]; }; then
        echo "ok $((++number)) - $shell # SKIP it is not installed, or has no completions"
        continue
    fi
    command=$shell
    [ $shell != bash ] || command="bash --noprofile --rcfile '$HOME/bash'"
    tm new-session -d -s $shell -x 120 -y 40 "$command"
    shows $shell '' || break
    while IFS='|' read -r typed rest; do
        tm send-keys -t $shell -l "ringleader $typed" && tm send-keys -t $shell Tab
        shows $shell "ringleader $typed$rest"
        tap_result $? "$shell: $typed"
        tm send-keys -t $shell C-u
        shows $shell ''
    done << 'LINES'
sur|vey
help prot|ocol
list stat|ements
run lossy|-ring
run --max-d|owntime
run --engine si|m
run --set hop=1ms,uns|afe
run --quorum=ma|jority
run --trace my-t|race.jsonl
my-t|race.jsonl
run lossy-ring --with quorum=none,heart|beat
-n 3 -- hirsch|berg-sinclair
-- ./my-n|ode
-- sh my-n|ode
LINES
done
echo "1..$number"
exit $failed
