"""Health without clients, which rests on each system's replication status."""

import pytest
from lib import PASS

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
    run = cli.run("--client none --timeouts short -- ./disturbed.py", "".join(steps) + ending + "+0s end\n")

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
