#!/usr/bin/env bash
#
# `etcdctl lock NAME COMMAND` goes on with the command after the lock is lost, and reports success.
#
# etcd 3.4.16 (conda-forge). Two machines run the same job, so that one at a time does it:
#
#     etcdctl lock --ttl 2 job ./work
#
# The first one gets the lock and works. Then it is paused for longer than the lock lasts without it,
# as a laptop is by its lid, or a virtual machine while it is moved. The second one gets the lock, and
# works. When the first one goes on, so does its job: both work until they are done. The first etcdctl
# prints nothing and ends with 0.
#
# Surprising because the same tool notices the loss in the same pause when it was given no command:
# `etcdctl lock --ttl 2 job` then ends with "session expired" and a code other than 0.
#
# What helps: the job asks for itself. ETCD_LOCK_KEY in its environment is a key that exists only as
# long as the lock is held. Writes that must not happen twice belong into a transaction that requires
# this key.
#
# Needs bash and micromamba, and fetches about 25 MB from conda-forge into a temporary folder, which is
# removed at the end. etcd listens on sockets in that folder, not on the network. Takes half a minute.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -um

version=3.4.16
folder=
server=
jobs=()

cleanup() {
    trap '' INT TERM HUP
    for job in ${jobs[@]+"${jobs[@]}"} $server; do kill -KILL -- "-$job" 2>/dev/null; done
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

# Waits up to a minute until a command succeeds.
until_true() {
    for ((i = 0; i < 600; i++)); do
        "$@" && return
        sleep 0.1
    done
    cannot "waited in vain for: $*"
}

command -v micromamba >/dev/null || cannot "micromamba is missing. It is one file: see https://mamba.readthedocs.io"

folder=$(mktemp -d "${TMPDIR:-/tmp}/lock.XXXXXX") || cannot "there is no space for a temporary folder."
cd "$folder" || exit 2
for settings in .condarc .mambarc; do
    if [ -f "${HOME:-}/$settings" ]; then ln -s "$HOME/$settings" "$folder/$settings"; fi
done

echo "Fetching etcd $version ..."
HOME=$folder MAMBA_ROOT_PREFIX=$folder/mamba timeout -k 5 300 micromamba create -q -y -p "$folder/etcd" \
    --override-channels -c conda-forge "etcd=$version" >log 2>&1 </dev/null ||
    { tail -n 5 log >&2; cannot "etcd $version could not be installed."; }
export PATH=$folder/etcd/bin:$PATH ETCDCTL_API=3 ETCDCTL_ENDPOINTS=unix://client:1

etcd --data-dir data --listen-client-urls unix://client:1 --advertise-client-urls unix://client:1 \
    --listen-peer-urls unix://peer:1 --initial-advertise-peer-urls unix://peer:1 \
    --initial-cluster default=unix://peer:1 >server.log 2>&1 &
server=$!
is_up() { etcdctl endpoint health >/dev/null 2>&1; }
until_true is_up

# Writes a line ten times a second, until the file `enough` is there.
cat >work <<'END'
#!/bin/sh
until [ -e enough ]; do
    echo works >>"$1"
    sleep 0.1
done
END
chmod +x work

lines() { wc -l 2>/dev/null <"$1" || echo 0; }
has_more() { [ "$(lines "$1")" -gt "$2" ]; }
has_ended() { ! kill -0 "$1" 2>/dev/null; }

# start FILE COMMAND...: in a process group of its own
start() {
    "${@:2}" >"$1" 2>&1 </dev/null &
    jobs+=($!)
}

start first.out etcdctl lock --ttl 2 job ./work first
first=$!
until_true has_more first 0
start second.out etcdctl lock --ttl 2 job ./work second
start bare.out etcdctl lock --ttl 2 other
bare=$!
until_true test -s bare.out

kill -STOP -- "-$first" "-$bare"
until_true has_more second 0
until_true has_more second 20
kill -CONT -- "-$first" "-$bare"

# The lock without a command notices. The job has as long to notice, and ten seconds more.
wait "$bare"
bare_code=$?
sleep 10
first_lines=$(lines first) second_lines=$(lines second)
until_true has_more second "$second_lines"
both=no
if ! has_ended "$first" && has_more first "$first_lines"; then both=yes; fi
touch enough
wait "$first"
first_code=$?

echo
echo "etcd $version, after the pause:"
echo "    lock without a command: ended with $bare_code: $(tail -n 1 bare.out)"
echo "    lock with a command:    both jobs work: $both; the first ended with $first_code, and said: \"$(cat first.out)\""
echo
if [ "$both" = yes ] && [ "$first_code" = 0 ] && [ ! -s first.out ] && [ "$bare_code" != 0 ]; then
    echo "So it is: the job that has lost its lock works on, beside the one that has it."
else
    echo "This has changed: see what was expected, above."
    exit 1
fi
