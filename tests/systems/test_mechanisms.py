"""One test for each kernel mechanism under real systems, and for each way to a verdict.

`make test` runs these, so each starts one small cluster. No assertion depends on the machine's
speed: what must happen gets a minute, and only what must not happen gets a short timeout.
"""

import contextlib
import os
import socket
import subprocess
import time

import pytest
from lib import ENVIRONMENT, FAIL, NOTEBOOK, PASS, PROGRAM, ROOT, processes_in, wait_for
from live import live_cluster

RESPONDER = str(ROOT / "tests/data/systems/responder.py")
A, B = "10.77.0.1", "10.77.0.2"
SILENCE_S = "0.3"


@pytest.fixture
def start(cli):
    with contextlib.ExitStack() as stack:
        yield lambda options="": stack.enter_context(live_cluster(cli, f"{RESPONDER} {options}"))


def ask(cluster, client, server, request="address", timeout_s="60"):
    return cluster.on(client, RESPONDER, "ask", server, request, timeout_s)


def restart(cluster, node, *statements):
    cluster.do("; ".join([f"kill {node}", *statements, f"revive {node}; expect ready within 60s"]))


# ---- namespaces ----


def test_a_node_has_its_own_name_processes_and_network(start):
    cluster = start()
    script = "uname -n; cat /proc/1/comm; awk 'NR > 1 { print $2, $3 }' /proc/net/route"
    only_route = "00004D0A 00000000"  # 10.77.0.0, without a gateway

    assert cluster.on("B", "sh", "-c", script).split("\n") == ["B", "ringleader-node", only_route]
    assert ask(cluster, "B", "A") == A
    assert ask(cluster, "B", "localhost") == B


def test_a_node_writes_only_to_its_own_directories(start, tmp_path):
    cluster = start()
    script = 'for place; do eval "test -w $place" && echo "$place"; done'
    own = ["$NODE_DIR", "$SHARED_DIR", "/run", "/tmp"]
    foreign = [str(ROOT), "/", "/dev", "/sys", "/proc/sys/kernel/hostname"]
    assert cluster.on("B", "sh", "-c", script, "sh", *own, *foreign).split() == own

    private = f"/tmp/{tmp_path.name}-{os.getpid()}"
    assert cluster.on("B", "sh", "-c", f"touch {private} && echo written") == "written"
    assert not os.path.exists(private)
    assert cluster.call("exec", "A", "--", "test", "-e", private).returncode == 1


def test_a_cluster_needs_no_root_and_ends_when_ringleader_is_killed(cli, tmp_path_factory):
    scratch, sockets = map(tmp_path_factory.mktemp, ["scratch", "sockets"])
    script = "ringleader exec A -- setsid -f sleep 1000; ringleader do 'pause B' && touch up; cat"
    command = [PROGRAM, "with", RESPONDER, "--", "sh", "-c", script]
    with subprocess.Popen(
        ["unshare", "--map-user=1", "--map-group=1", *command],
        cwd=cli.directory,
        env=ENVIRONMENT | {"TMPDIR": str(scratch), "RINGLEADER_SOCKET_DIR": str(sockets)},
        stdin=subprocess.PIPE,
    ) as process:
        wait_for(lambda: (cli.directory / "up").exists() or process.poll() is not None)
        assert len(processes_in(scratch)) >= 3  # the servers
        process.kill()
        wait_for(lambda: not processes_in(scratch) and not processes_in(cli.directory))

    wait_for(lambda: not os.listdir(scratch))


# ---- frames ----


def test_a_one_way_cut_drops_frames_in_one_direction_until_it_heals(start):
    cluster = start()
    cluster.do("cut A > B")
    for sender, receiver in "AB", "BA", "CB":
        cluster.on(sender, RESPONDER, "tell", receiver, sender)

    wait_for(lambda: ask(cluster, "C", "A", "heard") == "B")
    wait_for(lambda: "C" in ask(cluster, "C", "B", "heard"))
    cluster.do("heal")
    cluster.on("A", RESPONDER, "tell", "B", "healed")
    wait_for(lambda: "healed" in ask(cluster, "C", "B", "heard"))
    assert ask(cluster, "C", "B", "heard") == "C healed"


