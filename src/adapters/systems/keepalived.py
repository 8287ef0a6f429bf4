#!/usr/bin/env python3
# system: keepalived
# install: sudo apt install keepalived python3
# check-options: yes
# failover: 2s 4s
# ports: 7000=service
# overlap: 2s
# actions: fail-check hang-check pass-check drop-address join leave watch starve-on starve-off
# manager: --dont-fork
# server: serve_on_address
# outside-client: yes
# tools: ip ping http signal file
# remedy downtime: for a quicker failover, see `advert_int`
"""keepalived uses VRRP to move an address to the live node with the highest priority, at first A.

The node that holds the address counts as the leader. There is no quorum and no term, so each side
of a partition gets a leader. A backup follows the sender of the last advertisement, if recent.

keepalived stores no data. A small service on the address answers with the name of its node, and
records each write in a file that all nodes share. The clients therefore measure which node answers.
That service stands for HAProxy or the like, and is what `stop-server` and `crash-server` end. If
keepalived alone is killed, the address and the service stay. There is no switchover.

Roles: leader, follower, fault (the first instance is in the state FAULT), exited, and spare.

Options:
    NAME, NAME=VALUE     a line of vrrp_instance, or of global_defs if it begins with vrrp_.
                         The priorities are 200, 190 and so on; A:priority=101 sets one.
    global.NAME=VALUE    any line of global_defs
    BLOCK.NAME=VALUE     a line of a block in the instance, as in authentication.auth_pass=secret,
                         virtual_ipaddress.10.77.0.252/24 for one more address, or
                         'virtual_routes.10.9.0.0/16=via 10.77.0.100 dev eth0'. Short timeouts
                         use VRRP 3, which has no authentication; --timeouts default does not.
    use_vmac             the address has a virtual MAC address; the kernel needs macvlan
    unicast=yes          all other nodes are unicast peers, and unicast_src_ip is set
    track=service        a vrrp_script checks that the service has its port open. Use it in place
                         of track_process, too. Without root, keepalived can run no script. The
                         same check then reaches it through a track_file, with other log lines.
    check.NAME=VALUE     a line of that vrrp_script: weight, interval, timeout, fall, rise, init_fail
    service=on-master    the service starts and stops with the address, as by notify scripts
    notify-s=N           such a script takes N seconds to start the service
    second=alone         adds the instance `second` for 10.77.0.251, which `watch` tells about.
                         It has the lines of the first, but not its addresses, routes and script.
    second=synced        puts both instances into a vrrp_sync_group
    second.NAME=VALUE    a line for that instance only
    ipv6=second          that instance has fd77::251 instead, and speaks VRRP by IPv6 multicast
    C:join=manual        C begins as a spare, which runs no keepalived

    ringleader -- keepalived nopreempt advert_int=2 vrrp_garp_master_refresh=5
    ringleader -n 2 -- keepalived track=service check.weight=-2 A:priority=101 B:priority=100

Firewalls and switches are `block B vrrp inbound`, `block all multicast`, and for a gratuitous ARP
that is lost, `block B arp with outside`.

The log has what a notify script would be told, as in `notify: INSTANCE service MASTER 200`.

Actions:
    watch                    from now on, the node logs twice a second for each virtual address
                             `A holds 10.77.0.251.` or `A lacks 10.77.0.251.`; this needs iproute2
    hang-check               makes the vrrp_script hang, until pass-check
    fail-check, pass-check   makes the vrrp_script fail although the service runs, and ends that
    drop-address             deletes the address, as a network manager may; this needs iproute2
    join, leave              starts keepalived on a spare, or stops it and makes the node one
"""
import os
import re
import select
import socket
import struct
import sys
import time

import ringleader_system as rl

