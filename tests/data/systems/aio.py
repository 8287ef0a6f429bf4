#!/usr/bin/env python3
"""Node A writes its directory in the way that the argument names, and logs each result."""

import ctypes
import errno
import mmap
import os
import platform
import struct
import sys
import time

IO_SETUP, IO_SUBMIT, IO_GETEVENTS = (206, 209, 208) if platform.machine() == "x86_64" else (0, 2, 4)
IO_URING_SETUP = 425
PWRITE, FDSYNC = 1, 3

syscall = ctypes.CDLL(None, use_errno=True).syscall
context, data = ctypes.c_ulong(), ctypes.create_string_buffer(512)


def submit(file, opcode, flags=0):
    """Appends a block, or syncs, and returns the result."""
    block = (ctypes.addressof(data), 512, os.fstat(file).st_size) if opcode == PWRITE else (0, 0, 0)
    request = ctypes.create_string_buffer(struct.pack("12xIHhIQQq16x", flags, opcode, 0, file, *block))
    one, began = ctypes.c_long(1), time.monotonic()
    if syscall(IO_SUBMIT, context, one, ctypes.byref(ctypes.pointer(request))) != 1:
        return errno.errorcode[ctypes.get_errno()]
    syscall(IO_GETEVENTS, context, one, one, ctypes.create_string_buffer(32), None)
    return "waited" if time.monotonic() - began >= 2 else "done"


if os.environ["NODE"] != "A":
    time.sleep(3600)
os.chdir(os.environ["NODE_DIR"])
plain = os.open("plain", os.O_CREAT | os.O_RDWR)
synchronous = os.open("synchronous", os.O_CREAT | os.O_RDWR | os.O_DSYNC)
os.write(plain, bytes(4096))
assert syscall(IO_SETUP, 1, ctypes.byref(context)) == 0

way = sys.argv[1]
mapping = mmap.mmap(plain, 0, access=mmap.ACCESS_WRITE if way == "mmap" else mmap.ACCESS_READ)
if way == "io_uring":
    syscall(IO_URING_SETUP, 1, ctypes.create_string_buffer(120))
arguments = {
    "O_DSYNC": (synchronous, PWRITE),
    "RWF_DSYNC": (plain, PWRITE, os.RWF_DSYNC),
    "fsync": (plain, FDSYNC),
}.get(way, (plain, PWRITE))

while True:
    print(submit(*arguments), flush=True)
    time.sleep(0.1)