def test_the_application_stays_with_the_larger_side_of_a_partition(start):
    cluster = start()
    cluster.do("isolate B")
    cluster.on("app", RESPONDER, "tell", "B", "partitioned")
    assert ask(cluster, "app", "B", timeout_s=SILENCE_S) == "TimeoutError"
    assert ask(cluster, "app", "A") == A
    assert ask(cluster, "B", "localhost", "heard") == ""

    cluster.do("heal")
    assert ask(cluster, "app", "B") == B


def test_frames_are_delayed_and_lost(start):
    cluster = start()
    cluster.do("delay 250ms B > A")
    began_s = time.monotonic()
    assert ask(cluster, "B", "A") == A
    assert time.monotonic() - began_s >= 0.5  # the SYN, and then the request

    cluster.do("heal; loss 100% B > A")
    assert ask(cluster, "B", "A", timeout_s=SILENCE_S) == "TimeoutError"
    assert ask(cluster, "C", "A") == A


def test_a_firewall_rule_affects_only_its_port(start):
    cluster = start()
    cluster.do("block A port 7001")
    assert ask(cluster, "B", "A") == A
    cluster.do("block A port 7000")
    assert ask(cluster, "B", "A", timeout_s=SILENCE_S) == "TimeoutError"
    cluster.do("heal; block A port 7000 reject")
    assert ask(cluster, "B", "A") == "ConnectionRefusedError"


def test_a_reset_and_a_crash_end_a_connection_but_a_kill_does_not(start):
    cluster = start()

    def hold(server):
        holder = cluster.spawn("exec", "B", "--", RESPONDER, "hold", server)
        assert holder.stdout.readline()  # it is connected
        return holder

    holder = hold("A")
    cluster.do("reset A B")
    assert holder.communicate(timeout=60) == ("", "ConnectionResetError\n")

    to_killed, to_crashed = hold("A"), hold("C")
    cluster.do("kill A; expect role A down within 60s; crash C")
    assert to_crashed.communicate(timeout=60) == ("closed\n", "")
    with pytest.raises(subprocess.TimeoutExpired):
        to_killed.wait(float(SILENCE_S))
    to_killed.terminate()
    to_killed.communicate()


def test_an_unplugged_node_loses_its_carrier(start):
    cluster = start()
    carrier = "B", "cat", "/sys/class/net/eth0/carrier"
    cluster.do("unplug B")
    wait_for(lambda: cluster.on(*carrier) == "0")
    assert ask(cluster, "A", "B", timeout_s=SILENCE_S) == "TimeoutError"

    cluster.do("plug B")
    wait_for(lambda: cluster.on(*carrier) == "1")
    assert ask(cluster, "A", "B") == B


def test_a_name_disappears_and_returns_with_a_new_address(start):
    cluster = start("--set movable-addresses")
    cluster.do("unresolve B")
    assert [cluster.address(host, "B") for host in "AB"] == ["", B]

    restart(cluster, "B", "readdress B", "resolve B")
    assert ask(cluster, "A", "B") == cluster.address("A", "B") == "10.77.1.2"


def test_a_published_port_reaches_the_leader(start):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    start(f"--publish {port}:7000")

    with socket.create_connection(("127.0.0.1", port), 60) as connection:
        connection.sendall(b"address\n")
        assert connection.makefile().readline() == f"{A}\n"


# ---- processes, disks and clocks ----


def test_a_paused_node_does_nothing_until_it_resumes(start):
    cluster = start()
    loop = "while :; do printf x >> $SHARED_DIR/ticks; sleep 0.02; done > /dev/null 2>&1 &"
    cluster.on("B", "sh", "-c", f"printf x > $SHARED_DIR/ticks; {loop}")

    def ticks_in_a_moment():
        script = f"cd $SHARED_DIR; wc -c < ticks; sleep {SILENCE_S}; wc -c < ticks"
        before, after = map(int, cluster.on("A", "sh", "-c", script).split())
        return after - before

    cluster.do("pause B")
    wait_for(lambda: ticks_in_a_moment() == 0)
    assert ask(cluster, "A", "B", timeout_s=SILENCE_S) == "TimeoutError"

    cluster.do("resume B")
    wait_for(lambda: ticks_in_a_moment() > 0)
    assert ask(cluster, "A", "B") == B


