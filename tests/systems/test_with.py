"""`ringleader with`, and `do` and `exec` under it, on a fake system that starts at once."""

# alone: it starts two clusters at once.

import json
import os
import pty
import re
import select
import shlex
import signal
import subprocess
import sys
import tempfile
import termios
import time
from pathlib import Path

import pytest
from lib import ENVIRONMENT, PROGRAM, processes_in, wait_for

ADAPTER = """#!/bin/sh
# system: A fake
# client: none
# failover: 1s
# variables: FAKE_URL=fake://{host}
# actions: mend rebuild restart
# procedures: kill=mend pause=mend wipe=rebuild kill-all=restart partition=restart
case $1 in
version) echo Fake 1.0 ;;
start)
    [ "$2" = broken ] && echo 'no licence' >&2 && exit 7
    echo "FAKE_NODE=$NODE x" > /run/client.env
    trap '' TERM; exec sleep 7000
    ;;
state) while :; do [ "$NODE" = A ] && echo leader || echo follower - A; sleep 0.2; done ;;
esac
"""


@pytest.fixture
def sockets(cli):
    """A socket directory that only this test's clusters use. It must be empty afterwards."""
    cli.write("fake", ADAPTER)
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:
        yield {"RINGLEADER_SOCKET_DIR": directory}
        assert os.listdir(directory) == []
        wait_for(lambda: not processes_in(cli.directory))


@pytest.fixture
def script(cli, sockets):
    """Returns a function that runs a shell script under `with`."""
    return lambda text, system="./fake": cli(
        f"with {system} -- sh -c {shlex.quote(text)}", **sockets
    )


def saved_dirs(cli):
    return sorted(path.name for path in cli.directory.glob("ringleader-failure-*"))


def capabilities(status):
    return [line for line in status.splitlines() if line.startswith(("CapEff", "CapAmb", "Uid"))]


def test_the_command_keeps_its_files_and_privileges_but_not_the_network(cli, script, sockets):
    with tempfile.TemporaryDirectory(dir="/tmp") as elsewhere:
        done = script(f"""
            echo "$FAKE_URL $(uname -n) $LC_ALL ${{NO_COLOR-unset}}"
            ringleader exec app -- getent hosts B | cut -d ' ' -f 1
            awk 'NR > 1 {{ print $2 }}' /proc/net/route
            touch {elsewhere}/written; cp /proc/self/status status
            ringleader exec leader -- sh -c 'echo $FAKE_NODE; ls -A $RINGLEADER_SOCKET_DIR'
        """)
        assert os.listdir(elsewhere) == ["written"]

    no_color = os.getenv("NO_COLOR", "unset")
    only_route = "00004D0A"  # 10.77.0.0
    assert done.stdout == f"fake://10.77.0.1 app C.UTF-8 {no_color}\n10.77.0.2\n{only_route}\nA x\n"
    assert (done.returncode, done.stderr, saved_dirs(cli)) == (0, "", [])
    assert capabilities(cli.read("status")) == capabilities(Path("/proc/self/status").read_text())


def test_a_failing_command_gives_its_exit_code_and_a_report_with_its_notes(cli, script):
    done = script("ringleader do 'note test_<b>one</b>; kill B'; exit 42")

    assert (done.returncode, done.stdout, saved_dirs(cli)) == (42, "kill B\n", ["ringleader-failure-1"])
    assert done.stderr.startswith("Saved in ringleader-failure-1.")
    report = cli.read("ringleader-failure-1/report.html")
    assert re.search(r'class="remark-label[^>]*>note test_&lt;b&gt;one', report)
    assert "exited with 42" in report and "ringleader with ./fake -- sh -c" in report
    assert "it exited with 42" in cli.read("ringleader-failure-1/run.jsonl")
    assert (cli.directory / "ringleader-failure-1/run-logs/A.log").exists()


def test_only_the_command_decides_what_is_a_failure(cli, script):
    done = script("! ringleader do 'expect no leader within 1ms'")
    assert (done.returncode, saved_dirs(cli)) == (0, [])

    # The second node to lead is a violation, which must not be taken for the failure.
    usurper = "./fake --state '[ $NODE = A -o -e /run/usurp ] && echo leader || echo follower - A'"
    usurp = "ringleader exec B -- touch /run/usurp; ringleader do 'expect leader B; +3s note later'"
    assert script(usurp, f"{usurper} --keep kept").returncode == 0
    assert cli.explain("kept").startswith("PASS") and "violated" in cli.explain("kept")

    done = script("! ringleader do 'expect no leader within 1ms'", "./fake --report report.md")
    assert (done.returncode, saved_dirs(cli)) == (0, [])
    assert "**PASS** `sh` exited with 0" in cli.read("report.md").replace("\\", "")


