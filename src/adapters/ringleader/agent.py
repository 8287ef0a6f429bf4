"""Implements the verb `agent`, which runs a node's monitoring and client verbs, so that the adapter
and its driver are loaded once. src/systems/node/agent.h describes the protocol."""

import contextlib
import gc
import os
import socket
import sys
import threading
import traceback
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NoReturn, TextIO

from ringleader.errors import Failed
from ringleader.system import System

_STREAMS = ("stdin", "stdout", "stderr")
_REQUEST_BYTES = 100


def _open_stream(fd: int, name: str) -> TextIO:
    if name == "stdin":
        return open(fd, errors="surrogateescape")
    return open(fd, "w", buffering=1, errors="surrogateescape")


class _ThreadStream(threading.local):
    """Stands in for a standard stream, and lets each thread replace its `file`."""

    def __init__(self, file: TextIO) -> None:
        self.file = file

    def __getattr__(self, name: str) -> Any:
        return getattr(self.file, name)

    def __iter__(self) -> Iterator[str]:
        return iter(self.file)


class Agent:
    """`run_verb` runs a verb with a new instance of the adapter, and returns its exit status."""

    def __init__(self, system: System, run_verb: Callable[[str], int]) -> None:
        self._system = system
        self._run_verb = run_verb

        # Keep the protocol away from the programs that the verbs start.
        self._requests = socket.socket(fileno=os.dup(0))
        self._replies_fd = os.dup(1)
        with open(os.devnull) as null:
            os.dup2(null.fileno(), 0)
        os.dup2(2, 1)

    def serve(self) -> None:
        """Runs the requested verbs until ringleader closes the socket."""
        if self._system.is_thread_safe:
            for name in _STREAMS:
                setattr(sys, name, _ThreadStream(getattr(sys, name)))
        else:
            for library in self._system.libraries:
                with contextlib.suppress(Exception):  # the verb that needs it reports the error
                    _ = library.module

        gc.freeze()  # the collector would write to pages that the children share
        start = self._start_thread if self._system.is_thread_safe else self._start_process
        while True:
            request, fds, _, _ = socket.recv_fds(self._requests, _REQUEST_BYTES, len(_STREAMS))
            if not request:
                return

            for fd in fds:
                os.set_inheritable(fd, False)
            request_id, verb = request.decode().split()
            start(request_id, verb, fds)

    def _reply(self, line: str) -> None:
        os.write(self._replies_fd, f"{line}\n".encode())

    # ---- in a thread ----

    def _start_thread(self, request_id: str, verb: str, fds: Sequence[int]) -> None:
        threading.Thread(target=self._run_thread, args=[request_id, verb, fds], daemon=True).start()

    def _run_thread(self, request_id: str, verb: str, fds: Sequence[int]) -> None:
        for name, fd in zip(_STREAMS, fds, strict=True):
            getattr(sys, name).file = _open_stream(fd, name)

        status = 1
        try:
            status = self._run_verb(verb)
        except BaseException:
            with contextlib.suppress(OSError):  # ringleader has abandoned the verb
                traceback.print_exc()

        for name in _STREAMS:
            with contextlib.suppress(OSError):
                getattr(sys, name).close()
        self._reply(f"ended {request_id} {status}")
        gc.collect()  # closes the verb's connections, as the exit of a process would

    # ---- in a process ----

    def _start_process(self, request_id: str, verb: str, fds: Sequence[int]) -> None:
        """Forks twice, so that the verb becomes a child of the node's init process."""
        has_threads = len(os.listdir("/proc/self/task")) > 1
        if parent := os.fork():
            if os.waitpid(parent, 0)[1] != 0:
                raise Failed(f"cannot start a process for `{verb}`")
            for fd in fds:
                os.close(fd)
            return

        if os.fork():
            os._exit(0)
        self._run_process(request_id, verb, fds, has_threads)

    def _run_process(
        self, request_id: str, verb: str, fds: Sequence[int], had_threads: bool
    ) -> NoReturn:
        os.setsid()
        self._reply(f"started {request_id} {os.getpid()}")
        self._requests.close()
        os.close(self._replies_fd)
        for number, fd in enumerate(fds):
            os.dup2(fd, number)
            os.close(fd)

        # Threads that an import has started, such as those of gRPC, do not survive a fork.
        if had_threads:
            words = sys.orig_argv
            position = len(words) - len(sys.argv) + sys.argv.index("agent", 1)
            os.execv(sys.executable, [*words[:position], verb, *words[position + 1 :]])
        sys.exit(self._run_verb(verb))
