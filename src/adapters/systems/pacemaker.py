#!/usr/bin/python3
# system: Pacemaker with Corosync
# install: sudo apt install pacemaker pacemaker-cli-utils corosync resource-agents iproute2 python3
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 6s 15s
# overlap: 2s
# ports: 5405=knet 5403=qnetd 5432=postgres 7000=service
# user: root
# kinds: witness
# actions: resign standby unstandby maintenance-on maintenance-off cleanup move ban clear rejoin stop-pacemaker start-pacemaker fail-monitor fail-start fail-stop hang-stop repair-resource break-fence-device repair-fence-devices confirm-fencing join remove forget disable enable unmanage manage watch starve-on starve-off
# optional-target: resign move
# required-target: remove forget
# manager: corosync -f
# server: bin/postgres -D
# server-needs: resource=postgres
# stop-server: SIGINT
# fencing: yes
# outside-client: yes
# lookup: yes
# tools: crm_mon crm_resource crm_attribute crm_node cibadmin attrd_updater stonith_admin corosync-cfgtool corosync-quorumtool corosync-cmapctl ip agent sql http signal file
# remedy split-brain: use fencing, with `stonith-enabled`
# remedy downtime: for a quicker failover, see `totem.token`
"""Pacemaker keeps one resource running: an address (IPaddr2), by default without fencing.

The node that holds the address counts as the leader, whichever is the DC. crm_mon is not used,
because it shows one holder even while there are two. Nothing is stored: a small service on the
address answers with the name of its node. With `resource=postgres`, the resource is
PostgreSQL under the agent of PAF, the address follows its primary, and a node leads if its database
is not in recovery. A witness runs corosync-qnetd. Two nodes without one get `two_node`.

With `D:join=manual`, D is a spare until `join`. `remove` takes the steps of `pcs cluster node
remove`, and `forget` only the last, `crm_node -R`. `disable`, `enable`, `unmanage` and `manage`
set the resource's target-role and is-managed.

A node that starts is `joining` until it is online in a partition with quorum. `dc=B` makes B the
first DC, so that faults of B strike the DC; add location.A=100 to keep the address elsewhere.
`sbd=yes` runs diskless SBD with a watchdog of `watchdog-s=5` in place of fence devices: a node
reboots itself if it loses the quorum, or if Corosync, Pacemaker or SBD fail.

The tool `agent` spoils any operation of any resource on one node, until `repair-resource`: RESOURCE
OPERATION, and then fails [CODE], fails-once [CODE], hangs or takes SECONDS. `signal` hits a daemon:

    'action.slow=agent drbd promote takes 30'  'action.oom=signal KILL pacemaker-controld'

`ringleader help systems` explains all actions, and the options `autostart=no`, `boot-s=30` and
`faulty=NAME`. Any other OPTION is SECTION.NAME=VALUE, with these sections:

    totem quorum qdevice               corosync.conf
    cluster                            Pacemaker's properties; stonith-enabled=true adds fencing
    fence fence-A ...                  the parameters of all fence devices, or of that for A
    resource location                  the resource's meta attributes, and its score on each node
    start stop monitor promote demote  its operations, and also notify
    postgres                           postgresql.conf
    group clone colocation order       further resources: group.web=disk+address+app
    promotable                         promotable.data=drbd is a clone of the agent Stateful
    resource-NAME location-NAME        the meta attributes and scores of one of those

In a group, address2 to address9 are further real addresses, 10.77.0.242 to 10.77.0.249.

    ringleader -- pacemaker cluster.stonith-enabled=true fence.pcmk_delay_max=5s location.B=100

`watch` logs how this node sees each member, by crm_mon: unclean, pending, offline, standby or
online, whichever comes first here. One that is not listed is absent.

`ping.host_list=outside` adds a clone of ocf:pacemaker:ping, and a rule that keeps the resource off
nodes that reach none of these hosts (join several with +). The outside client stands for the
gateway, which `block A with outside` takes away. Any other ping.NAME is a parameter of that agent.
"""
import os
import re
import shlex
import shutil
import sys
import time

import ringleader_system as rl
from ringleader_system import MEMBERS, NODE, NODE_DIR, NODES

# ---- options ----

WITNESSES = [node for node in NODES if node not in MEMBERS]
SECTIONS = ("totem", "quorum", "qdevice", "cluster", "resource", "location", "start", "stop",
            "monitor", "promote", "demote", "notify", "postgres", "fence",
            "group", "clone", "promotable", "colocation", "order",
            *(f"fence-{node}" for node in MEMBERS))
SETTINGS = {"cluster.stonith-enabled": "false",
            **({"totem.token": 1000, "cluster.dc-deadtime": "3s"} if rl.SHORT else {})}
HAS_SBD = rl.take_option("sbd", "no", "yes") == "yes"
WATCHDOG_S = rl.take_option("watchdog-s", 5)
if HAS_SBD:
    SETTINGS.update({"cluster.stonith-enabled": "true",
                     "cluster.stonith-watchdog-timeout": f"{2 * WATCHDOG_S}s"})
# The load that Pacemaker sees is that of the whole machine, and must not make it slow down.
FIXED = {"totem.version": 2, "totem.cluster_name": "ring", "quorum.provider": "corosync_votequorum",
         "cluster.load-threshold": "10000%"}


def section(name):
    settings = {**FIXED, **SETTINGS, **rl.named_options()}
    return {key.partition(".")[2]: value for key, value in settings.items()
            if key.startswith(f"{name}.")}


PART = rl.take_join_option()
HAS_FENCING = section("cluster")["stonith-enabled"].lower() in ("true", "yes", "y", "on", "1")
HAS_FENCE_DEVICES = HAS_FENCING and not HAS_SBD
FIRST_DC = rl.take_option("dc", "")
HAS_POSTGRES = rl.take_option("resource", "address", "postgres") == "postgres"
HAS_AUTOSTART = rl.take_option("autostart", "yes", "no") == "yes"
BOOT_S = rl.take_option("boot-s", 4 * WATCHDOG_S if HAS_SBD else
                        0 if not HAS_FENCING else 5 if rl.SHORT else 15)
