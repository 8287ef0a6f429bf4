#!/usr/bin/env bash
#
# A kazoo client that keeps sending requests does not notice that its server has gone silent.
#
# kazoo 2.10.0 (conda-forge), with a session timeout of 6 s. Two clients are connected to one ZooKeeper
# server, which is then paused. One is idle. The other reads a znode every half second, with a timeout
# of its own, as a health check or a request handler would.
#
# The guess: both give the connection up after two thirds of the session timeout, and report SUSPENDED.
#
# What happens: only the idle one does. kazoo sends a ping, and later misses its reply, only when it has
# had nothing to send for a while. Each read of the busy client raises a timeout, but its state stays
# CONNECTED long after its session timeout. So it tries no other server, and the holder of a lock gets
# no warning. With one request at a time, kazoo 2.8.0 moved on to another server; with more, it did not.
#
# Seen, 20 s after the pause:
#
#     idle client: SUSPENDED
#     busy client: CONNECTED, after 40 timeouts
#
# Needs bash, micromamba, unshare, ip and Debian's package zookeeper (seen with 3.8.0), but not root.
# Fetches kazoo from conda-forge into a temporary folder, which is removed at the end. The network
# exists only in the script's own namespace. Takes a minute.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.
set -u

version=2.10.0
jar=/usr/share/java/zookeeper.jar

cannot() {
    echo "This could not be tried: $1" >&2
    exit 2
}

isolated=(unshare --map-root-user --net --pid --kill-child --mount-proc)
PATH=$PATH:/usr/sbin:/sbin
"${isolated[@]}" ip link set lo up || cannot "it takes unshare, ip, and the right to make user namespaces."
command -v micromamba >/dev/null || cannot "micromamba is missing."
[ -f "$jar" ] || cannot "ZooKeeper is missing: sudo apt install zookeeper"

folder=$(mktemp -d "${TMPDIR:-/tmp}/kazoo.XXXXXX") || cannot "there is no space for a temporary folder."
trap 'cd / && rm -rf "$folder"' EXIT
cd "$folder" || exit 2

echo "Fetching kazoo $version ..."
MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/env" --override-channels -c conda-forge \
    python=3.12 "kazoo=$version" >log 2>&1 </dev/null || cannot "kazoo $version could not be installed."

cat >experiment.py <<'END'
import logging
import signal
import subprocess
import sys

from kazoo.client import KazooClient

logging.disable()
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
server = subprocess.Popen(
    ["java", "-XX:-UsePerfData", "-Dzookeeper.admin.enableServer=false", "-cp", sys.argv[1],
     "org.apache.zookeeper.server.ZooKeeperServerMain", "2181", "data", "1000"],
    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

idle, busy = (KazooClient("127.0.0.1:2181", timeout=6) for _ in range(2))
if not all(client.start_async().wait(120) for client in (idle, busy)):
    print("This could not be tried: ZooKeeper did not start.", file=sys.stderr)
    sys.exit(2)

server.send_signal(signal.SIGSTOP)
timeouts = 0
for _ in range(40):
    try:
        busy.exists_async("/").get(timeout=0.5)
    except busy.handler.timeout_exception:
        timeouts += 1

print(f"    idle client: {idle.state}")
print(f"    busy client: {busy.state}, after {timeouts} timeouts")
if (idle.state, busy.state, timeouts) != ("SUSPENDED", "CONNECTED", 40):
    sys.exit("This has changed: see what was expected, above.")
print("So it is: the busy client still believes in its connection.")
END
"${isolated[@]}" env/bin/python experiment.py "$jar" </dev/null
