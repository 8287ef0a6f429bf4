# For transcripts about real systems.  What they start has its folder in ./tmp.
mkdir -p tmp
export TMPDIR=$PWD/tmp
notebook=tests/data/systems/notebook.py
a_leads='[ $NODE = A ] && echo leader || echo follower'

# soon COMMAND...: it succeeds within a minute
soon() {
    local until=$((SECONDS + 60))
    while [ $SECONDS -lt $until ]; do "$@" > /dev/null 2>&1 && return; sleep 0.1; done
    echo "never: $*"
    return 1
}
# The processes of our sandboxes.  Redis overwrites its environment, so their networks are noted.
ours() { grep -lsz "^NODE_DIR=$TMPDIR/" /proc/[0-9]*/environ | cut -d / -f 3; }
# The loop starts no program: on a busy machine, the run could be over before the last process has had its turn.
held_networks=()
note_sandboxes() {
    local pid interfaces held
    for pid in $(ours); do
        # A node starts in the machine's network.  It has arrived in its own when it has this interface.
        interfaces=
        read -rd '' interfaces < "/proc/$pid/net/dev"
        [[ $interfaces = *cable:* ]] || continue
        for held in "${held_networks[@]}"; do [ "$held" -ef "/proc/$pid/ns/net" ] && continue 2; done
        # It is held, or the kernel gives its number to another.  The process may have ended by now.
        exec {held}< "/proc/$pid/ns/net" && held_networks+=("/proc/$BASHPID/fd/$held")
    done 2> /dev/null
    echo ${#held_networks[@]}
}
# has_sandboxes N: at least so many have been noted.  They do not all start at the same moment.
has_sandboxes() { note_sandboxes > /dev/null && [ ${#held_networks[@]} -ge "$1" ]; }
nothing_is_left() {
    local networks
    networks=$(readlink "${held_networks[@]}") && ! readlink /proc/[0-9]*/ns/net 2> /dev/null | grep -qxF "$networks" &&
        [ -z "$(ours; ls tmp)" ] && held_networks=() && echo nothing is left
}
# Measured numbers are no facts.
blur() { sed -E 's/(^|[ (])[0-9][0-9,.]*[0-9]( m?s)?/\1N/g; s/ [1-9] (of them|confirmed)/ N \1/g'; }
# impacts TRACE [NODE]: the kinds of impact that faults have had, on that node
impacts() { grep "\"node\":\"${2:-.}\"" "$1" | grep -o '"impact":"[a-z-]*' | cut -d '"' -f 4 | sort -u | xargs; }
