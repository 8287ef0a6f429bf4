"""Health without clients, which rests on each system's replication status, and stores that run alone."""

import pytest
from lib import PASS, PROGRAM

# Each action disturbs its node without changing the role, and logs what the check then says.
PRELUDE = """#!/usr/bin/env python3
from ringleader import Failed, action, main
from ringleader.node import NODE, address_of, log


def check(system):
    try:
        system.check_replication()
    except Failed as error:
        log(f"unhealthy: {error}")

"""

REDIS = """
from ringleader.systems.redis import PORT, Redis


class Disturbed(Redis):
    @action
    def fall_behind(self):
        log(f"it begins with {self.admin_connection().dbsize()} keys")
        self.admin_connection().execute_command("CLIENT", "PAUSE", 60_000, "WRITE")
        self.admin_connection("A").rpush("writes", "the user may take the clients' key")
        check(self)
        return str(self.admin_connection().execute_command("CLIENT", "UNPAUSE"))

    @action
    def forget_peers(self):
        self.sentinel_request(NODE, "RESET", self.master_name)
        return str(check(self))

    @action
    def vote_in_vain(self):
        return str(self.sentinel_request(NODE, "IS-MASTER-DOWN-BY-ADDR", address_of("A"), PORT, 5, "f" * 40))


main(Disturbed)
"""

PATRONI = """
import os
import signal

from ringleader.systems.patroni import Patroni


class Disturbed(Patroni):
    @action
    def fall_behind(self):
        replayer = self.admin_session().value("select pid from pg_stat_activity where backend_type = 'startup'")
        os.kill(replayer, signal.SIGSTOP)
        for statement in "create schema ringleader", "drop schema ringleader":
            self.admin_session(self.role().leader).rows(statement)
        check(self)
        os.kill(replayer, signal.SIGCONT)
        return "done"


main(Disturbed)
"""


def disturb(cli, adapter, calls, ending=""):
    cli.write("disturbed.py", PRELUDE + adapter)
    steps = (f"+0s call {call}\n+0s expect action succeeds\n+0s expect ready within 60s\n" for call in calls)

    # On a busy machine, Sentinel can fail over twice, and demotes the first successor only seconds later.
    options = "--client none --timeouts short --overlap 60s"
    run = cli.run(f"{options} -- ./disturbed.py", "".join(steps) + ending + "+0s end\n")

    assert run["exit"] == PASS
    return run


@pytest.mark.needs("redis")
def test_redis_is_ready_only_when_it_can_fail_over(cli):
    # The run's final check must tolerate the dead leader.
    failover = "+0s kill leader\n+0s expect leader in others within 60s\n"
    run = disturb(cli, REDIS, ["fall-behind B", "forget-peers C", "vote-in-vain B"], failover)
    failures = [event.get("line", "") for event in run.events("compared") if event["node"] == "B"]

    assert "it begins with 0 keys" in run.log("B")
    assert "unhealthy: it has applied offset" in run.log("B")
    assert "unhealthy: the Sentinel on C" in run.log("C")
    assert any("its Sentinel starts no failover for" in line for line in failures)


@pytest.mark.needs("patroni")
def test_a_standby_that_streams_but_does_not_replay_is_not_ready(cli):
    run = disturb(cli, PATRONI, ["fall-behind follower"])

    assert "unhealthy: it has applied WAL position" in "".join(map(run.log, "ABC"))


@pytest.mark.needs("redis")
def test_a_store_runs_alone_as_a_single_node(cli):
    cli.write("suite.sh", f"""#!/bin/sh
        ping() {{ timeout $1 redis-cli -u "$REDIS_URL" ping 2> /dev/null || echo silence; }}
        ping 60
        for fault in 'kill store' 'isolate leader'; do
            {PROGRAM} do "$fault" && ping 0.5 && {PROGRAM} do repair > /dev/null && ping 60
        done
        {PROGRAM} do 'shutdown A; repair' > /dev/null && ping 60
        {PROGRAM} do 'kill follower' 2>&1
    """)
    done = cli("with --store redis --keep kept -- ./suite.sh")
    *output, error = done.stdout.splitlines()

    assert output == ["PONG", "kill A", "silence", "PONG", "isolate A", "silence", "PONG", "PONG"]
    assert "only one node" in error
    (trace,) = cli.directory.glob("kept/*.jsonl")
    cli.write("keys", "screen -\n")
    assert "A is killed" in cli.explain(trace)
    assert "A leads" in cli(f"{trace} --no-terminal --keys keys").stdout
    assert "--store-nodes" in cli("with --store redis -n 3 -- true").stderr
    assert "must be 1 or 3 or 5" in cli("with --store redis --store-nodes 2 -- true").stderr


@pytest.mark.needs("redis")
def test_a_quick_first_sync_leaves_the_default_delay(cli):
    cli.write("suite.sh", "#!/bin/sh\nfor node in A B C; do redis-cli -h $node config get repl-diskless-sync-delay; done\n")

    assert cli("with redis -- ./suite.sh").stdout.split()[1::2] == ["5"] * 3