VRRP, VRRP_GROUP = 112, "224.0.0.18"
ROUTER_ID_AT = 21  # the second byte after the IP header
SHORT_SETTINGS = {"version": "3", "advert_int": "0.5"}  # version 2 has only whole seconds
TIMEOUTS = SHORT_SETTINGS if rl.SHORT else {}
CONFIGURATION = f"{rl.NODE_DIR}/keepalived.conf"
STATE_CHANGES = "/run/state-changes"  # a FIFO
IN_FAULT = rl.Mark("in-fault", "/run")
FIRST_RUNS = rl.Mark("first-runs")
COMMAND = ["keepalived", "--use-file", CONFIGURATION]
FOREGROUND = [*COMMAND, "--dont-fork", "--vrrp", "--log-console", "--no-syslog"]
SERVICE = [sys.executable, "-c", "import ringleader_system as rl; rl.serve_on_address(forks=False)"]
SECOND_ADDRESS = "10.77.0.251/24"
IPV6_ADDRESS = "fd77::251/64"
IS_WATCHED = rl.Mark("is-watched", "/run")
OPEN_PORT = f":{7000:04X} 00000000:0000"  # the service in /proc/net/udp
CHECK = "/run/check.sh"
CHECK_FAILS = rl.Mark("check-fails", "/run")
CHECK_HANGS = rl.Mark("check-hangs", "/run")
CHECK_SETTINGS = ("weight", "interval", "timeout", "fall", "rise", "init_fail")  # without root
CHECK_RESULT = "/run/check-result"
# If setgroups() fails, keepalived takes a script for passed without running it.
RUNS_SCRIPTS = os.getuid() == 0 and rl.attempt(rl.read_text, "/proc/self/setgroups") != "deny\n"

UNICAST = rl.take_option("unicast", "no", "yes") == "yes"
TRACKS = rl.take_option("track", "none", "service") == "service"
NOTIFIES = rl.take_option("service", "always", "on-master") == "on-master"
SECOND = rl.take_option("second", "none", "alone", "synced")
HAS_IPV6 = rl.take_option("ipv6", "none", "second") == "second"
NOTIFY_S = rl.take_option("notify-s", 0)
PART = rl.take_join_option()


def settings():
    """Understands `name`, `name=value`, `'name value'` and `--name NUMBER`."""
    found = {"state": "BACKUP", "interface": "eth0", "virtual_router_id": "1",
             "priority": str(max(1, 210 - 10 * rl.NUMBER)),
             **TIMEOUTS}
    for line in re.sub(r"\n(?=\d)", " ", "\n".join(rl.OPTIONS)).splitlines():
        name, _, value = line.lstrip("-").replace("=", " ", 1).partition(" ")
        found[name] = value
    return found


def version():
    number = re.search(r"Keepalived v(\S+)", rl.output("keepalived", "-v"))[1]
    rl.print_version(f"keepalived {number}", TIMEOUTS)


def block(title, content):
    """The lines of a block. In its content, a name such as `outer.inner` makes an inner block."""
    content, lines = dict(content), []
    for name in list(content):
        outer, has_dot, _ = name.partition(".")
        if not has_dot or outer.isdigit():  # or it is an address
            lines.append(f"{name} {content[name]}")
        elif name in content:
            lines += block(outer, take_section(content, outer))
    return [f"{title} {{", *lines, "}"]


def take_section(content, section):
    return {name.partition(".")[2]: content.pop(name)
            for name in list(content) if name.startswith(f"{section}.")}


def instance(content, address, is_unicast):
    """Completes the content of a vrrp_instance."""
    if is_unicast:
        content = {"unicast_src_ip": rl.IP, **content,
                   **{f"unicast_peer.{rl.address_of(peer)}": "" for peer in rl.PEERS}}
    return {**content, f"virtual_ipaddress.{address}": ""}


def second_instance(common, own):
    shared = {name: value for name, value in common.items()
              if not name.startswith(("virtual_ipaddress", "virtual_routes"))}
    address = IPV6_ADDRESS if HAS_IPV6 else SECOND_ADDRESS
    return instance({**shared, "virtual_router_id": "2", **own}, address, UNICAST and not HAS_IPV6)