RESOURCE = "database-clone" if HAS_POSTGRES else "address"
GROUPS = {name: members.split("+") for name, members in section("group").items()}
PROMOTABLES = section("promotable")
CLONES = {**section("clone"), **PROMOTABLES}
FURTHER_ADDRESSES = {f"address{digit}": f"10.77.0.24{digit}" for digit in range(2, 10)}
STAND_INS = [name for members in (*GROUPS.values(), CLONES.values()) for name in members
             if name != "address"]
FURTHER = [*GROUPS, *CLONES, *STAND_INS]
FAULTY = rl.take_option("faulty", "database" if HAS_POSTGRES else "address", *STAND_INS,
                        *["address"] * HAS_POSTGRES)
PING = rl.take_prefixed("ping.")

AGENTS = "ocf/resource.d/heartbeat"
DATA = f"{NODE_DIR}/data"
REQUEST_PORT = 2224
SBD_PID = "/run/sbd.pid"
NODE_LOG = f"/proc/{os.getpid()}/fd/2"  # in `start`; Pacemaker gives its children no stderr
PACEMAKER_RUNS = rl.Mark("pacemaker-runs", "/run")
JOINS = rl.Mark("joins", "/run")
AWAITS_OPERATOR = rl.Mark("awaits-operator", "/run")


def check_resources():
    names = [*FURTHER, "address", *["database", RESOURCE] * HAS_POSTGRES]
    for name in FURTHER:
        if not re.fullmatch(r"[a-z][\w-]*", name) or names.count(name) > 1:
            sys.exit(f"`{name}` must begin with a small letter, and name only one resource or group")
    if FAULTY not in names:
        sys.exit(f"faulty={FAULTY}: there is no such resource")

    for kind in "colocation", "order":
        for one, other in section(kind).items():
            if not {one, other.partition(":")[0]} <= set(names):
                sys.exit(f"{kind}.{one}={other}: the resources are {' '.join(names)}")


def check_ping():
    if "host_list" not in PING:
        sys.exit("the options ping.NAME need one such as ping.host_list=outside")
    if not (shutil.which("ping") and os.path.exists("/usr/lib/ocf/resource.d/pacemaker/ping")):
        sys.exit("ping is not installed: sudo apt install iputils-ping pacemaker-resource-agents")


def check_options():
    check_packages()
    if PING:
        check_ping()
    check_resources()
    sections = [*SECTIONS, *(f"{kind}-{name}" for kind in ("resource", "location")
                             for name in FURTHER)]
    for option in rl.OPTIONS:
        if not re.fullmatch(rf"({'|'.join(sections)})\.[\w-]+=[\w.:%*+-]+", option):
            sys.exit(f"invalid option {option}: try totem.token=5000 or resource=postgres")
        if option.startswith("fence") and HAS_SBD:
            sys.exit(f"{option}: there are no fence devices with sbd=yes")
        if option.startswith("fence") and not HAS_FENCING:
            sys.exit(f"{option} needs cluster.stonith-enabled=true")
        if option.startswith(("promote.", "demote.")) and not (HAS_POSTGRES or PROMOTABLES):
            sys.exit(f"{option} needs resource=postgres, or one such as promotable.data=drbd")
        if option.startswith(("postgres.", "notify.")) and not HAS_POSTGRES:
            sys.exit(f"{option} needs resource=postgres")
        if option.startswith("qdevice.") and not WITNESSES:
            sys.exit(f"{option} needs a witness, such as --set kinds=C=witness")

    if not set(section("location")) <= set(MEMBERS):
        sys.exit("a location is that of a member, such as location.A=100")
    if FIRST_DC and (FIRST_DC not in MEMBERS or FIRST_DC == NODE and PART == "spare"):
        sys.exit(f"invalid option dc={FIRST_DC}: it must be a member, and no spare")
    if WATCHDOG_S < 2:
        sys.exit(f"invalid option watchdog-s={WATCHDOG_S}: it must be at least 2")
    if len(WITNESSES) > 1:
        sys.exit("Corosync can use only one witness")
    if NODE in WITNESSES and PART == "spare":
        sys.exit("a witness cannot have join=manual")


def check_packages():
    from importlib.util import find_spec
    if HAS_POSTGRES and not (os.path.exists(f"/usr/lib/{AGENTS}/pgsqlms") and find_spec("psycopg2")):
        sys.exit("PAF is not installed: sudo apt install resource-agents-paf postgresql "
                 "python3-psycopg2")
    if HAS_SBD and not shutil.which("sbd"):
        sys.exit("SBD is not installed: sudo apt install sbd")
    if WITNESSES and not (shutil.which("corosync-qnetd") and shutil.which("corosync-qdevice")):
        sys.exit("the witness is not installed: sudo apt install corosync-qnetd corosync-qdevice")


def version():
    rl.require("crm_resource", "ip")
    if not os.path.exists(f"/usr/lib/{AGENTS}/IPaddr2"):
        sys.exit("the resource agent IPaddr2 is missing")
    corosync = re.search(r"version '(\S+)'", rl.output("corosync", "-v"))[1]
    pacemaker = rl.output("pacemakerd", "--version").split()[1]
    rl.print_version(f"Pacemaker {pacemaker}, Corosync {corosync}",
                     {**SETTINGS, **({"quorum.two_node": 1} if is_pair(MEMBERS) else {})})


# ---- Corosync ----

def block(name, values, *inner):
    return [f"{name} {{", *(f"{key}: {value}" for key, value in values.items()), *inner, "}"]


