#!/usr/bin/env python3
# system: MySQL Group Replication
# install: micromamba create -y -p ~/.local/share/ringleader/mysql -c conda-forge mysql-server pymysql
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 12s 25s
# ports: 3306=mysql 33061=xcom
# once: before-start
# kinds: proxy
# actions: resign bootstrap rejoin join leave remove follow stop-replication start-replication pause-replication resume-replication multi-primary single-primary errant-write purge-logs load alter-table begin lock commit watch erase starve-on starve-off
# optional-target: resign
# required-target: remove follow
# server: --socket=/run/mysql.sock
# outside-client: yes
# lookup: yes
# tools: sql http signal file
# remedy downtime: for a quicker failover, see `group_replication_member_expel_timeout`
"""A replication group, by default with a single primary.

A member counts as the leader if it is PRIMARY, writable, and reaches a majority by its own account.
A writable PRIMARY without a majority is shown as `stuck`. The other roles are follower, candidate,
recovering, error, offline, exited, spare, proxy, `learner` for an asynchronous replica, and
`observer` for an external source.
A follower is an ONLINE SECONDARY by its own account. It may be far behind, or cut off from the
majority, and it names a leader only while it sees an ONLINE PRIMARY.
The client stays with the first primary that it finds. A proxy runs HAProxy, which uses a leader.
Its options are proxy-inter-ms, proxy-fall, proxy-rise, proxy-sessions and proxy-balance.
`crash-server`, `pause-server` and `stop-server` strike only mysqld, and the machine stays up.

Actions:
    resign               group_replication_set_as_primary(); MySQL refuses it while a channel runs
    bootstrap            starts a new group; on a member that has lost its majority, it is
                         group_replication_force_members with those that are still reached
    remove               group_replication_force_members with all but the target
    stop-replication     STOP GROUP_REPLICATION, or STOP REPLICA with group=none
    start-replication    the matching START
    rejoin               both in turn
    join, leave          starts the server of a spare; shuts it down, and the node is a spare
    follow               this node replicates from the target, on the channel `upstream`
    pause-replication    holds FLUSH TABLES WITH READ LOCK, as a backup does
    resume-replication   releases that lock
    multi-primary        switches the group to that mode; give ringleader `--set leaders=many`
    single-primary       switches it back, with this node as the primary
    errant-write         commits a row on a node that is outside the group
    purge-logs           FLUSH BINARY LOGS, and PURGE BINARY LOGS up to the new one, on this node
    load                 writes `load-mb=32` megabytes into another table
    alter-table          rewrites that table
    begin, lock, commit  a long transaction, one that locks the clients' table, and their end

Options:
    D:join=manual        D is a spare until `join`
    D:group=none         D is an asynchronous replica of the first member
    D,E:group=second     these form a second group, as at a standby site or in a ClusterSet. Its
                         first primary is such a replica. All are `learner` while they are ONLINE,
                         and no client writes there, so name them by their letters
    D:group=source       D is outside the group, whose first primary replicates from it; only
                         actions such as `load` write there
    source-failover=on   SOURCE_CONNECTION_AUTO_FAILOVER: replicas follow the primary, and a group
                         that is a replica moves the channel to its new primary
    clone=on             loads the clone plugin: a member gets a full copy after `purge-logs` on
                         the others, or beyond --group-replication-clone-threshold, and restarts
    restart=on-failure   a server that has ended starts again, as under MySQL's unit; also
                         on-abort and always. By default it stays `exited`
    init=FILE            SQL that runs once in the database `ring`, before the cluster is made

Any other OPTION is one of mysqld:

    ringleader -- mysql --group-replication-unreachable-majority-timeout=5
    ringleader --set leaders=many -- mysql --group-replication-single-primary-mode=off

`watch` logs how this node sees each member, by replication_group_members: online, recovering,
unreachable, error or offline. One that is not listed is absent. `erase` deletes the data under the
running server.
"""
import os
import sys

import ringleader_system as rl
from ringleader_system import NODE, NODES