def configuration():
    common = settings()
    overall, check, second = (take_section(common, name) for name in ("global", "check", "second"))
    overall.update({name: common.pop(name) for name in list(common) if name.startswith("vrrp_")})
    if check and not TRACKS:
        sys.exit("the options check.NAME need track=service")
    if (second or HAS_IPV6) and SECOND == "none":
        sys.exit("the options second.NAME and ipv6 need second=alone or second=synced")
    if NOTIFY_S and not NOTIFIES:
        sys.exit("the option notify-s needs service=on-master")
    if TRACKS and RUNS_SCRIPTS:
        overall.update(script_user="root", enable_script_security="")

    lines = block("global_defs", {**overall, "vrrp_notify_fifo": STATE_CHANGES})
    first = instance(common, f"{rl.SERVICE_ADDRESS}/24", UNICAST)
    if TRACKS and RUNS_SCRIPTS:
        lines += block("vrrp_script check", {**check, "script": f'"/bin/sh {CHECK}"'})
        first["track_script.check"] = ""
    elif TRACKS:
        if set(check) - set(CHECK_SETTINGS):
            sys.exit(f"without root, the check has only {', '.join(CHECK_SETTINGS)}")
        lines += block("track_file check", {"file": CHECK_RESULT, "weight": check.get("weight", 0)})
        first["track_file.check"] = ""

    lines += block("vrrp_instance service", first)
    if SECOND != "none":
        lines += block("vrrp_instance second", second_instance(common, second))
    if SECOND == "synced":
        lines += block("vrrp_sync_group both", {"group.service": "", "group.second": ""})
    return lines


def service_processes():
    for pid in filter(str.isdigit, os.listdir("/proc")):
        if (rl.attempt(os.readlink, f"/proc/{pid}/ns/net") == os.readlink("/proc/self/ns/net")
                and SERVICE[-1] in (rl.attempt(rl.read_text, f"/proc/{pid}/cmdline") or "")):
            yield int(pid)


def serve_on_master():
    import signal
    import subprocess
    while True:
        for pid in service_processes():
            rl.attempt(os.kill, pid, signal.SIGTERM)
        rl.wait_until(rl.has_address)
        time.sleep(NOTIFY_S)
        if not any(service_processes()):
            subprocess.Popen(SERVICE)
        rl.wait_until(lambda: not rl.has_address())


def check_into_file():
    """Runs the check as a vrrp_script would be run. keepalived multiplies the number in the file by
    the weight, and without a weight takes any but 0 for a fault."""
    import subprocess
    check = take_section(settings(), "check")
    command = ["timeout", check.get("timeout", check.get("interval", "1")), "/bin/sh", CHECK]
    rewards = int(check.get("weight", 0)) > 0
    passes, contrary = "init_fail" not in check, 0
    while True:
        rl.write_lines(CHECK_RESULT, [int(passes == rewards)])
        while contrary < max(1, int(check.get("fall" if passes else "rise", 1))):
            time.sleep(float(check.get("interval", 1)))
            contrary = 0 if (subprocess.call(command) == 0) == passes else contrary + 1
        passes, contrary = not passes, 0


def note_changes():
    """The FIFO is opened for writing too, so that it does not end when keepalived does."""
    with open(os.open(STATE_CHANGES, os.O_RDWR), encoding="utf-8") as changes:
        for line in changes:
            sys.stderr.write("notify: " + line.replace('"', ""))
            if found := re.match(r'INSTANCE "service" (FAULT|BACKUP|MASTER|STOP) ', line):
                (IN_FAULT.set if found[1] == "FAULT" else IN_FAULT.clear)()


def log_addresses():
    rl.wait_until(lambda: IS_WATCHED)
    while True:
        held = re.findall(r"inet6? ([^/ ]+)", rl.attempt(rl.output, "ip", "address") or "")
        blocks = re.findall(r"virtual_ipaddress\w* {(.*?)}", rl.read_text(CONFIGURATION), re.S)
        for address in re.findall(r"^[^/\s]+", "".join(blocks), re.M):
            sys.stderr.write(f"{rl.NODE} {'holds' if address in held else 'lacks'} {address}.\n")
        time.sleep(0.5)


