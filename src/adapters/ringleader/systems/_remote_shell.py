"""An ssh replacement between nodes, subject to the same network faults as other traffic."""

import os
import socket
import socketserver
import subprocess
import sys
import threading

from ringleader.errors import attempt
from ringleader.node import RUN_DIR
from ringleader.process import unprivileged_prefix, write_launcher

PORT = 2222
_TIMEOUT_S = 100
_NO_REPLY = 255, ""  # as from ssh


class _Session(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        """Runs a line in a shell, and replies with the exit status, a newline and the output."""
        command = [*unprivileged_prefix(), "sh", "-c", self.rfile.readline().decode()]
        done = subprocess.run(command, stdout=subprocess.PIPE)
        attempt(self.wfile.write, b"%d\n%s" % (done.returncode, done.stdout))


def serve() -> None:
    """Serves in the background, and puts an `ssh` launcher on PATH for child processes."""
    ssh = RUN_DIR / "bin" / "ssh"
    ssh.parent.mkdir(exist_ok=True)
    write_launcher(ssh, __name__)
    os.environ["PATH"] = f"{ssh.parent}:{os.environ['PATH']}"

    server = socketserver.ThreadingTCPServer(("", PORT), _Session)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()


def run_on(node: str, command: str) -> tuple[int, str]:
    """Runs `command` on `node`, and returns its exit status and output."""
    with socket.create_connection((node, PORT), _TIMEOUT_S) as connection:
        connection.sendall(f"{command}\n".encode())
        status, _, output = connection.makefile(errors="replace").read().partition("\n")
    return (int(status), output) if status else _NO_REPLY


def _ssh() -> int:
    """Implements `ssh -o Batchmode=yes -q HOST COMMAND...`."""
    host, *command = sys.argv[4:]
    status, output = attempt(run_on, host, " ".join(command)) or _NO_REPLY
    print(output, end="")
    return status


if __name__ == "__main__":
    raise SystemExit(_ssh())