def quorum_device():
    if not WITNESSES:
        return []

    device = {"model": "net", **section("qdevice")}
    net = {"host": WITNESSES[0], "tls": "off", "algorithm": device.pop("algorithm", "ffsplit"),
           "tie_breaker": device.pop("tie_breaker", "lowest")}
    if net["algorithm"] == "ffsplit":
        device.setdefault("votes", 1)
    return block("device", device, *block("net", net))


def id_of(node):
    return MEMBERS.index(node) + 1


def is_pair(members):
    return len(members) == 2 and not WITNESSES


def corosync_file(node):
    """It lies where the other nodes can change it, as they would through pcsd."""
    return f"{rl.SHARED_DIR}/corosync-{node}.conf"


def listed_by(node):
    return re.findall(r"ring0_addr: (\w+)", rl.attempt(rl.read_text, corosync_file(node)) or "")


def node_block(node):
    return block("node", {"name": node, "nodeid": id_of(node), "ring0_addr": node})


def write_corosync_file(node, members, settings=None):
    """The node's own settings follow an empty line, and stay unless others are given."""
    if settings is None:
        settings = rl.read_text(corosync_file(node)).partition("\n\n")[2].splitlines()
    nodes = [line for one in members for line in node_block(one)]
    rl.write_lines(corosync_file(node), [
        *block("nodelist", {}, *nodes), *block("quorum", {"two_node": int(is_pair(members))}),
        "", *settings])


def configure_corosync():
    write_corosync_file(NODE, listed_by(NODE) or rl.began_as("member"), [
        *block("totem", section("totem")), *block("quorum", section("quorum"), *quorum_device()),
        # It gets no real-time priority, and stays out of the machine's control groups.
        *block("system", {"sched_rr": "no", "move_to_root_cgroup": "no", "state_dir": NODE_DIR,
                          "allow_knet_handle_fallback": "yes"}),
        *block("logging", {"to_stderr": "yes", "to_syslog": "no", "timestamp": "hires"})])


def start_corosync():
    """Returns its process once it answers. SIGTERM must not reach it, because Pacemaker needs it to
    hand the address over."""
    import subprocess
    corosync = subprocess.Popen(["corosync", "-f", "-c", corosync_file(NODE)],
                                start_new_session=True)
    rl.wait_until(lambda: corosync.poll() is not None or rl.output("corosync-cfgtool", "-s"))
    if corosync.returncode is not None and not rl.WAS_READY:
        sys.exit(1)
    if WITNESSES:  # it ends when Corosync does
        subprocess.Popen(["corosync-qdevice", "-f"], start_new_session=True)
    return corosync


def stop(corosync):
    corosync.terminate()
    corosync.wait()


# ---- the CIB ----

def element(tag, attributes, *children):
    words = "".join(f' {name}="{value}"' for name, value in attributes.items())
    return f"<{tag}{words}>{''.join(children)}</{tag}>\n"


def pairs(tag, name, values):
    return element(tag, {"id": name}, *(
        element("nvpair", {"id": f"{name}-{key}", "name": key, "value": value})
        for key, value in values.items()))


def primitive(name, agent, parameters, operations, *children):
    kind = ({"class": "stonith"} if agent.startswith("fence_") else
            {"class": "ocf", "provider": "pacemaker" if agent == "ping" else "heartbeat"})
    ops = (element("op", {"id": f"{name}-op-{number}", "interval": 0, **one})
           for number, one in enumerate(operations))
    return element("primitive", {"id": name, **kind, "type": agent},
                   pairs("instance_attributes", f"{name}-parameters", parameters), *children,
                   element("operations", {}, *ops))


def operation(name, **defaults):
    return {"name": name, **defaults, **section(name)}


def address_parameters(address):
    return {"ip": address, "cidr_netmask": 24, "nic": "eth0"}


def address_resource():
    where = address_parameters(rl.SERVICE_ADDRESS)
    monitor = {"name": "monitor", "interval": "10s", "timeout": "20s"}
    if HAS_POSTGRES:
        return primitive("address", "IPaddr2", where, [monitor])

    operations = [operation(**monitor), operation("start"), operation("stop")]
    return primitive("address", "IPaddr2", where, operations,
                     pairs("meta_attributes", "resource", section("resource")))


def monitors_of_both_roles():
    """They must differ in their intervals, so `monitor.interval` is the primary's."""
    monitor = operation("monitor", interval="2s" if rl.SHORT else "15s", timeout="10s")
    return [{**monitor, "role": "Promoted"},
            {**monitor, "role": "Unpromoted", "interval": "3100ms" if rl.SHORT else "16100ms"}]


def database_resource():
    operations = [operation("start", timeout="60s"), operation("stop", timeout="60s"),
                  operation("promote", timeout="30s"), operation("demote", timeout="120s"),
                  operation("notify", timeout="60s"), *monitors_of_both_roles()]
    parameters = {"system_user": "root", "bindir": "/run/tools", "pgdata": "/run/pgdata",
                  "pghost": "/run"}
    meta = {"promotable": "true", "notify": "true", **section("resource")}
    return element("clone", {"id": RESOURCE}, pairs("meta_attributes", "resource", meta),
                   primitive("database", "pgsqlms", parameters, operations))


def database_constraints():
    """The address stays until the primary is demoted, because the standbys replicate through it."""
    yield element("rsc_colocation", {"id": "with-primary", "rsc": "address", "score": "INFINITY",
                                     "with-rsc": RESOURCE, "with-rsc-role": "Promoted"})
    for first, then in ("promote", "start"), ("demote", "stop"):
        yield element("rsc_order", {"id": f"after-{first}", "first": RESOURCE, "first-action": first,
                                    "then": "address", "then-action": then, "symmetrical": "false"})


def meta_attributes(name):
    implied = {"promotable": "true"} if name in PROMOTABLES else {}
    return pairs("meta_attributes", f"{name}-meta", {**implied, **section(f"resource-{name}")})


