#!/usr/bin/env python3
# system: keepalived
# install: sudo apt install keepalived python3
# failover: 2s 4s
# ports: 7000=service
# overlap: 2s
"""keepalived uses VRRP to move an address to the live node with the highest priority, at first A.

The node that holds the address counts as the leader. There is no quorum and no term, so each side
of a partition gets a leader. A backup follows the sender of the last advertisement, if recent.

keepalived stores no data. A small service on the address answers with the name of its node, and
records each write in a file that all nodes share. The clients therefore measure which node answers.
An OPTION is a line of vrrp_instance, or of global_defs if it begins with vrrp_:

    ringleader -- keepalived nopreempt advert_int=2 vrrp_garp_master_refresh=5
"""
import contextlib
import os
import re
import select
import socket
import subprocess
import sys
import time
from pathlib import Path

ADDRESS, PORT = "10.77.0.250", 7000
VRRP, VRRP_GROUP, IP_FREEBIND = 112, "224.0.0.18", 15
SHORT_SETTINGS = {"version": "3", "advert_int": "0.5"}  # version 2 has only whole seconds
TIMEOUTS = SHORT_SETTINGS if os.getenv("TIMEOUTS") == "short" else {}
WRITES = Path(os.getenv("SHARED_DIR", ""), "writes")


def settings():
    """Understands `name`, `name=value`, `'name value'` and `--name NUMBER`."""
    found = {"state": "BACKUP", "interface": "eth0", "virtual_router_id": "1",
             "priority": str(max(1, 210 - 10 * int(os.environ["NUMBER"]))),
             **TIMEOUTS}
    for line in re.sub(r"\n(?=\d)", " ", "\n".join(sys.argv[2:])).splitlines():
        name, _, value = line.lstrip("-").replace("=", " ", 1).partition(" ")
        found[name] = value
    return found


def version():
    print("keepalived", re.search(r"Keepalived v(\S+)", subprocess.getoutput("keepalived -v"))[1])
    for name, value in TIMEOUTS.items():
        print(f"{name}={value}")


def serve():
    service = socket.socket(type=socket.SOCK_DGRAM)
    service.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
    service.bind((ADDRESS, PORT))
    with WRITES.open("ab", buffering=0) as writes:
        while True:
            with contextlib.suppress(OSError, ValueError):
                number, client = service.recvfrom(64)
                writes.write(b"%d\n" % int(number))
                service.sendto(os.environ["NODE"].encode(), client)


def start():
    lines = [f"{name} {value}" for name, value in settings().items()]
    path = Path(os.environ["NODE_DIR"], "keepalived.conf")
    path.write_text("\n".join([
        "global_defs {", *(line for line in lines if line.startswith("vrrp_")), "}",
        "vrrp_instance service {", *(line for line in lines if not line.startswith("vrrp_")),
        "virtual_ipaddress {", f"{ADDRESS}/24", "}", "}\n"]))
    command = ["keepalived", "--use-file", str(path)]
    if subprocess.call([*command, "--config-test"]):  # it would run on without a wrong line
        sys.exit(1)
    if os.fork() == 0:
        serve()
    os.execvp(command[0], [*command, "--dont-fork", "--vrrp", "--log-console", "--no-syslog"])


def has_address():
    return f" {ADDRESS}\n" in Path("/proc/net/fib_trie").read_text()


def state():
    adverts = socket.socket(type=socket.SOCK_RAW, proto=VRRP)
    adverts.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP,
                       socket.inet_aton(VRRP_GROUP) + socket.inet_aton(os.environ["IP"]))
    patience_s = 3 * float(settings().get("advert_int", 1))
    master, heard_s = "", 0
    while True:
        while select.select([adverts], [], [], 0)[0]:
            master, heard_s = adverts.recvfrom(1)[1][0], time.monotonic()
        if has_address():
            print("leader")
        else:
            print("follower -", master if time.monotonic() - heard_s < patience_s else "")
        time.sleep(0.2)


def write():
    for number in sys.stdin:
        with socket.socket(type=socket.SOCK_DGRAM) as link:  # a new port: late answers miss it
            link.settimeout(1)
            try:
                link.sendto(number.encode(), (ADDRESS, PORT))
                print("yes", link.recv(64).decode())
            except OSError:
                print("unknown")


def read():
    text = WRITES.read_text()
    sys.stdout.write(text[:text.rfind("\n") + 1])


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
