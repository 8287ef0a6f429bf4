#!/usr/bin/env bash
#
# An update of Node.js makes every process a leader.
#
# broadcast-channel 7.4.0 (npm) carries messages between the processes of one machine and elects
# one of them as leader. Three processes with the same channel ask to lead, one after another:
#
#   Node.js 24.4.1     the first one leads, the others wait: what anyone expects
#   Node.js 24.16.0    all three lead, and none steps back. They still hear each other's messages,
#                      but no one is told (onduplicate) that there is a second leader.
#
# Why: if there is a navigator.locks, the package takes a lock there instead of asking the others.
# In a browser all tabs share these locks. Node.js has them since 24.5, but there each process has
# locks of its own, so each one gets the lock at once.
#
# What helps: start Node.js with --no-experimental-global-navigator. The third round shows it.
# Without it, Node.js 26.8.2 behaves like 24.16.0.
#
# Needs bash and micromamba, and fetches about 100 MB: Node.js from conda-forge, the package from npm.
# All of it goes to a temporary folder that is removed at the end. The processes talk through sockets
# in that folder, not over the network. Takes one to three minutes.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -u

package=7.4.0
before=24.4.1
after=24.16.0

folder=
child=

cleanup() {
    trap '' INT TERM HUP
    if [ -n "$child" ]; then
        kill "$child" 2>/dev/null
        wait "$child" 2>/dev/null
    fi
    if [ -n "$folder" ]; then rm -rf "$folder"; fi
}
trap cleanup EXIT
trap 'stopped 130' INT
trap 'stopped 143' TERM HUP

stopped() {
    echo "Stopped. Removing what was fetched ..." >&2
    exit "$1"
}

cannot() {
    echo "This could not be tried: $1" >&2
    exit 2
}

# Runs a command that is stopped after so many seconds, or together with this script.
run() {
    timeout -k 5 "$@" </dev/null &
    child=$!
    wait "$child"
    local code=$?
    child=
    return "$code"
}

command -v micromamba >/dev/null || cannot "micromamba is missing. It is one file: see https://mamba.readthedocs.io"

folder=$(mktemp -d "${TMPDIR:-/tmp}/leaders.XXXXXX") || cannot "there is no space for a temporary folder."
export TMPDIR=$folder MAMBA_ROOT_PREFIX=$folder/mamba
unset NODE_OPTIONS

# micromamba notes each installation in the home folder: it gets another one, with the same settings.
for settings in .condarc .mambarc; do
    if [ -f "${HOME:-}/$settings" ]; then ln -s "$HOME/$settings" "$folder/$settings"; fi
done

for version in "$before" "$after"; do
    echo "Fetching Node.js $version ..."
    HOME=$folder run 300 micromamba create -q -y -p "$folder/$version" --override-channels -c conda-forge \
        "nodejs=$version" >"$folder/log" 2>&1 ||
        { tail -n 5 "$folder/log" >&2; cannot "Node.js $version could not be installed."; }
done

echo "Fetching broadcast-channel $package ..."
echo '{ "private": true, "type": "module" }' >"$folder/package.json"
PATH=$folder/$after/bin:$PATH run 120 "$folder/$after/bin/npm" install --prefix "$folder" \
    --cache "$folder/npm" --ignore-scripts --no-audit --no-fund --no-update-notifier \
    "broadcast-channel@$package" >"$folder/log" 2>&1 ||
    { tail -n 5 "$folder/log" >&2; cannot "broadcast-channel $package could not be installed."; }

# One process that would like to lead.
cat >"$folder/member.js" <<'END'
import { BroadcastChannel, createLeaderElection } from "broadcast-channel";

const name = process.argv[2];
const heard = new Set();
let warned = false;

const channel = new BroadcastChannel("nightly-report");
channel.onmessage = (from) => heard.add(from);

// A busy machine may take long to answer: nobody shall lead just because of that.
const elector = createLeaderElection(channel, { responseTime: 4000 });
elector.onduplicate = () => { warned = true; };
elector.awaitLeadership();

setInterval(async () => {
    channel.postMessage(name);
    process.send({ leads: elector.isLeader, knows: await elector.hasLeader(), heard: heard.size, warned });
}, 500);

process.on("disconnect", () => process.exit());
END

# Starts three of them, each when the one before knows of a leader, and waits until all hear each other.
cat >"$folder/round.js" <<'END'
import { fork } from "node:child_process";

const names = ["A", "B", "C"];
const latest = {};
const members = [];

function stop(code) {
    for (const member of members) member.kill("SIGKILL");
    process.exit(code);
}
process.on("SIGTERM", () => stop(3));

async function until(what, limit = 60) {
    const end = Date.now() + limit * 1000;
    while (!what()) {
        if (Date.now() > end) {
            console.error("The three did not find each other in time:", JSON.stringify(latest));
            stop(3);
        }
        await new Promise((next) => setTimeout(next, 100));
    }
}

for (const name of names) {
    const member = fork(new URL("member.js", import.meta.url), [name]);
    member.on("message", (state) => { latest[name] = state; });
    members.push(member);
    await until(() => latest[name]?.leads || latest[name]?.knows);
}
await until(() => names.every((name) => latest[name].heard === 2));

// They are connected now: only what they say from here on counts.
for (const name of names) delete latest[name];
await until(() => names.every((name) => latest[name]));

const told = names.some((name) => latest[name].warned) ? ", and one was told of a second leader" : "";
console.log(names.map((name) => `${name} ${latest[name].leads ? "leads" : "waits"}`).join(", ") + told);
stop(0);
END

changed=0

# round TITLE EXPECTED NODE [OPTION]
round() {
    local title=$1 expected=$2
    shift 2
    run 200 "$@" "$folder/round.js" >"$folder/seen" || cannot "the three processes did not get as far as an election."
    printf '%-38s %s\n' "$title" "$(cat "$folder/seen")"
    if [ "$(cat "$folder/seen")" != "$expected" ]; then
        echo "    expected here: $expected"
        changed=1
    fi
}

echo
echo "Three processes, one channel, broadcast-channel $package:"
round "Node.js $before" "A leads, B waits, C waits" "$folder/$before/bin/node"
round "Node.js $after" "A leads, B leads, C leads" "$folder/$after/bin/node"
round "Node.js $after without navigator" "A leads, B waits, C waits" \
    "$folder/$after/bin/node" --no-experimental-global-navigator

echo
if [ "$changed" = 0 ]; then
    echo "So it is: the newer Node.js gives each process an election of its own."
else
    echo "This has changed: see what was expected, above."
fi
exit "$changed"