def member_resource(name):
    """Any but an address only stands for a file system or a service, and does nothing."""
    if name == "address":
        return address_resource()
    if name in PROMOTABLES.values():
        operations = [*map(operation, ("start", "stop", "promote", "demote")),
                      *monitors_of_both_roles()]
        return primitive(name, "Stateful", {}, operations, meta_attributes(name))

    operations = [operation("monitor", interval="10s"), operation("start"), operation("stop")]
    if name in FURTHER_ADDRESSES:
        return primitive(name, "IPaddr2", address_parameters(FURTHER_ADDRESSES[name]), operations,
                         meta_attributes(name))
    return primitive(name, "Dummy", {}, operations, meta_attributes(name))


def plain_resources():
    if not any("address" in members for members in GROUPS.values()):
        yield address_resource()
    for name, members in GROUPS.items():
        yield element("group", {"id": name}, meta_attributes(name), *map(member_resource, members))
    for name, member in CLONES.items():
        yield element("clone", {"id": name}, meta_attributes(name), member_resource(member))


def further_constraints():
    for name in FURTHER:
        role = {"role": "Promoted"} if name in PROMOTABLES else {}
        yield from (location(name, *score, **role) for score in section(f"location-{name}").items())
    for name, value in section("colocation").items():
        other, _, score = value.partition(":")
        role = {"with-rsc-role": "Promoted"} if other in ("database-clone", *PROMOTABLES) else {}
        yield element("rsc_colocation", {"id": f"{name}-with-{other}", "rsc": name,
                                         "with-rsc": other, "score": score or "INFINITY", **role})
    for name, value in section("order").items():
        then, _, kind = value.partition(":")
        steps = {"first-action": "promote", "then-action": "start"} if name in PROMOTABLES else {}
        yield element("rsc_order", {"id": f"{name}-before-{then}", "first": name, "then": then,
                                    "kind": kind or "Mandatory", **steps})


def fence_resource(node):
    parameters = {"pcmk_host_list": node, "machine": node, **section("fence"),
                  **section(f"fence-{node}")}
    return primitive(f"fence-{node}", "fence_ringleader", parameters,
                     [{"name": "monitor", "interval": "60s"}])


def location(resource, node, score, **role):
    return element("rsc_location", {"id": f"{resource}-on-{node}", "rsc": resource, "node": node,
                                    "score": score, **role})


def ping_resource():
    parameters = {**({"dampen": "1s", "attempts": 1, "timeout": 1} if rl.SHORT else {}), **PING,
                  "host_list": str(PING["host_list"]).replace("+", " ")}
    monitor = {"name": "monitor", "interval": "2s" if rl.SHORT else "10s", "timeout": "60s"}
    return element("clone", {"id": "ping-clone"}, primitive("ping", "ping", parameters, [monitor]))


def ping_constraint(role):
    attribute = {"attribute": PING.get("name", "pingd")}
    rule = element(
        "rule", {"id": "unconnected", "score": "-INFINITY", "boolean-op": "or", **role},
        element("expression", {"id": "no-ping-yet", **attribute, "operation": "not_defined"}),
        element("expression", {"id": "no-answer", **attribute, "operation": "lt", "value": 1}))
    return element("rsc_location", {"id": "connectivity", "rsc": RESOURCE}, rule)


def first_cib():
    role = {"role": "Promoted"} if HAS_POSTGRES else {}
    nodes, resources = [], list(plain_resources())
    constraints = [location(RESOURCE, *score, **role) for score in section("location").items()]
    constraints += further_constraints()
    if PING:
        resources.append(ping_resource())
        constraints.append(ping_constraint(role))

    if HAS_POSTGRES:  # all begin with the same data, so a score chooses the first primary
        first = rl.began_as("member")[0]
        score = pairs("instance_attributes", f"nodes-{id_of(first)}", {"master-database": 1001})
        nodes.append(element("node", {"id": id_of(first), "uname": first}, score))
        resources.append(database_resource())
        constraints += database_constraints()
    if HAS_FENCE_DEVICES:
        resources += map(fence_resource, MEMBERS)
        constraints += (location(f"fence-{node}", node, "-INFINITY") for node in MEMBERS)

    configuration = element(
        "configuration", {},
        element("crm_config", {}, pairs("cluster_property_set", "cluster", section("cluster"))),
        element("nodes", {}, *nodes), element("resources", {}, *resources),
        element("constraints", {}, *constraints))
    versions = {"validate-with": "pacemaker-3.7", "admin_epoch": 0, "epoch": 1, "num_updates": 0}
    return element("cib", versions, configuration, "<status/>")


# ---- a node's own files ----

def bind(own, usual):
    rl.output("mount", "--rbind", own, usual)


def write_script(path, *lines):
    rl.write_lines(path, ["#!/bin/sh", *lines])
    os.chmod(path, 0o755)


def configure_pacemaker():
    """Its folders are fixed, so the node mounts its own over them. A node may have only one user,
    so `hacluster` is another name for root. A node that has lost its disk gets the others' CIB."""
    for folder in "cib", "pengine", "cores", "blackbox":
        os.makedirs(f"{NODE_DIR}/pacemaker/{folder}", exist_ok=True)
    if not rl.WAS_READY:
        rl.write_lines(f"{NODE_DIR}/pacemaker/cib/cib.xml", [first_cib()])

    rl.write_lines("/run/passwd", ["root:x:0:0::/:/bin/sh", "hacluster:x:0:0::/:/bin/sh",
                                   "nobody:x:65534:65534::/:/bin/sh"])
    rl.write_lines("/run/group", ["root:x:0:", "haclient:x:0:hacluster"])
    bind(f"{NODE_DIR}/pacemaker", "/var/lib/pacemaker")
    bind("/run/log", "/var/log/pacemaker")
    bind("/run/passwd", "/etc/passwd")
    bind("/run/group", "/etc/group")
    if os.path.exists("/proc/sysrq-trigger"):  # with this, a Pacemaker that panics resets a machine
        bind("/dev/null", "/proc/sysrq-trigger")

    logs = os.getenv("RINGLEADER_LOGS")
    os.environ["PCMK_logfile"] = f"{logs}/{NODE}.pacemaker.log" if logs else NODE_LOG


