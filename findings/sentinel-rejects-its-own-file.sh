#!/usr/bin/env bash
#
# After a failover, a Sentinel with resolve-hostnames can write a file from which it cannot start.
#
# Redis 8.8.0 (conda-forge): a master, a replica and a Sentinel, which monitors the master by name,
# with `resolve-hostnames yes` and without announce-hostnames. The master stops, and its name stops
# resolving, as that of a container does.
#
# The guess: Sentinel fails over, and remembers the old master by its name or by its last address.
#
# What happens: it fails over, and looks the name up again to list the old master as a replica. That
# gives an empty address, which it saves in sentinel.conf. It keeps running, so nothing seems wrong
# until its next start, when it rejects its own file. With `announce-hostnames yes` it saves the name,
# and starts. Redis 7.0.15 and Valkey 9.1.0 write the same line, and reject it, too.
#
# Seen:
#
#     announce-hostnames no:  'sentinel known-replica main  7001', and then it does not start
#         Unrecognized sentinel configuration statement.
#     announce-hostnames yes: 'sentinel known-replica main first 7001', and then it starts
#
# Needs bash, micromamba, unshare and ip, but not root. Fetches Redis from conda-forge into a temporary
# folder, which is removed at the end. The network and /etc/hosts exist only in the script's own
# namespaces. Takes half a minute.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

# shellcheck disable=SC2317  # the functions are called in the namespaces
set -u

version=8.8.0
folder=
inside=

cleanup() {
    trap '' INT TERM HUP
    if [ -n "$inside" ]; then kill -KILL "$inside" 2>/dev/null; fi
    wait 2>/dev/null
    if [ -n "$folder" ]; then cd / && rm -rf "$folder"; fi
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

cannot() {
    echo "This could not be tried: $1" >&2
    exit 2
}

# within SECONDS COMMAND...: whether the command succeeds in that time
within() {
    local end=$((SECONDS + $1))
    until "${@:2}"; do
        ((SECONDS < end)) || return 1
        sleep 0.3
    done
}

# Whatever runs in there ends with the first process.
isolated=(unshare --map-root-user --mount --net --pid --kill-child --mount-proc)
PATH=$PATH:/usr/sbin:/sbin
"${isolated[@]}" ip link set lo up || cannot "it takes unshare, ip, and the right to make user namespaces."
command -v micromamba >/dev/null || cannot "micromamba is missing. It is one file: see https://mamba.readthedocs.io"

folder=$(mktemp -d "${TMPDIR:-/tmp}/sentinel.XXXXXX") || cannot "there is no space for a temporary folder."
cd "$folder" || exit 2
for settings in .condarc .mambarc; do
    if [ -f "${HOME:-}/$settings" ]; then ln -s "$HOME/$settings" "$folder/$settings"; fi
done

echo "Fetching Redis $version ..."
HOME=$folder MAMBA_ROOT_PREFIX=$folder/mamba timeout -k 5 300 micromamba create -q -y -p "$folder/redis" \
    --override-channels -c conda-forge "redis-server=$version" >log 2>&1 </dev/null ||
    { tail -n 5 log >&2; cannot "Redis $version could not be installed."; }
PATH=$folder/redis/bin:$PATH

ask() { timeout 5 redis-cli -p "$@" 2>&1; }
answers() { [ "$(ask "$1" ping)" = PONG ]; }
is_in_sync() { ask 7002 info replication | grep -q master_link_status:up; }
knows_replica() { ask 27001 sentinel replicas main | grep -qx 7002; }
saved_line() { grep '^sentinel known-replica .* 7001$' sentinel.conf; }

# fail_over ANNOUNCE-HOSTNAMES: sets $line and $outcome
fail_over() {
    mkdir "$1" && cd "$1" || exit 2
    printf '%s\n' '127.0.0.1 localhost' '127.0.0.2 first' >/etc/hosts
    redis-server --port 7001 --save '' --repl-diskless-sync-delay 0 >master.log 2>&1 &
    redis-server --port 7002 --save '' --replicaof first 7001 >replica.log 2>&1 &
    within 60 is_in_sync || cannot "the replica did not connect."
    printf '%s\n' "port 27001" "sentinel resolve-hostnames yes" "sentinel announce-hostnames $1" \
        "sentinel monitor main first 7001 1" "sentinel down-after-milliseconds main 2000" >sentinel.conf
    redis-server sentinel.conf --sentinel >sentinel.log 2>&1 &
    sentinel=$!
    within 60 knows_replica || cannot "Sentinel did not find the replica."

    echo '127.0.0.1 localhost' >/etc/hosts
    ask 7001 shutdown >/dev/null
    within 60 saved_line >/dev/null || changed "no failover, or the old master is not saved"
    ask 27001 shutdown >/dev/null
    wait "$sentinel"
    line=$(saved_line)

    redis-server sentinel.conf --sentinel >restart.log 2>&1 &
    if within 10 answers 27001; then outcome=starts; else outcome="does not start"; fi
    printf "    announce-hostnames %-4s '%s', and then it %s\n" "$1:" "$line" "$outcome"
    sed -n 's/^Unrecognized/        &/p' restart.log
    for port in 7002 27001; do ask "$port" shutdown >/dev/null; done
    wait
    cd .. || exit 2
}

experiment() {
    ip link set lo up && touch hosts && mount --bind hosts /etc/hosts || cannot "/etc/hosts cannot be replaced."
    echo
    echo "Redis $version, the old master's name does not resolve:"
    fail_over no
    [[ $line == *"main  7001" && $outcome != starts ]] || changed "without announce-hostnames"
    fail_over yes
    [[ $line == *"main first 7001" && $outcome == starts ]] || changed "with announce-hostnames"
    echo
    echo "So it is: Sentinel saves an empty address, and then rejects its own file."
}

changed() {
    echo "This has changed ($1): see what was expected, above."
    exit 1
}

"${isolated[@]}" bash -uc "$(declare -p version; declare -f); experiment" </dev/null &
inside=$!
wait "$inside"
code=$?
inside=
exit "$code"