PART, INIT = rl.take_join_option(), rl.take_init_option()
GROUP = rl.take_option("group", "first", "second", "none", "source")
IS_IN_GROUP = GROUP in ("first", "second")
HAS_CLONE = rl.take_option("clone", "off", "on") == "on"
RESTARTS = rl.take_restart_option("no")
SOURCE_FAILOVER = rl.take_option("source-failover", "off", "on") == "on"
FIRST_GROUP, OTHER_GROUP = (f"aaaaaaaa-aaaa-aaaa-aaaa-{digit * 12}" for digit in "ab")
FOUNDER = "member" if GROUP == "first" else GROUP  # the word of this group for rl.begin_as()
CHANNEL = "for channel 'upstream'"  # the asynchronous one
REPLICATION = "group_replication" if IS_IN_GROUP else "replica"
PORT = 33061
TIMEOUTS = {"group-replication-member-expel-timeout": 0} if rl.SHORT else {}
DATA, EMPTY_DATA = f"{rl.NODE_DIR}/data", f"{rl.SHARED_DIR}/empty-data"
# Small files, because many clusters may run at once. A hung disk would not stop asynchronous I/O.
MYSQLD = ["mysqld", "--no-defaults", *["--user=root"] * (os.getuid() == 0), "--mysqlx=0",
          "--innodb-redo-log-capacity=8M", "--innodb-buffer-pool-size=32M",
          "--innodb-use-native-aio=0"]
JOINED = rl.Mark("joined", rl.NODE_DIR)  # from then on the server joins the group by itself
ACTION_TIMEOUT_S = 120
ASKS_FOR_RESTART = 16  # the exit status after RESTART or a clone, if MYSQLD_PARENT_PID is set


class Member(rl.Mysql):
    def group(self):
        """Returns the state and the role of each member that this one knows of, by name."""
        rows = self.rows("select member_host, member_state, member_role"
                         " from performance_schema.replication_group_members")
        known = {host: (state, role) for host, state, role in rows if host}
        return {NODE: ("OFFLINE", ""), **known}

    def is_primary(self):
        return self.query("select not @@super_read_only and member_role = 'PRIMARY'"
                          f" and @@group_replication_group_name = '{FIRST_GROUP}'"
                          " from performance_schema.replication_group_members"
                          " where member_id = @@server_uuid") == [1]

    def role(self):
        """Returns a line for `state`, if this is the server of this node."""
        if GROUP == "none":
            receiver = self.query("select service_state"
                                  " from performance_schema.replication_connection_status")
            return "learner" if "ON" in receiver else "offline"

        group = self.group()
        own_state, own_role = group[NODE]
        if GROUP == "source":
            return "observer"
        if own_state != "ONLINE":
            return own_state.lower()
        if GROUP == "second":
            return "learner"
        if own_role != "PRIMARY":
            return "follower - " + next(
                (node for node in group if group[node] == ("ONLINE", "PRIMARY")), "")
        if not self.is_primary():
            return "candidate"  # it applies what its predecessor has left
        return "leader" if 2 * len(reached(group)) > len(group) else "stuck"


def local_member():
    return Member(NODE, ACTION_TIMEOUT_S)


def local_role():
    member = Member(NODE)
    try:
        return member.role().split()[0]
    finally:
        member.close()


def uuid_of(node):
    """Among equals, the member with the lowest one is elected."""
    return f"00000000-0000-0000-0000-{NODES.index(node) + 1:012}"


def reached(group):
    return [node for node, (state, _) in group.items() if state != "UNREACHABLE"]


def version():
    import re
    rl.Mysql.library()
    number = re.search(r"Ver ([\d.]+)", rl.output("mysqld", "--version"))[1]
    rl.print_version(f"MySQL {number}", {
        "group-replication-unreachable-majority-timeout": 0,  # the default: a minority waits on
        **TIMEOUTS})


def before_start():
    """Making an empty database takes longer than all else, so each node gets a copy of this one."""
    rl.write_lines("/run/schema.sql", ["set sql_log_bin = 0;", *rl.Mysql.SCHEMA, "use ring;",
                                       rl.read_text(INIT) if INIT else ""])
    rl.output(*MYSQLD, "--initialize-insecure", f"--datadir={EMPTY_DATA}",
              "--init-file=/run/schema.sql", reason="[ERROR]")