def wrap_resource_agents():
    """Puts a script before each agent, so that an action can make the operations of one resource
    fail. It also notes in the log what has begun or ceased to run here."""
    bind("/usr/lib/ocf", "/run/ocf")
    write_script("/run/agent",
                 "name=${OCF_RESOURCE_INSTANCE%:*} fault=/run/faults/$name-$1",
                 '[ -e "$fault-takes" ] && sleep "$(cat "$fault-takes")"',
                 '[ -e "$fault-fails-once" ] && exit "$(cat "$fault-fails-once"',
                 '                                      rm "$fault-fails-once")"',
                 '[ -e "$fault-fails" ] && exit "$(cat "$fault-fails")"',
                 'while [ -e "$fault-hangs" ]; do sleep 1; done',
                 f'/run/{AGENTS}/"${{0##*/}}" "$@" || exit',
                 "case $1 in start) done=started ;; stop) done=stopped ;;",
                 '    promote | demote) done="been ${1}d" ;; *) exit 0 ;; esac',
                 f'echo "The resource $name has $done." >> {NODE_LOG} || true')
    for agent in "IPaddr2", "Dummy", "Stateful", *["pgsqlms"] * HAS_POSTGRES:
        bind("/run/agent", f"/usr/lib/{AGENTS}/{agent}")


# ---- fencing ----

def install_fence_agent():
    """Pacemaker looks only in /usr/sbin, so the node gets one with links to all that was there."""
    bind("/usr/sbin", "/run/real-sbin")
    for entry in os.scandir("/run/real-sbin"):
        os.symlink(os.readlink(entry) if entry.is_symlink() else entry, f"/run/sbin/{entry.name}")

    this_file = shlex.join([sys.executable, os.path.abspath(sys.argv[0])])
    write_script("/run/sbin/fence_ringleader", f"exec {this_file} fence-agent")
    bind("/run/sbin", "/usr/sbin")


def broken_device(node):
    return rl.Mark(f"broken-fence-device-{node}")


def fence_agent():
    """Pacemaker gives it lines NAME=VALUE. As with IPMI, each device switches one machine."""
    given = dict(line.strip().partition("=")[::2] for line in sys.stdin)
    action = given["action"]
    if action == "metadata":
        parameters = (element("parameter", {"name": name}) for name in ("machine", "latency_s"))
        actions = (element("action", {"name": name})
                   for name in ("on", "off", "reboot", "status", "monitor", "metadata"))
        print(element("resource-agent", {"name": "fence_ringleader"},
                      element("parameters", {}, *parameters), element("actions", {}, *actions)))
    elif broken_device(given["machine"]):
        sys.exit(f"the fence device of {given['machine']} does not answer")
    elif action != "monitor":
        power = rl.fence(action, given["machine"], float(given.get("latency_s", 0)))
        sys.exit(2 if (action, power) == ("status", "off") else 0)


def need_fencing():
    if not HAS_FENCING:
        sys.exit("there is no fencing without the option cluster.stonith-enabled=true")


def need_fence_devices():
    need_fencing()
    if HAS_SBD:
        sys.exit("there are no fence devices with sbd=yes")


def break_fence_device():
    need_fence_devices()
    broken_device(NODE).set()
    return f"{NODE} cannot be fenced any more"


def repair_fence_devices():
    need_fence_devices()
    for node in MEMBERS:
        broken_device(node).clear()
    for node in MEMBERS:
        rl.output("crm_resource", "--cleanup", f"--resource=fence-{node}")
    return "all fence devices work"


def confirm_fencing():
    need_fencing()
    unclean = nodes_that_are("unclean")
    if not unclean:
        sys.exit("no node is unclean")
    for node in unclean:
        rl.output("stonith_admin", f"--confirm={node}")
    return f"declared to be down: {' '.join(unclean)}"


# ---- SBD ----

def run_watchdog(watchdog, sysrq):
    """Stands for two devices of the kernel. Any byte arms the watchdog, except V, which disarms it.
    Like softdog, it stands still while the node is paused."""
    import select
    timeout_s = None
    while ready := select.select([sysrq, watchdog], [], [], timeout_s)[0]:
        if sysrq in ready:
            break
        timeout_s = None if os.read(watchdog, 64).endswith(b"V") else WATCHDOG_S
    print("A process asks the kernel for a reset." if ready else "The watchdog has expired.")
    rl.fence("reboot", NODE)


def install_watchdog():
    """SBD must touch nothing of the real machine, so it gets pipes, and no way to enable SysRq."""
    import threading
    pipes = []
    for path in "/run/watchdog", "/run/sysrq-trigger":
        os.mkfifo(path)
        pipes.append(os.open(path, os.O_RDWR))
    if os.path.exists("/proc/sysrq-trigger"):
        bind("/run/sysrq-trigger", "/proc/sysrq-trigger")
        bind("/dev/null", "/proc/sys/kernel/sysrq")

    os.environ.update(SBD_WATCHDOG_DEV="/run/watchdog", SBD_WATCHDOG_TIMEOUT=str(WATCHDOG_S),
                      SBD_TIMEOUT_ACTION="noflush,reboot", SBD_MOVE_TO_ROOT_CGROUP="no",
                      SBD_PACEMAKER="yes", SBD_SYNC_RESOURCE_STARTUP="yes")
    threading.Thread(target=run_watchdog, args=pipes, daemon=True).start()


def start_sbd():
    """It gets no real-time priority (-R), sets no timeout on the pipe (-T), and cannot call
    reboot(2), which would end the node in place of rebooting it."""
    import subprocess
    subprocess.run(["setpriv", "--bounding-set=-sys_boot", "--inh-caps=-sys_boot",
                    "sbd", "-R", "-T", "-p", SBD_PID, "watch"], start_new_session=True)