def test_a_disk_fails_fills_and_hangs(start):
    cluster = start()
    for fault, reply in ("fails", "EIO"), ("full", "ENOSPC"), ("works", "synced"):
        cluster.do(f"disk B {fault}")
        wait_for(lambda reply=reply: ask(cluster, "A", "B", "append") == reply)
        assert ask(cluster, "A", "C", "append") == "synced"

    cluster.do("disk B hangs")
    wait_for(lambda: ask(cluster, "A", "B", "append", SILENCE_S) == "TimeoutError")
    assert ask(cluster, "A", "B") == B


def test_a_kill_drops_what_no_process_has_synced_and_a_crash_does_not(start):
    cluster = start()
    write = "cd $NODE_DIR; echo old > kept; echo old > lost; sync; echo new | tee -a kept >> lost"
    for node in "BC":
        cluster.on(node, "sh", "-c", write)
        cluster.on(node, "sh", "-c", "sync $NODE_DIR/kept")

    cluster.do("kill B; crash C; revive all; expect ready within 60s")
    read = "sh", "-c", "cd $NODE_DIR; cat kept lost"
    assert cluster.on("B", *read).split() == ["old", "new", "old"]
    assert cluster.on("C", *read).split() == ["old", "new", "old", "new"]


def test_a_disk_survives_a_restart_unless_it_is_restored_or_wiped(start):
    cluster = start()
    journal = "B", "sh", "-c", "cat $NODE_DIR/*"
    ask(cluster, "A", "B", "append")
    cluster.do("backup B")
    ask(cluster, "A", "B", "append")

    restart(cluster, "B")
    assert cluster.on(*journal) == "xx"
    restart(cluster, "B", "restore B")
    assert cluster.on(*journal) == "x"
    restart(cluster, "B", "wipe B")
    assert "No such file" in cluster.on(*journal)


@pytest.mark.skipif(os.uname().machine != "x86_64", reason="clock steps need x86-64")
def test_a_clock_step_affects_only_its_node(start):
    cluster = start("--set movable-clocks")

    def hours_ahead(node):
        return round((float(ask(cluster, "app", node, "time")) - time.time()) / 3600)

    cluster.do("clock B +2h")
    wait_for(lambda: hours_ahead("B") == 2)
    assert hours_ahead("C") == 0
    cluster.do("clock B resync")
    wait_for(lambda: hours_ahead("B") == 0)


def test_the_server_and_its_manager_are_separate_targets(cli):
    with live_cluster(cli, "tests/data/systems/workshop.sh") as cluster:
        script = "cat /proc/[0-9]*/cmdline 2> /dev/null | tr -d '\\0' | grep -o 'sleep700[01]'"

        def running():
            return sorted(cluster.on("B", "sh", "-c", script).split())

        server, manager = "sleep7000", "sleep7001"
        wait_for(lambda: running() == [server, manager])
        cluster.do("crash-server B")
        wait_for(lambda: running() == [manager])


# ---- verdicts ----


def test_with_passes_on_the_exit_code_and_reports_what_do_did(cli):
    done = cli(f"with {RESPONDER} -- sh -c 'ringleader do \"kill follower\"; exit 42'")

    assert (done.returncode, done.stdout) == (42, "kill B\n")
    assert "exited with 42" in cli.read("ringleader-failure-1/report.html")
    assert '"text":"kill B"' in cli.read("ringleader-failure-1/run.jsonl")


def test_acknowledged_writes_that_a_restart_loses_fail_the_run(cli):
    scenario = "0s expect writes within 60s\n+0s kill A\n+0s revive A"
    run = cli.run(f"--set failover=1s -- {NOTEBOOK} forgetful", scenario)

    assert run["exit"] == FAIL
    assert "acknowledged writes lost" in run["reason"]


def run_service(cli, lock, scenario):
    cli.write("work.sh", "while echo works; do sleep 0.05; done")
    cli.write("service.sh", f"exec {lock} sh work.sh")
    options = "-n 2 --store tests/data/systems/idle-store.sh --works works --overlap 0"
    return cli.run(f"{options} -- sh service.sh", scenario)


def test_a_service_with_a_lock_fails_over(cli):
    scenario = "0s kill leader\n+0s expect leader in others within 60s\n+0s end"
    run = run_service(cli, "flock $IDLE_FILE", scenario)

    assert run["exit"] == PASS, run["reason"]


def test_a_service_without_a_lock_has_a_split_brain(cli):
    run = run_service(cli, "", "0s expect role A B leader within 60s\n+1s end")

    assert (run["exit"], run["reason"]) == (FAIL, "split brain of A and B")
