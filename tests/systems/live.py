"""A cluster under `ringleader with`, which a test drives from outside with `do` and `exec`."""

import contextlib
import json
import subprocess
import tempfile

from lib import ENVIRONMENT, PASS, PROGRAM, wait_for


class LiveCluster:
    def __init__(self, directory, variables, process):
        self.directory = directory
        self.environment = ENVIRONMENT | variables
        self.process = process

    def spawn(self, *words):
        return subprocess.Popen(
            [PROGRAM, *words],
            env=self.environment,
            cwd=self.directory,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def call(self, *words):
        """Runs a subcommand to its end, and prints it for the report of a failure."""
        with self.spawn(*words) as process:
            stdout, stderr = process.communicate()
        print(f"$ ringleader {' '.join(words)}\n{stderr}{stdout}")
        return subprocess.CompletedProcess(words, process.returncode, stdout, stderr)

    def do(self, statements):
        """Runs statements that must succeed, and returns the JSON reply."""
        done = self.call("do", "--format", "json", statements)
        assert done.returncode == PASS, done.stderr + done.stdout
        return json.loads(done.stdout)

    def on(self, host, *command):
        """Returns what a command prints on a node, or on `app`."""
        done = self.call("exec", host, "--", *command)
        return (done.stdout + done.stderr).strip()

    def address(self, host, name):
        """Returns the address that a name has on a host, or an empty string."""
        return self.on(host, "sh", "-c", f"getent hosts {name}").partition(" ")[0]


@contextlib.contextmanager
def live_cluster(cli, arguments):
    """Yields the cluster of `ringleader with ARGUMENTS` once it is ready."""
    command = f"with {arguments} -- sh -c 'touch started; exec sleep 1000'"
    # The path of a socket must be short.
    with tempfile.TemporaryDirectory(dir="/tmp") as sockets:
        variables = {"RINGLEADER_SOCKET_DIR": sockets}
        with cli.start(command, **variables) as process:
            wait_for(lambda: (cli.directory / "started").exists() or process.poll() is not None)
            assert process.poll() is None, cli.read("stderr")
            yield LiveCluster(cli.directory, variables, process)