def stop_sbd():
    import signal
    os.kill(int(rl.read_text(SBD_PID)), signal.SIGTERM)
    rl.wait_until(lambda: not os.path.exists(SBD_PID), WATCHDOG_S)


# ---- PostgreSQL ----

def configure_postgres():
    """The agent runs as root, so it gets tools that leave root by themselves. What differs between
    the nodes stays out of the data, which they copy from each other."""
    programs = rl.postgres_programs()
    for name in os.listdir(programs):
        command = shlex.join([*rl.not_root(), f"{programs}/{name}"])
        to_log = f'case "$*" in *" start") exec >> {NODE_LOG} 2>&1; esac'
        write_script(f"/run/tools/{name}", "cd /", to_log, f'PGUSER=postgres exec {command} "$@"')
    os.symlink(DATA, "/run/pgdata")

    rl.write_lines("/run/pg_hba.conf", [
        f"host replication all {rl.SERVICE_ADDRESS}/32 reject",  # none replicates from itself
        f"host replication all {rl.IP}/32 reject",
        "host all,replication all all trust", "local all all trust"])
    settings = {
        "listen_addresses": "*", "unix_socket_directories": "/run", "hba_file": "/run/pg_hba.conf",
        "cluster_name": NODE, "wal_keep_size": "64MB", "shared_buffers": "16MB",
        "primary_conninfo": f"host={rl.SERVICE_ADDRESS} user=postgres application_name={NODE}",
        **({"wal_retrieve_retry_interval": "1s", "wal_receiver_timeout": "5s"} if rl.SHORT else {}),
        **section("postgres")}
    rl.write_lines("/run/postgresql.conf", (f"{name}='{value}'" for name, value in settings.items()))


def create_data():
    template, is_made = f"{rl.SHARED_DIR}/template", rl.Mark("template-is-made")
    if NODE == rl.began_as("member")[0] and not is_made:
        rl.output("/run/tools/initdb", "--no-sync", "--no-locale", "--wal-segsize=1",
                  "--username=postgres", template)
        rl.write_lines(f"{template}/postgresql.conf", ["include '/run/postgresql.conf'"])
        rl.output("/run/tools/postgres", "--single", "-D", template, "postgres",
                  input=rl.Postgres.SCHEMA)
        is_made.set()

    rl.wait_until(lambda: is_made)
    shutil.copytree(template, DATA)


def connect(host):
    database = rl.Postgres(host)
    database.holder = database.query("show cluster_name")[0]
    return database


def rejoin():
    need_member()
    if not HAS_POSTGRES:
        sys.exit("there is no database without the option resource=postgres")
    if connect(rl.SERVICE_ADDRESS).holder == NODE:
        sys.exit(f"{NODE} holds the address itself")

    rl.wait_until(lambda: PACEMAKER_RUNS or AWAITS_OPERATOR or rl.has_exited())
    stop_pacemaker()
    copy_primary()
    start_pacemaker()
    return "the database is a new copy of the primary's"


def copy_primary():
    rl.attempt(rl.output, "/run/tools/pg_ctl", "-D", DATA, "--mode=immediate", "stop")
    shutil.rmtree(DATA, ignore_errors=True)
    rl.output("/run/tools/pg_basebackup", f"--host={rl.SERVICE_ADDRESS}", "--checkpoint=fast",
              "--no-sync", "-D", DATA)

    # The agent takes a copy that has never run for a primary that has crashed.
    rl.Mark("standby.signal", DATA).set()
    for step in "start", "stop":
        rl.output("/run/tools/pg_ctl", "-D", DATA, step)


# ---- running a node ----

def boot():
    """A machine that was back before the others had missed it would be told of its own fencing."""
    time.sleep(BOOT_S)
    if not HAS_AUTOSTART:
        AWAITS_OPERATOR.set()
        rl.wait_until(lambda: not AWAITS_OPERATOR)


def wait_for_all_members():
    """One that is late at the first start would be fenced."""
    rl.Mark(f"prepared-{NODE}").set()
    rl.wait_until(lambda: all(rl.Mark(f"prepared-{node}") for node in rl.began_as("member")))


def start():
    for folder in ("log", "resource-agents", "ocf", "faults", "tools", "sbin", "real-sbin",
                   "corosync-qnetd", "corosync-qdevice"):
        os.makedirs(f"/run/{folder}", exist_ok=True)
    if HAS_POSTGRES and NODE in MEMBERS:
        configure_postgres()

    rl.begin_as(PART)
    if NODE in WITNESSES:
        sys.exit(rl.run_server(["corosync-qnetd", "-f", "-s", "off"]))

    configure_corosync()
    configure_pacemaker()
    wrap_resource_agents()
    if HAS_FENCE_DEVICES:
        install_fence_agent()
    if not HAS_POSTGRES:
        rl.serve_on_address()
    if HAS_SBD:
        install_watchdog()

    if JOINS:
        JOINS.clear()
    elif rl.WAS_READY:
        boot()
    elif HAS_POSTGRES and not os.path.exists(DATA):
        create_data()
    wait_for_all_members()
    run_member()


def let_first_dc_begin():
    """A DC keeps its office when others join, so their Pacemaker waits until it is elected."""
    import threading
    is_elected = rl.Mark("dc-is-elected")

    def announce():
        rl.wait_until(lambda: nodes_that_are("is_dc"), every_s=0.5)
        is_elected.set()

    if NODE == FIRST_DC:
        threading.Thread(target=announce, daemon=True).start()
    else:
        rl.wait_until(lambda: is_elected)