def enable_ipv6():
    if not os.path.exists("/proc/sys/net/ipv6"):
        sys.exit("the option ipv6 needs a kernel with IPv6")
    with open("/proc/sys/net/ipv6/conf/eth0/disable_ipv6", "wb") as setting:
        setting.write(b"0")


def server():
    os.execv(SERVICE[0], SERVICE)


def configure():
    import subprocess
    rl.write_lines(CONFIGURATION, configuration())
    if subprocess.call([*COMMAND, "--config-test"]):  # it would run on without a wrong line
        sys.exit(1)


def start():
    import subprocess
    import threading
    rl.begin_as(PART)
    if HAS_IPV6:
        enable_ipv6()
    rl.write_lines(CHECK, [f"while [ -e {CHECK_HANGS.path} ]; do sleep 1; done",
                           f"[ ! -e {CHECK_FAILS.path} ] && grep -q '{OPEN_PORT}' /proc/net/udp"])
    os.mkfifo(STATE_CHANGES)
    threading.Thread(target=note_changes, daemon=True).start()
    threading.Thread(target=log_addresses, daemon=True).start()
    configure()

    subprocess.Popen(SERVICE)
    rl.wait_until(lambda: OPEN_PORT in rl.read_text("/proc/net/udp"), timeout_s=10, every_s=0.02)
    if NOTIFIES:
        threading.Thread(target=serve_on_master, daemon=True).start()
    if TRACKS and not RUNS_SCRIPTS:
        threading.Thread(target=check_into_file, daemon=True).start()
    if rl.NUMBER > 1:  # or it may be master for a moment
        rl.wait_until(lambda: FIRST_RUNS, timeout_s=3)
    sys.exit(rl.run_server(FOREGROUND))


def manager():
    sys.exit(rl.run_manager(FOREGROUND, replaces_server=True))


def runs():
    if not os.path.exists("/run/vrrp.pid"):
        return False
    FIRST_RUNS.set()
    return True


def state():
    adverts = socket.socket(type=socket.SOCK_RAW, proto=VRRP)
    group = struct.pack("4s4xi", socket.inet_aton(VRRP_GROUP), socket.if_nametoindex("eth0"))
    adverts.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
    interval_s = float(settings().get("advert_int", 1))
    router_id = int(settings()["virtual_router_id"])
    master, heard_s = "", 0

    def role():
        nonlocal master, heard_s
        while select.select([adverts], [], [], 0)[0]:
            packet, (sender, _) = adverts.recvfrom(64)
            if packet[ROUTER_ID_AT] == router_id:
                master, heard_s = sender, time.monotonic()
        if rl.has_address():
            return "leader"
        if rl.has_exited():
            return None
        if IN_FAULT:
            return "fault"
        return f"follower - {master if time.monotonic() - heard_s < 3 * interval_s else ''}"

    rl.report_roles(role, can_fail_over=runs)


def write():
    rl.write_to_address()


def read():
    rl.read_from_address()


def need_check():
    if not TRACKS:
        sys.exit("there is no check without the option track=service")


def fail_check():
    need_check()
    CHECK_FAILS.set()
    return f"the check fails on {rl.NODE}"


def hang_check():
    need_check()
    CHECK_HANGS.set()
    return f"the check hangs on {rl.NODE}"


def pass_check():
    CHECK_HANGS.clear()
    CHECK_FAILS.clear()
    return f"the check on {rl.NODE} depends on the service again"


def drop_address():
    if not rl.has_address():
        sys.exit(f"{rl.NODE} does not hold the address")
    rl.output("ip", "address", "flush", "to", rl.SERVICE_ADDRESS)
    return f"the address was deleted on {rl.NODE}"


def watch():
    rl.require("ip")
    IS_WATCHED.set()
    return f"{rl.NODE} logs which addresses it holds"


def join():
    rl.end_spare()
    return f"keepalived starts on {rl.NODE}"


def leave():
    rl.become_spare()
    return f"keepalived has stopped on {rl.NODE}"


rl.main(version, start, state, write, read, manager, server, fail_check, pass_check,
        hang_check, drop_address, watch, join, leave,
        tools={name: rl.program_tool(name) for name in ("ip", "ping")})
