#!/usr/bin/env bash
#
# One cut link makes the commits of a MySQL group dozens of times slower, and no member is expelled.
#
# MySQL 9.6.0 (conda-forge), Group Replication with three members, one primary and default timeouts.
# Member 2 is made the primary, and its link to member 3 is cut. Both still reach member 1.
#
# One would expect the primary to commit at full speed, since it has a majority with member 1, or else
# one of the two to be expelled once it has been suspected for the default 5 s.
#
# Neither happens. A commit takes about a third of a second, also after a minute and a half. The two
# list each other as UNREACHABLE, while a monitor that asks member 1 sees a healthy group.
#
# Seen:
#
#     before the cut: a commit takes 4 ms
#     the first 45 s of the cut: a commit takes 347 ms
#     the next 45 s: a commit takes 347 ms
#     member 1 sees: ONLINE ONLINE ONLINE
#     member 2 sees: ONLINE ONLINE UNREACHABLE
#     member 3 sees: ONLINE UNREACHABLE ONLINE
#
# Needs bash, micromamba, unshare, nsenter and ip, but not root. Fetches MySQL and PyMySQL from conda-forge
# into a temporary folder, which is removed at the end. The network exists only in the script's own
# namespaces. Takes three minutes.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -u
cannot() {
    echo "This could not be tried: $1" >&2
    exit 2
}

# Whatever runs in there ends with the first process.
isolated=(unshare --map-root-user --mount --net --pid --kill-child --mount-proc)
PATH=$PATH:/usr/sbin:/sbin
"${isolated[@]}" ip link add switch type bridge || cannot "it takes unshare, ip, bridges and user namespaces."

folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT
MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/env" --override-channels -c conda-forge \
    mysql-server=9.6.0 pymysql=1.2.0 > log 2>&1 < /dev/null ||
    { tail -n 5 log >&2; cannot "MySQL 9.6.0 could not be installed."; }

"${isolated[@]}" env/bin/python - << 'END'
import os, statistics, subprocess, sys, time, traceback
import pymysql

HERE, MEMBERS = os.getcwd(), (1, 2, 3)


def shell(command):
    subprocess.run(command, shell=True, check=True)


def ask(member, statement):
    with pymysql.connect(unix_socket=f"{HERE}/{member}.sock", user="root", autocommit=True,
                         read_timeout=120, ssl_disabled=True) as server, server.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchall()


def wait_for(condition):
    for _ in range(400):
        if condition():
            return
        time.sleep(0.3)
    raise TimeoutError


def view(member):
    rows = ask(member, "select member_state from performance_schema.replication_group_members order by member_host")
    return [state for state, in rows]


def start(member):
    network = subprocess.Popen(["unshare", "--net", "sleep", "infinity"]).pid
    wait_for(lambda: os.readlink(f"/proc/{network}/ns/net") != os.readlink("/proc/self/ns/net"))
    inside, address = f"nsenter --target {network} --net", f"10.0.0.{member}"
    shell(f"ip link add port{member} type veth peer name eth0 netns {network} &&"
          f" ip link set port{member} master switch up && {inside} ip address add {address}/24 dev eth0 &&"
          f" {inside} ip link set eth0 up && {inside} ip link set lo up")

    mysqld = f"env/bin/mysqld --no-defaults --user=root --datadir={HERE}/{member} --log-error={HERE}/{member}.log"
    shell(f"{mysqld} --initialize-insecure")
    shell(f"{inside} {mysqld} --socket={HERE}/{member}.sock --mysqlx=0 --skip-name-resolve --server-id={member}"
          f" --report-host={address} --gtid-mode=on --enforce-gtid-consistency"
          " --plugin-load-add=group_replication.so --group-replication-start-on-boot=off"
          " --group-replication-group-name=11111111-2222-3333-4444-555555555555"
          f" --group-replication-local-address={address}:33061 --group-replication-group-seeds=10.0.0.1:33061"
          " --group-replication-recovery-get-public-key=on &")
    wait_for(lambda: os.path.exists(f"{member}.sock"))

    ask(member, "change replication source to source_user = 'copier' for channel 'group_replication_recovery'")
    ask(member, f"set global group_replication_bootstrap_group = {member == 1}")
    ask(member, "start group_replication")
    ask(member, "set global group_replication_bootstrap_group = off")
    wait_for(lambda: view(member) == ["ONLINE"] * member)


def commit_ms(when, seconds):
    """Writes to the primary, one row after the other, and returns the median time of a commit."""
    times_ms, end = [], time.monotonic() + seconds
    while (begun := time.monotonic()) < end:
        ask(2, "insert into shop.orders values ()")
        times_ms.append(1000 * (time.monotonic() - begun))
        time.sleep(0.1)
    print(f"    {when}: a commit takes {statistics.median(times_ms):.0f} ms", flush=True)
    return statistics.median(times_ms)


def cut(state):
    """Isolated ports of a bridge reach all ports but each other."""
    for member in 2, 3:
        shell(f"ip link set port{member} type bridge_slave isolated {state}")


try:
    shell("ip link add switch type bridge && ip link set switch up")
    start(1)
    for statement in ("create user copier", "grant replication slave, connection_admin on *.* to copier",
                      "create database shop", "create table shop.orders (id serial primary key)"):
        ask(1, statement)
    start(2)
    start(3)
    ask(1, f"select group_replication_set_as_primary('{ask(2, 'select @@server_uuid')[0][0]}')")
    time.sleep(5)
except Exception:
    traceback.print_exc()
    print("This could not be tried: the group did not start.", file=sys.stderr)
    sys.exit(2)

print(f"MySQL {ask(1, 'select version()')[0][0]}, member 2 is the primary:")
before_ms = commit_ms("before the cut", 5)
cut("on")
commit_ms("the first 45 s of the cut", 45)
late_ms = commit_ms("the next 45 s", 45)
views = {member: view(member) for member in MEMBERS}
for member, states in views.items():
    print(f"    member {member} sees:", *states)

if late_ms > max(150, 10 * before_ms) and views[1] == ["ONLINE"] * 3:
    sys.exit(print("So it is."))
sys.exit("This has changed: see what was expected, above.")
END