def run_member():
    import threading
    corosync = start_corosync()
    if FIRST_DC and not rl.WAS_READY:
        let_first_dc_begin()

    def command():
        nonlocal corosync
        if JOINS:  # again, after `remove`
            JOINS.clear()
            corosync = start_corosync()
        if HAS_SBD and not os.path.exists(SBD_PID):
            start_sbd()
        return ["pacemakerd"]

    threading.Thread(target=serve_requests, daemon=True).start()
    status = rl.run_server(command, restart=lambda code: code not in (0, 100),  # as its unit
                           on_start=lambda _: PACEMAKER_RUNS.set(), on_exit=PACEMAKER_RUNS.clear)
    rl.attempt(stop_sbd)
    stop(corosync)
    sys.exit(status)


def manager():
    import signal
    stops = []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    corosync = start_corosync()
    if rl.has_exited():
        rl.start_again()
    rl.wait_until(lambda: corosync.poll() is not None or stops and not PACEMAKER_RUNS)
    stop(corosync)


def server():
    """It is Pacemaker that starts the database."""
    return cleanup()


# ---- roles and clients ----

def nodes_that_are(status):
    report = rl.output("crm_mon", "--output-as=xml")
    return sorted(re.findall(rf'<node name="(\w+)"[^>]* {status}="true"', report))


def online():
    """Asking is expensive, so a node that is not online yet waits a while."""
    nodes = rl.attempt(nodes_that_are, "online") or []
    if nodes != listed_by(NODE):
        time.sleep(0.5)
    return nodes


def has_quorum():
    return rl.attempt(rl.output, "crm_node", "--quorum") == "1\n"


def view():
    report = rl.output("crm_mon", "--output-as=xml")
    signs = {"unclean": ' unclean="true"', "pending": ' pending="true"',
             "offline": ' online="false"', "standby": ' standby="true"'}
    return {node: next((word for word, sign in signs.items() if sign in fields), "online")
            for node, fields in re.findall(r'<node name="(\w+)"([^>]* online=[^>]*)', report)}


def state():
    has_joined, local = False, rl.Link(rl.Postgres, [NODE])

    def database_role():
        with local as database:
            word, timeline, *sender = database.role().split()
        return f"{word} {timeline}" if word == "leader" or sender else "detached"

    def role():
        nonlocal has_joined
        if NODE in WITNESSES:
            return rl.output("corosync-qnetd-tool", "-s") and "witness"
        if AWAITS_OPERATOR:
            return "stopped"

        line = database_role() if HAS_POSTGRES else "leader" if rl.has_address() else "follower"
        has_joined = has_joined and bool(PACEMAKER_RUNS)
        if line.startswith("leader"):
            return line
        if PACEMAKER_RUNS and not has_joined:
            has_joined = NODE in online() and has_quorum()
        return line if has_joined else "joining" if PACEMAKER_RUNS else None

    def can_fail_over():
        if not rl.has_address() or online() != listed_by(NODE):
            return False
        if HAS_POSTGRES:
            time.sleep(0.5)
            scores = rl.output("cibadmin", "--query", "--scope=nodes")
            promotable = re.findall(r'name="master-database" value="[1-9]', scores)
            return len(promotable) == len(listed_by(NODE))
        return True

    rl.report_roles(role, can_fail_over, for_all=True)


def write():
    primary = rl.Link(connect, [rl.SERVICE_ADDRESS])

    def put(number):
        with primary as database:
            database.put(number)
        return database.holder

    if HAS_POSTGRES:
        rl.answer_writes(put)
    else:
        rl.write_to_address()


def lookup():
    primary = rl.Link(connect, [rl.SERVICE_ADDRESS])

    def find(number):
        if not HAS_POSTGRES:
            raise rl.Refused("the address stores nothing")
        with primary as database:
            return database.has(number), database.holder

    rl.answer_lookups(find)


def read():
    if HAS_POSTGRES:
        rl.read_from_primary(rl.Postgres)
    else:
        rl.read_from_address()


# ---- what an operator does ----

def constrain(*words):
    """With PostgreSQL, a constraint is only about the role of primary."""
    rl.output("crm_resource", f"--resource={RESOURCE}", *words,
              *(["--promoted"] if HAS_POSTGRES else []))


def resign():
    def holder():
        where = rl.output("crm_resource", "--resource=address", "--locate")
        found = re.search(r"running on: (\w+)", where)
        return found and found[1] != NODE and found[1]

    if not rl.has_address():
        sys.exit(f"{NODE} does not hold the address")
    node = f"--node={rl.TARGET or NODE}"
    try:
        constrain("--move" if rl.TARGET else "--ban", node)
        heir = rl.wait_until(holder, timeout_s=60 if HAS_POSTGRES else 20, every_s=0.3)
    finally:
        constrain("--clear", node)
    if not heir:
        sys.exit("no other node has taken the address")
    return f"the address has moved to {heir}"


def move():
    """Unlike `resign`, it neither waits nor removes its constraint."""
    constrain("--move", *([f"--node={rl.TARGET}"] if rl.TARGET else []))
    return f"a constraint moves {RESOURCE} to {rl.TARGET or 'another node'}"


def ban():
    constrain("--ban", f"--node={NODE}")
    return f"{NODE} must not lead"


def clear():
    constrain("--clear", f"--node={NODE}")
    return f"no constraint of `move` or `ban` names {NODE}"


def set_attribute(name, value, *where):
    rl.output("crm_attribute", *where, f"--name={name}", f"--update={value}")
    return f"{name} is {value}"


def standby():
    return set_attribute("standby", "on", f"--node={NODE}")


def unstandby():
    return set_attribute("standby", "off", f"--node={NODE}")


def maintenance_on():
    return set_attribute("maintenance-mode", "true")


def maintenance_off():
    return set_attribute("maintenance-mode", "false")


def set_meta_attribute(name, value):
    rl.output("crm_resource", f"--resource={RESOURCE}", "--meta", f"--set-parameter={name}",
              f"--parameter-value={value}")
    return f"{name} is {value}"


def disable():
    return set_meta_attribute("target-role", "Stopped")


def enable():
    return set_meta_attribute("target-role", "Started")


def unmanage():
    return set_meta_attribute("is-managed", "false")