@pytest.mark.parametrize(
    "arguments, code, message",
    [
        ("'./fake broken' -- touch ran", 125, "no licence"),
        ("./fake --app x -- touch ran", 125, "--app"),
        ("raft -- touch ran", 125, "`raft` is not a real system"),
        ("-- touch ran", 125, "needs either a system"),
        ("./fake touch ran", 125, "unexpected argument `touch`"),
        ("./fake", 125, "needs a command"),
        ("./fake -- ./missing", 127, "cannot run `./missing`"),
    ],
)
def test_errors_are_told_from_failing_tests(cli, sockets, arguments, code, message):
    done = cli(f"with {arguments}", **sockets)
    assert done.returncode == code and message in done.stderr
    assert not (cli.directory / "ran").exists()
    assert saved_dirs(cli) == (["ringleader-failure-1"] if "broken" in arguments else [])


def test_a_command_that_ran_and_exits_with_127_gets_its_report(cli, script):
    done = script("ringleader do 'kill B'; ./missing")
    assert (done.returncode, saved_dirs(cli)) == (127, ["ringleader-failure-1"])


def test_repair_runs_the_procedures_for_the_faults_since_the_last_one(script):
    steps = {
        "kill B; pause C; disk C slow 1s": "disk C works, resume C, revive B, call mend B C",
        "isolate B": "heal",
        "shutdown B": "revive B",
        "partition leader | others": "heal, call restart A",
        "kill B; wipe B; revive B": "call rebuild B",
        "kill C; revive C; call mend C": "",
        "kill all": "revive A B C, call restart A B C",
    }
    done = script(
        "".join(f"ringleader do '{faults}' >&2; ringleader do --format json repair\n" for faults in steps)
    )

    replies = [json.loads(line) for line in done.stdout.splitlines()]
    assert [", ".join(reply["commands"]) for reply in replies] == list(steps.values())
    assert all(reply["ok"] for reply in replies)
    assert replies[-1]["nodes"][1] == {
        "name": "B", "host": "B", "address": "10.77.0.2", "role": "follower", "state": "up"
    }  # fmt: skip


def test_two_clusters_do_not_disturb_each_other(cli, sockets):
    cli.write(
        "test",
        """#!/bin/sh
        touch $1.up; until [ -e B.up ] && [ -e C.up ]; do sleep 0.1; done
        ringleader do "kill $1"; touch $1.killed; until [ -e B.killed ] && [ -e C.killed ]; do sleep 0.1; done
        ringleader do | awk '$3 == "down" { print $1 }'
        """,
    )
    both = [
        subprocess.Popen(
            [PROGRAM, "with", "./fake", "--", "./test", node],
            cwd=cli.directory,
            env=ENVIRONMENT | sockets,
            stdout=subprocess.PIPE,
            text=True,
        )
        for node in "BC"
    ]
    assert [each.communicate()[0] for each in both] == ["kill B\nB\n", "kill C\nC\n"]


LEAVES_A_CHILD = "setsid -f sleep 7000; touch up"


def test_a_child_that_the_command_leaves_behind_is_killed(cli, script):
    assert script(LEAVES_A_CHILD).returncode == 0
    assert processes_in(cli.directory) == []


def test_a_signal_reaches_the_command_while_the_cluster_still_runs(cli, sockets):
    text = f"trap 'ringleader do \"kill B\"; exit 0' TERM; {LEAVES_A_CHILD}; sleep 7000 & wait"
    with cli.start(f"with ./fake -- sh -c {shlex.quote(text)}", **sockets) as process:
        wait_for((cli.directory / "up").exists)
        process.terminate()
        assert process.wait() == 128 + signal.SIGTERM
    assert cli.read("stdout").startswith("kill B\n")


def test_a_report_that_cannot_be_written_is_not_a_pass(cli, sockets):
    (cli.directory / "full.md").symlink_to("/dev/full")
    with cli.start("with ./fake --report full.md -- true", **sockets) as process:
        assert process.wait() == 125
    assert "cannot write full.md" in cli.read("stderr")


def test_a_failed_start_is_saved_beside_an_earlier_run(cli, sockets):
    def keep(options):
        with cli.start(f"with {options} --keep kept -- true", **sockets) as process:
            return process.wait()

    def saved():
        return {path: path.read_bytes() for path in (cli.directory / "kept").rglob("*") if path.is_file()}

    assert keep("./fake -n 4") == 0 and keep("./fake") == 0
    earlier = saved()
    assert sorted(path.name for path in earlier if path.name[1:] == ".log") == ["A.log", "B.log", "C.log"]
    assert keep("'./fake broken'") == 125
    assert earlier.items() < saved().items()
    assert "--not-started-logs" in cli.read("stderr")


def test_a_signal_before_the_cluster_is_ready_keeps_the_command_from_running(cli, sockets):
    with cli.start("with ./fake --state 'echo starting' -- touch ran", **sockets) as process:
        wait_for(lambda: os.listdir(sockets["RINGLEADER_SOCKET_DIR"]))
        process.terminate()
        assert process.wait() == 128 + signal.SIGTERM
    assert not (cli.directory / "ran").exists() and saved_dirs(cli) == []


def test_the_command_ends_if_its_cluster_does(cli, script):
    done = script("kill 2; sleep 7000")  # the first child of the container's init process
    assert done.returncode == 125 and "the cluster has stopped" in done.stderr


