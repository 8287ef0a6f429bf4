#!/usr/bin/env bash
#
# A primary that returns at a new address takes over again, and then confirms no write for 40 seconds.
#
# MongoDB 8.3.7 (conda-forge), three members with host names, all settings as shipped. One has priority 2.
# It loses power, another is elected, and it returns with its name and its disk at a new address, as a pod
# does. It catches up and takes over. But the first write with the default write concern is confirmed only
# about 40 s later. A secondary logs "Denylisting candidate due to error", for a request to the new primary
# that has timed out after 30 s. If the member returns at its old address, the write is confirmed at once.
#
# Surprising because host names are the recommended way to survive a new address, the name resolves, and
# the member has just caught up and won an election at that address.
#
# Needs bash, ip, unshare, user namespaces and micromamba, and fetches MongoDB and pymongo into a temporary
# folder, which is removed at the end. The members run in a private network. Takes two to six minutes.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT
MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/env" --override-channels -c conda-forge \
    mongodb=8.3.7 pymongo=4.18 > log 2>&1 < /dev/null ||
    { tail -n 5 log; echo 'This could not be tried: MongoDB 8.3.7 could not be installed.'; exit 2; } >&2

# Rules that drop packets must come before the one that delivers them.
setup='touch hosts && mount --bind hosts /etc/hosts && ip link set lo up &&
    ip rule add pref 100 lookup local && ip rule del pref 0'
unshare -rnm sh -c "$setup" || { echo 'This could not be tried: no private network.' >&2; exit 2; }

unshare -rnm sh -c "$setup && exec env/bin/python -" << 'END'
import subprocess, sys, tempfile, time
from pathlib import Path
from pymongo import MongoClient


def silence(verb, address):
    for direction in "from", "to":
        subprocess.run(["ip", "rule", verb, "pref", "10", direction, address, "blackhole"], check=True)


class Cluster:
    def __init__(self, network):
        self.folder = Path(tempfile.mkdtemp(dir="."))
        self.addresses = {f"db{i}": f"{network}.{i}" for i in (1, 2, 3)}
        self.servers, self.clients = {}, {}

    def start(self, name):
        Path("hosts").write_text("".join(f"{ip} {host}\n" for host, ip in self.addresses.items()))
        (self.folder / name).mkdir(exist_ok=True)
        self.servers[name] = subprocess.Popen(
            ["env/bin/mongod", "--replSet=shop", f"--bind_ip={name}", "--nounixsocket", "--dbpath", self.folder / name],
            stdout=open(self.folder / f"{name}.log", "a"))
        self.clients[name] = MongoClient(name, directConnection=True, timeoutMS=120000)
        self.clients[name].admin.command("ping")

    def write_on_primary(self, *names):
        """Waits until one of `names` is the primary, and returns how long a write then takes."""
        for _ in range(1200):
            for client in map(self.clients.get, names):
                if client.admin.command("hello")["isWritablePrimary"]:
                    begun = time.monotonic()
                    client.shop.orders.insert_one({})
                    return time.monotonic() - begun
            time.sleep(0.1)
        print("This could not be tried: no primary.", file=sys.stderr)
        sys.exit(2)


def reschedule(network, last_byte):
    """Returns the time of the first write after the takeover, and whether a member was denylisted."""
    cluster = Cluster(network)
    try:
        for name in cluster.addresses:
            cluster.start(name)
        members = [{"_id": i, "host": f"db{i}", "priority": 2 if i == 1 else 1} for i in (1, 2, 3)]
        cluster.clients["db1"].admin.command("replSetInitiate", {"_id": "shop", "members": members})
        for _ in range(50):
            cluster.write_on_primary("db1")
            time.sleep(0.1)

        silence("add", cluster.addresses["db1"])
        cluster.servers["db1"].kill()
        cluster.write_on_primary("db2", "db3")
        if last_byte == 1:
            silence("del", cluster.addresses["db1"])
        cluster.addresses["db1"] = f"{network}.{last_byte}"
        cluster.start("db1")
        took = cluster.write_on_primary("db1")
    finally:
        for server in cluster.servers.values():
            server.kill()
            server.wait()

    is_logged = any("Denylisting candidate due to error" in log.read_text() for log in cluster.folder.glob("*.log"))
    print(f"MongoDB 8.3.7, {'old' if last_byte == 1 else 'new'} address: the first write after the takeover took "
          f"{took:.1f} s{', and a secondary denylisted its sync source' * is_logged}", flush=True)
    return took, is_logged


if reschedule("127.1.0", 1)[0] < 15:
    for attempt in 1, 2, 3:  # it does not happen in every takeover
        took, is_logged = reschedule(f"127.1.{attempt}", 11)
        if took > 25 and is_logged:
            sys.exit(print("So it is."))
sys.exit("This has changed: see what was expected, above.")
END