def server_command():
    seeds = rl.began_as(FOUNDER, "spare")
    settings = {"group-name": FIRST_GROUP if GROUP == "first" else OTHER_GROUP,
                "local-address": f"{NODE}:{PORT}", "recovery-get-public-key": "on",
                "group-seeds": ",".join(f"{node}:{PORT}" for node in seeds),
                "start-on-boot": "on" if JOINED and IS_IN_GROUP else "off"}
    return [*MYSQLD, f"--datadir={DATA}", "--socket=/run/mysql.sock", "--pid-file=/run/mysql.pid",
            f"--server-id={rl.NUMBER}", f"--report-host={NODE}", "--skip-name-resolve",
            "--max-connect-errors=1000000", "--gtid-mode=on", "--enforce-gtid-consistency",
            "--plugin-load-add=group_replication.so" + ";mysql_clone.so" * HAS_CLONE,
            *(f"--group-replication-{name}={value}" for name, value in settings.items()),
            *(f"--{name}={value}" if value != "" else f"--{name}"
              for name, value in {**TIMEOUTS, **rl.named_options()}.items())]


def start_new_group(member):
    member.query("set global group_replication_bootstrap_group = on")
    try:
        member.query("start group_replication")
    finally:
        member.query("set global group_replication_bootstrap_group = off")


def is_online(node):
    return rl.attempt(lambda: Member(node).group().get(node, [""])[0]) == "ONLINE"


def set_source(member, source):
    retries = ", source_connect_retry = 1, source_retry_count = 2" * (rl.SHORT and SOURCE_FAILOVER)
    member.query(f"change replication source to source_host = '{source}', source_user = 'root',"
                 f" source_auto_position = 1, get_source_public_key = 1{retries} {CHANNEL}")


def first_source():
    """Returns the node from which this one, or its group, replicates at first, or None."""
    sources = rl.began_as("source" if GROUP == "first" else "member")
    return sources[0] if sources and GROUP != "source" else None


def start_channel(member):
    source = first_source()
    if GROUP == "first":
        rl.wait_until(lambda: rl.listens(source, 3306), every_s=0.3)
        add = f"add_source('upstream', '{source}', 3306)"
    else:
        rl.wait_until(lambda: rl.WAS_READY or is_online(source), every_s=0.3)
        add = (f"add_managed('upstream', 'GroupReplication', '{FIRST_GROUP}', '{source}', 3306,"
               " '', 80, 60)")

    if SOURCE_FAILOVER:
        rl.wait_until(lambda: member.query("select @@super_read_only") == [0])
        member.query(f"change replication source to source_connection_auto_failover = 1 {CHANNEL}")
        member.query(f"select asynchronous_connection_failover_{add}")
    member.query(f"start replica {CHANNEL}")


def set_up():
    """What an operator does with a new server. The first ones join one after the other, because a
    group turns away a member while another is joining."""
    member = rl.wait_until(local_member, every_s=0.3)
    member.query("change replication source to source_user = 'root'"
                 " for channel 'group_replication_recovery'")
    if first_source():
        set_source(member, first_source())
    JOINED.set()
    if GROUP == "source":
        return

    founders = rl.began_as(FOUNDER)
    if GROUP == "none":
        start_channel(member)
    elif not rl.WAS_READY and NODE == founders[0]:
        start_new_group(member)
        if first_source():
            start_channel(member)
    else:
        if not rl.WAS_READY:
            rl.wait_until(lambda: is_online(founders[founders.index(NODE) - 1]), every_s=0.3)
        member.query("start group_replication")


def try_to_set_up():
    try:
        set_up()
    except rl.failures() as error:
        print(f"Replication has not been set up: {error}")


def start():
    import shutil
    import threading
    rl.begin_as("spare" if PART == "spare" else FOUNDER)
    if not JOINED:
        shutil.rmtree(DATA, ignore_errors=True)
        shutil.copytree(EMPTY_DATA, DATA)
        rl.write_lines(f"{DATA}/auto.cnf", ["[auto]", f"server-uuid={uuid_of(NODE)}"])
        threading.Thread(target=try_to_set_up, daemon=True).start()
    sys.exit(rl.run_server(server_command,
                           restart=lambda status: status == ASKS_FOR_RESTART or RESTARTS(status),
                           env={**os.environ, "MYSQLD_PARENT_PID": str(os.getpid())}))


def view():
    with rl.Link(Member, [NODE]) as member:
        group = member.group()
    member.close()
    return {node: state for node, (state, _) in group.items()}


def state():
    local = rl.Link(Member, [NODE])

    def role():
        with local as member:
            return member.role()

    def can_fail_over():
        if not IS_IN_GROUP:
            return role() != "offline"
        with local as member:
            states = [state for state, _ in member.group().values()]
        return states == ["ONLINE"] * len(rl.began_as(FOUNDER))

    rl.report_roles(role, can_fail_over, for_all=GROUP == "first")


def write():
    rl.write_to_primary(Member)