def manage():
    return set_meta_attribute("is-managed", "true")


def cleanup():
    rl.output("crm_resource", "--cleanup", f"--node={NODE}")
    return "the failures of this node are forgotten"


def stop_pacemaker():
    if PACEMAKER_RUNS:
        rl.stop_server()
    return "Pacemaker does not run"


def need_member():
    if NODE in WITNESSES or rl.SPARE:
        sys.exit("a witness or a spare has no Pacemaker")


def start_pacemaker():
    need_member()
    while not PACEMAKER_RUNS:
        AWAITS_OPERATOR.clear()
        if rl.has_exited():
            rl.start_again()
        time.sleep(0.1)
    return "Pacemaker runs"


# ---- changes of membership ----

def reload_corosync():
    """Each node that this one reaches reads its own file."""
    rl.output("corosync-cfgtool", "-R")


def destroy_cluster_here():
    stop_pacemaker()
    rl.attempt(stop_sbd)
    rl.attempt(rl.output, "corosync-cfgtool", "-H", "--force")
    for entry in os.scandir(f"{NODE_DIR}/pacemaker/cib"):
        os.unlink(entry)
    os.unlink(corosync_file(NODE))
    rl.become_spare()


def serve_requests():
    """Stands for pcsd. It answers with an empty line, or with the reason of a failure."""
    import socketserver
    steps = {b"reload\n": reload_corosync, b"destroy\n": destroy_cluster_here}

    class Request(socketserver.StreamRequestHandler):
        def handle(self):
            if step := steps.get(self.rfile.readline()):
                try:
                    step()
                    self.wfile.write(b"\n")
                except rl.failures() as error:
                    rl.attempt(self.wfile.write, f"{error}\n".encode())

    socketserver.ThreadingTCPServer(("", REQUEST_PORT), Request).serve_forever()


def request(node, step):
    with rl.open_stream(node, REQUEST_PORT, timeout_s=100) as stream:
        stream.write(f"{step}\n".encode())
        stream.flush()
        if (answer := stream.readline().decode()) != "\n":
            raise rl.Failed(f"{node}: {answer or 'no answer'}")
    return True


def reached(nodes):
    return [node for node in nodes if rl.listens(node, REQUEST_PORT)]


def distribute(members):
    """As with --skip-offline, a member that is not reached keeps its old list."""
    nodes = reached(members)
    for node in nodes:
        write_corosync_file(node, members)
    if not any(rl.attempt(request, node, "reload") for node in nodes):
        sys.exit("no Corosync has taken the new list of nodes")


def join():
    rl.require_spare()
    others = [node for node in reached(MEMBERS) if node != NODE and listed_by(node)]
    if not others:
        sys.exit("no member answers")
    if HAS_POSTGRES:
        copy_primary()

    members = sorted({NODE, *listed_by(others[0])})
    configure_corosync()
    write_corosync_file(NODE, members)
    distribute(members)
    JOINS.set()
    rl.end_spare()
    if not rl.wait_until(lambda: NODE in online(), timeout_s=60):
        sys.exit(f"{NODE} is not online")
    return f"{NODE} has joined"


def remove():
    need_member()
    members = listed_by(NODE)
    if rl.TARGET == NODE or rl.TARGET not in members:
        sys.exit(f"{rl.TARGET} is not among the other members")

    if reached([rl.TARGET]):
        request(rl.TARGET, "destroy")
    distribute([node for node in members if node != rl.TARGET])
    forget()
    return f"{rl.TARGET} was removed"


def forget():
    need_member()
    rl.output("crm_node", "--force", "-R", rl.TARGET)
    return f"Pacemaker is told to forget {rl.TARGET}"


# ---- faults of the resource, which end with the node's life ----

def add_fault(fault, resource=FAULTY, number=1):
    rl.write_lines(f"/run/faults/{resource}-{fault}", [number])


def agent_tool(text):
    resources = ["address", *["database"] * HAS_POSTGRES, *STAND_INS]
    words = text.split()
    if not re.fullmatch(r"\S+ (start|stop|monitor|promote|demote|notify) "
                        r"(fails(-once)?( \d+)?|hangs|takes \d+(\.\d+)?s?)", " ".join(words)):
        raise rl.Refused("expected a resource, an operation such as start, and then fails [CODE], "
                         "fails-once [CODE], hangs or takes SECONDS")

    resource, step, effect, *number = words
    if resource not in resources:
        raise rl.Refused(f"the resources are {' '.join(resources)}")
    add_fault(f"{step}-{effect}", resource, *number)
    return text


def fail_monitor():
    add_fault("monitor-fails-once")
    return "the next monitor will fail"


def fail_start():
    add_fault("start-fails")
    return "each start will fail"


def fail_stop():
    add_fault("stop-fails")
    return "each stop will fail"


def hang_stop():
    add_fault("stop-hangs")
    return "each stop will hang"


def repair_resource():
    for fault in os.listdir("/run/faults"):
        rl.Mark(fault, "/run/faults").clear()
    return "all operations work"


TOOLS = ("crm_mon", "crm_resource", "crm_attribute", "crm_node", "cibadmin", "attrd_updater",
         "stonith_admin", "corosync-cfgtool", "corosync-quorumtool", "corosync-cmapctl", "ip")

rl.main(version, check_options, start, state, write, read, lookup, manager, server, fence_agent,
        resign, standby, unstandby, maintenance_on, maintenance_off, cleanup, move, ban, clear,
        rejoin, stop_pacemaker, start_pacemaker, fail_monitor, fail_start, fail_stop, hang_stop,
        repair_resource, break_fence_device, repair_fence_devices, confirm_fencing, join, remove,
        forget, disable, enable, unmanage, manage,
        rl.watch_action(view),
        tools={"sql": rl.sql_tool(rl.Postgres), "agent": agent_tool,
               **{name: rl.program_tool(name) for name in TOOLS}})
