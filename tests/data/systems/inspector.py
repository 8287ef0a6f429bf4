#!/usr/bin/env python3
# system: An inspector
# client: none
"""B reports the state of its cable and disk as its role. C only leads.

B learns of its carrier from netlink, as keepalived does.  When its disk is full, it tries what a
program may do there, and prints which calls fail.  A exits when it cannot append to a file.
"""
import errno
import mmap
import os
import select
import socket
import struct
import sys
import time
from pathlib import Path

if sys.argv[1] == "version":
    sys.exit(print("Inspector 1.0"))
node, role = os.environ["NODE"], Path("/run/role")

while sys.argv[1] == "state":
    print(role.read_text() if role.exists() else "starting", flush=True)
    time.sleep(0.05)


def report(word):
    Path("/run/next").write_text(word)
    Path("/run/next").replace(role)


def make(name, size=8192, flags=0):
    fd = os.open(name, os.O_RDWR | os.O_CREAT | os.O_TRUNC | flags)
    os.write(fd, b"x" * size)
    return fd


os.chdir(os.environ["NODE_DIR"])
if node == "C":
    server = socket.create_server(("", 7000))
    report("leader")
    while True:
        server.accept()[0].close()

if node == "A":
    journal = make("journal")
    report("follower")
    while True:
        os.write(journal, b"x")
        time.sleep(0.05)

data, log, sparse = make("data"), make("log", flags=os.O_APPEND), make("sparse")
reserved, directory, outside = make("reserved", 0), os.open(".", os.O_RDONLY), make("/run/outside")
os.ftruncate(sparse, 1 << 24)
os.posix_fallocate(reserved, 0, 1 << 16)
os.lseek(log, 0, os.SEEK_SET)
make("old")

CALLS = {
    "append": lambda: os.write(log, b"x"),
    "write at the end": lambda: os.write(data, b"x"),
    "write across the end": lambda: os.pwritev(data, [b"x", b"xx"], 8190),
    "write into a hole": lambda: os.pwrite(sparse, b"x", 1 << 23),
    "sendfile": lambda: os.sendfile(data, outside, 0, 10),
    "copy_file_range": lambda: os.copy_file_range(sparse, data, 10, 0, 8190),
    "fallocate": lambda: os.posix_fallocate(data, 0, 1 << 16),
    "new file": lambda: open("new", "w"),
    "new file by its whole path": lambda: open(os.path.abspath("new"), "w"),
    "unnamed file": lambda: os.open(".", os.O_RDWR | os.O_TMPFILE),
    "mkdir": lambda: os.mkdir("directory/", dir_fd=directory),
    "symlink": lambda: os.symlink("data", "link"),
    "mkdir of what exists": lambda: os.mkdir("data"),
    "new file in no directory": lambda: open("missing/new", "w"),
    "overwrite": lambda: os.pwritev(data, [b"x", b"xx"], 8189),
    "overwrite a sparse file": lambda: os.pwrite(sparse, b"x", 100),
    "write into reserved space": lambda: os.write(reserved, b"x"),
    "write nothing": lambda: os.write(log, b""),
    "mmap": lambda: mmap.mmap(data, 100).write(b"x"),
    "fsync": lambda: os.fsync(data),
    "open for appending": lambda: open("data", "a"),
    "truncate": lambda: os.ftruncate(data, 100),
    "rename": lambda: os.rename("old", "older"),
    "unlink": lambda: os.unlink("older"),
    "another disk": lambda: make("/run/new"),
}


def try_calls():
    outcomes = {}
    for name, call in CALLS.items():
        try:
            call()
            outcomes.setdefault("works", []).append(name)
        except OSError as error:
            outcomes.setdefault(errno.errorcode[error.errno], []).append(name)
    for outcome, names in outcomes.items():
        print(f"{outcome}: {', '.join(names)}", flush=True)
    print("free space:", *(os.statvfs(where).f_bavail > 0 for where in (".", data, "/run")), flush=True)


def is_connected():
    """Returns whether the node reaches C, and still has the permanent ARP entries of both other
    nodes, the external client and an application.
    """
    with socket.socket() as call:
        call.settimeout(0.2)
        return call.connect_ex(("C", 7000)) == 0 and Path("/proc/net/arp").read_text().count(" 0x6 ") == 4


RTMGRP_LINK, IFF_LOWER_UP = 1, 1 << 16
kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
kernel.bind((0, RTMGRP_LINK))
has_carrier, was_full = Path("/sys/class/net/eth0/carrier").read_text() == "1\n", False
while True:
    while select.select([kernel], [], [], 0.05)[0]:
        index, flags = struct.unpack_from("iI", kernel.recv(65536), 20)
        if index == socket.if_nametoindex("eth0"):
            has_carrier = flags & IFF_LOWER_UP != 0
    is_full = os.statvfs(".").f_bavail == 0
    if is_full and not was_full:
        try_calls()
    if was_full and not is_full:
        os.write(log, b"x")
        os.fsync(log)
    was_full = is_full
    report("full" if is_full else "no-carrier" if not has_carrier else "connected" if is_connected() else "silent")