def lookup():
    rl.look_up_at_primary(Member)


def read():
    """Only a primary that has a majority can answer with this consistency."""
    for host in rl.NEAREST:
        member = rl.attempt(Member, host, timeout_s=5)
        if member and rl.attempt(member.is_primary):
            member.query("set group_replication_consistency = 'BEFORE'")
            if (numbers := rl.attempt(member.numbers)) is not None:
                return rl.print_numbers(numbers)
    sys.exit("no primary has a majority")


def resign():
    member = local_member()
    heirs = [node for node, view in member.group().items() if view == ("ONLINE", "SECONDARY")]
    if not member.is_primary():
        sys.exit(f"{NODE} is not the primary")
    if not heirs:
        sys.exit("no secondary is online")
    heir = min(rl.successors(heirs))
    member.query(f"select group_replication_set_as_primary('{uuid_of(heir)}')")
    return f"{heir} is the primary"


def leave_group():
    """MySQL refuses that while it tries to join, as it does after a restart."""
    def stop():
        member = local_member()
        member.query(f"stop {REPLICATION}")
        return member

    return rl.wait_until(stop, ACTION_TIMEOUT_S, every_s=0.5) or stop()


def bootstrap():
    member = rl.wait_until(local_member, 30) or Member(NODE)
    group = member.group()
    if group[NODE][0] != "ONLINE":
        start_new_group(leave_group())
        return f"{NODE} has started a new group"

    if 2 * len(reached(group)) > len(group):
        sys.exit(f"{NODE} is in a group that has a majority")
    return force_members(member, reached(group))


def force_members(member, nodes):
    addresses = ",".join(f"{node}:{PORT}" for node in nodes)
    member.query(f"set global group_replication_force_members = '{addresses}'")
    member.query("set global group_replication_force_members = ''")
    return f"the group is now {' '.join(sorted(nodes))}"


def remove():
    member, target = local_member(), rl.TARGET
    if target not in member.group():
        sys.exit(f"{target} is not in the group of {NODE}")
    return force_members(member, [node for node in member.group() if node != target])


def stop_replication():
    leave_group()
    return f"{NODE} has stopped replication"


def start_replication():
    local_member().query(f"start {REPLICATION}")
    return f"{NODE} has started replication"


def rejoin():
    leave_group()
    return start_replication()


def has_joined():
    return local_role() in ("leader", "follower", "learner", "observer")


def follow():
    if not first_source():
        sys.exit(f"{NODE} is no asynchronous replica: that needs the option {NODE}:group=none,"
                 " or group=source for another node")
    member, source = local_member(), rl.TARGET
    member.query(f"stop replica {CHANNEL}")
    set_source(member, source)
    member.query(f"start replica {CHANNEL}")
    return f"the source of {NODE} is {source}"


def multi_primary():
    local_member().query("select group_replication_switch_to_multi_primary_mode()")
    return "each member is a primary"


def single_primary():
    local_member().query(
        f"select group_replication_switch_to_single_primary_mode('{uuid_of(NODE)}')")
    return f"{NODE} is the only primary"


def errant_write():
    member = local_member()
    if member.group()[NODE][0] != "OFFLINE":
        sys.exit(f"{NODE} is in a group: call stop-replication first")
    was_read_only = member.query("select @@super_read_only")[0]
    member.query("set global super_read_only = 0")
    member.query(f"insert into {member.ballast} (filler) values ('errant')")
    member.query(f"set global super_read_only = {was_read_only}")
    return f"{NODE} has a transaction that the group lacks"


def purge_logs():
    """MySQL keeps a log that a replica is reading, and only warns of that."""
    member = local_member()
    member.query("flush local binary logs")
    before = member.query("show binary logs")
    member.query(f"purge binary logs to '{before[-1]}'")
    oldest = member.query("show binary logs")[0]
    if oldest == before[0]:
        sys.exit(f"{oldest} is still in use")
    return f"the binary logs before {oldest} are gone"


rl.main(version, before_start, start, state, write, lookup, read, resign, bootstrap, rejoin,
        *rl.membership_actions(has_joined), remove, follow, stop_replication, start_replication,
        multi_primary, single_primary, errant_write, purge_logs, *rl.mysql_actions(),
        rl.server_verb(), rl.watch_action(view), rl.erase_action("data"),
        proxy=rl.Proxy(3306, lambda: local_role() == "leader"),
        tools={"sql": rl.sql_tool(rl.Mysql)})
