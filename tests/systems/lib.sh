# Helpers for transcripts about real systems. Their temporary files go into ./tmp.
mkdir -p tmp
export TMPDIR=$PWD/tmp
notebook=tests/data/systems/notebook.py
a_leads='[ $NODE = A ] && echo leader || echo follower'

# soon COMMAND...: retries the command for up to a minute, until it succeeds.
soon() {
    local until=$((SECONDS + 60))
    while [ $SECONDS -lt $until ]; do "$@" > /dev/null 2>&1 && return; sleep 0.1; done
    echo "never: $*"
    return 1
}
# Prints the IDs of the processes in this test's sandboxes.
ours() { grep -lsz "^NODE_DIR=$TMPDIR/" /proc/[0-9]*/environ | cut -d / -f 3; }
# Records the sandboxes' network namespaces, because Redis overwrites its environment, and prints their number.
# The loop does not fork: on a busy machine, the run could end before the last process was inspected.
held_networks=()
note_sandboxes() {
    local pid interfaces held
    for pid in $(ours); do
        # A node starts in the host's namespace. It has entered its own once it has this interface.
        interfaces=
        read -rd '' interfaces < "/proc/$pid/net/dev"
        [[ $interfaces = *cable:* ]] || continue
        for held in "${held_networks[@]}"; do [ "$held" -ef "/proc/$pid/ns/net" ] && continue 2; done
        # Hold the namespace open, so that the kernel does not reuse its number. The process may have exited.
        exec {held}< "/proc/$pid/ns/net" && held_networks+=("/proc/$BASHPID/fd/$held")
    done 2> /dev/null
    echo ${#held_networks[@]}
}
# has_sandboxes N: succeeds if at least N have been recorded. They do not all start at once.
has_sandboxes() { note_sandboxes > /dev/null && [ ${#held_networks[@]} -ge "$1" ]; }
nothing_is_left() {
    local networks
    networks=$(readlink "${held_networks[@]}") && ! readlink /proc/[0-9]*/ns/net 2> /dev/null | grep -qxF "$networks" &&
        [ -z "$(ours; ls tmp)" ] && held_networks=() && echo nothing is left
}
# Replaces measured numbers, which vary between runs, with N.
blur() { sed -E 's/(^|[ (])[0-9][0-9,.]*[0-9]( m?s)?/\1N/g; s/ [1-9] (of them|confirmed)/ N \1/g'; }
# impacts TRACE [NODE]: prints the kinds of impact that faults had, optionally on one node.
impacts() { grep "\"node\":\"${2:-.}\"" "$1" | grep -o '"impact":"[a-z-]*' | cut -d '"' -f 4 | sort -u | xargs; }