def test_nothing_is_left_if_ringleader_is_killed(cli, sockets, tmp_path_factory):
    scratch = tmp_path_factory.mktemp("scratch")
    command = [PROGRAM, "with", "./fake", "--", "sh", "-c", f"{LEAVES_A_CHILD}; sleep 7000"]
    environment = ENVIRONMENT | sockets | {"TMPDIR": str(scratch)}
    with subprocess.Popen(command, cwd=cli.directory, env=environment) as process:
        wait_for((cli.directory / "up").exists)
        process.kill()

    wait_for(lambda: not processes_in(cli.directory))
    assert os.listdir(scratch) == []


def test_nodes_that_may_write_to_tmp_do_not_see_the_sockets(cli, sockets):
    listing = f"ls -A {sockets['RINGLEADER_SOCKET_DIR']}; ls -d {sockets['RINGLEADER_SOCKET_DIR']}"
    command = [PROGRAM, "with", cli.directory / "fake", "--", PROGRAM, "exec", "A", "--", "sh", "-c"]
    output = subprocess.check_output([*command, listing], cwd="/tmp", env=ENVIRONMENT | sockets)
    assert output.decode().split() == [sockets["RINGLEADER_SOCKET_DIR"]]


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")
def test_another_user_gets_no_reply_even_through_an_open_directory(cli, sockets):
    caller = "import os, socket, sys; os.seteuid(int(sys.argv[1])); s = socket.socket(socket.AF_UNIX)\n"
    caller += "s.connect(sys.argv[2]); s.send(b'kill B\\0'); print(s.recv(10))"
    with cli.start("with ./fake -- sh -c 'touch up; sleep 7000'", **sockets):
        wait_for((cli.directory / "up").exists)
        (path,) = Path(sockets["RINGLEADER_SOCKET_DIR"]).iterdir()
        path.chmod(0o777)
        path.parent.chmod(0o777)

        for user_id, is_served in ("12345", False), ("0", True):
            done = subprocess.run([sys.executable, "-c", caller, user_id, path], capture_output=True)
            assert (b'{"ok"' in done.stdout) == is_served and b"PermissionError" not in done.stderr


class Terminal:
    """A command with its own controlling terminal."""

    def __init__(self, cli, variables, *arguments):
        self.master, self.slave = pty.openpty()
        self.unread = ""
        self.process = subprocess.Popen(
            ["setsid", "--ctty", PROGRAM, *arguments],
            cwd=cli.directory,
            env=ENVIRONMENT | variables,
            stdin=self.slave,
            stdout=self.slave,
            stderr=self.slave,
        )

    def expect(self, text, then_type=""):
        deadline = time.monotonic() + 120
        while text not in self.unread:
            assert time.monotonic() < deadline, f"expected {text!r} in {self.unread!r}"
            if select.select([self.master], [], [], 0.1)[0]:
                self.unread += os.read(self.master, 4096).decode()
        self.unread = self.unread.partition(text)[2]
        self.type(then_type)

    def type(self, text):
        os.write(self.master, text.encode())

    def echoes(self):
        return bool(termios.tcgetattr(self.slave)[3] & termios.ECHO)


def test_ctrl_c_and_a_debugger_work_and_spare_the_cluster(cli, sockets):
    # The sleeps are short because Python handles a signal that arrives just before one only after it.
    cli.write(
        "test.py",
        "import os, time\n"
        "try:\n    print('waiting', flush=True)\n    while True: time.sleep(0.1)\n"
        "except KeyboardInterrupt:\n    breakpoint()\n"
        "time.sleep(7000)\n",
    )
    terminal = Terminal(cli, sockets, "with", "./fake", "--", sys.executable, "test.py")
    terminal.expect("waiting", then_type="\3")
    terminal.expect("(Pdb)", then_type="os.system('ringleader do \"kill follower\"')\n")
    terminal.expect("kill B")
    terminal.expect("(Pdb)", then_type="import signal; signal.signal(2, signal.SIG_DFL)\n")
    terminal.expect("(Pdb)", then_type="\3")

    assert terminal.process.wait() == 128 + signal.SIGINT
    assert saved_dirs(cli) == []


def test_exec_from_another_terminal_survives_faults_or_says_why_not(cli, sockets):
    def do(statements):
        subprocess.run([PROGRAM, "do", statements], env=ENVIRONMENT | sockets, check=True)

    with cli.start("with ./fake -- sh -c 'touch up; sleep 7000'", **sockets):
        wait_for((cli.directory / "up").exists)
        on_host = Terminal(cli, sockets | {"SHELL": "/bin/sh"}, "exec", "app")
        on_host.type("echo $FAKE_URL\n")
        on_host.expect("fake://10.77.0.1")

        in_node = Terminal(cli, sockets, "exec", "leader", "--", "sh", "-c", "stty -echo; echo in $NODE; cat")
        in_node.expect("in A")
        assert not in_node.echoes()
        do("kill all")
        in_node.expect("\nringleader: exec: node A went down")
        assert in_node.process.wait() == 128 + signal.SIGKILL and in_node.echoes()

        on_host.type("echo still on $(uname -n)\n")
        on_host.expect("still on app")

    on_host.expect("the cluster has stopped")
    on_host.process.wait()
