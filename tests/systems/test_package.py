"""Tests of the Python package that need no cluster."""

import contextlib
import io
import os
import re
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from unittest import mock

from configs import DATA, BUILT_IN, configured
from lib import ADAPTERS
from ringleader import Failed, Refused, UsageError, description, usage, verbs
from ringleader.config import find_secrets
from ringleader.settings import seconds
from ringleader.network import Reconnector
from ringleader.node import Marker
from ringleader.options import parse_words
from ringleader.server import Server, exit_report
from ringleader.shared.http import HttpError, http_request
from ringleader.shared.redis import raise_startup_error

HERE = Path(__file__).parent


class AllSystems(unittest.TestCase):
    def test_each_action_is_called_by_a_scenario(self):
        called = set()
        for scenario in HERE.glob("integration/*.ring"):
            text = scenario.read_text()
            actions = BUILT_IN[re.search(r" (?:--|--store) '?([a-z-]+)", text)[1]].actions()
            called |= {actions[name] for name in re.findall(r"^\S+ +call (\S+)", text, re.M)}

        surveyed = {"resign", "upgrade", "downgrade"}  # by the rows and tests for all systems
        for name, kind in BUILT_IN.items():
            unused = {word for word, method in kind.actions().items() if method not in called}
            self.assertLessEqual(unused, surveyed, name)

    def test_each_has_help_and_a_subclass(self):
        self.assertEqual(len(BUILT_IN), 20)
        for kind in BUILT_IN.values():
            self.assertIn("Options", usage.help_text(kind()))
            exec(usage.subclass(kind()), {"__name__": "mine"})

    def test_redis_recommends_min_replicas_only_if_it_is_not_set(self):
        advice = BUILT_IN["redis"].advice
        for text in advice.lost_writes, advice.split_brain:
            self.assertIn("see `min-replicas-to-write` [min-replicas-to-write=0|];", text)

    def test_a_file_for_another_system_gives_no_traceback(self):
        texts = {path.name: path.read_text() for path in DATA.glob("configs/*")}
        texts |= {f"half of {name}": text[: len(text) // 2] for name, text in texts.items()}
        texts |= {"empty": "", "list": "[1, 2]", "object": "{}", "quote": 'a "b\n'}
        for name in BUILT_IN:
            for label, text in texts.items():
                expected = contextlib.suppress(UsageError, ModuleNotFoundError)
                with self.subTest(system=name, file=label), expected:
                    description.header(configured(name, files={"file": text}))


class Configuration(unittest.TestCase):
    SENTINEL = "sentinel monitor m h 1 2\nsentinel notification-script m /bin/true\n"

    def test_secrets_are_found_by_name_and_inside_values(self):
        tree = {"a": {"password": 12}, "url": ["db://u:two@h"], "info": "host=h password='three'"}
        self.assertEqual(find_secrets("", tree), ["12", "two", "three"])

    def test_the_shared_examples_of_secrets_hold(self):
        table = Path(__file__).parents[1] / "data/secrets.txt"
        rows = re.findall(r"(?m)^(setting|text) (.*)", table.read_text())
        self.assertTrue(rows)
        for kind, row in rows:
            text = re.sub("[<>]", "", row)
            name, value = text.split("=", 1) if kind == "setting" else ("", text)
            self.assertEqual(find_secrets(name, value), re.findall("<(.*?)>", row), row)

    def test_a_secret_on_the_command_line_is_refused(self):
        self.assertRaises(UsageError, configured, "redis", "--requirepass", "x")

    def test_the_url_of_redis_names_the_default_user_and_escapes_its_password(self):
        files = (
            'requirepass "a b@/:%"\nmasterauth x\n',
            'requirepass old\nmasterauth x\nuser default on ">a b@/:%" ~* +@all\n',
        )
        for name in "redis", "valkey", "redis-cluster", "valkey-cluster":
            for text in files:
                variables = configured(name, files={"redis.conf": text}).variables()
                self.assertEqual(variables["REDIS_URL"], "redis://default:a%20b%40%2F%3A%25@{host}:6379")
                self.assertEqual(variables["REDIS_PASSWORD"], "a b@/:%")

    def test_only_patroni_with_etcd_apart_has_a_store(self):
        self.assertEqual(configured("patroni").quorum_kind, "majority")
        self.assertEqual(configured("patroni", "etcd=apart").quorum_kind, "store")

    def test_a_template_is_refused_with_its_line(self):
        with self.assertRaisesRegex(UsageError, "file:2: this is a template"):
            configured("redis", files={"file": "# {{ note }}\nport {{ port }}\n"})

    def test_commands_stay_only_on_request(self):
        files = {"file": self.SENTINEL}
        self.assertEqual(configured("redis", files=files).sentinel_lines(), [])
        self.assertTrue(configured("redis", "run-commands=yes", files=files).sentinel_lines())

    def test_an_included_file_and_then_the_command_line_win(self):
        files = {"main": "hz 1\ninclude /etc/more\n", "more": "hz 2\ndir /x"}
        system = configured("redis", "hz=3", files=files)
        self.assertEqual(list(map(str, system.server_lines())), ["hz 1", "hz 2", "hz 3"])

    def test_an_obsolete_setting_is_left_to_the_server(self):
        system = configured("mysql", files={"file": "[mysqld]\nmaster_info_repository=TABLE"})
        self.assertEqual(list(map(str, system.user_settings())), ["master_info_repository=TABLE"])
        with self.assertRaisesRegex(UsageError, "no node_id"):
            configured("repmgr", files={"file": "cluster=c\nnode=1\nnode_name=one"})

    def test_our_defaults_are_dropped_or_listed(self):
        zookeeper = configured("zookeeper", files={"file": "syncLimit=2"})
        self.assertEqual(zookeeper.zoo_cfg, {"syncLimit": "2"})
        head = description.header(configured("galera", files={"file": "[galera]\nwsrep_on=ON"}))
        self.assertIn("unset\tfile\tbinlog_format", head)
        self.assertNotIn("unset\tfile\twsrep_on", head)

    def test_durations(self):
        self.assertEqual([seconds("1m30s"), seconds(500, 0.001), seconds("soon")], [90, 0.5, 0])

    def test_words(self):
        words = ["--save", "60", "1", "--flag", "a=b=c", "--name", "some text"]
        expected = {"save": "60 1", "flag": "", "a": "b=c", "name": "some text"}
        self.assertEqual(parse_words(words), expected)


class Clients(unittest.TestCase):
    def test_only_a_refused_write_is_answered_with_no(self):
        client = mock.Mock()
        client.write.side_effect = [None, "B", Refused, Failed, TimeoutError]
        streams = {"stdin": ["1"] * 5, "stdout": io.StringIO(), "stderr": io.StringIO()}
        with mock.patch.multiple(sys, **streams):
            verbs.serve_writes(client)
        self.assertEqual(streams["stdout"].getvalue(), "yes\nyes B\nno Refused\nunknown Failed\nunknown TimeoutError\n")

    def test_a_client_that_keeps_failing_during_the_start_logs_why(self):
        for count, lines in (verbs.STARTUP_FAILURES, 0), (verbs.STARTUP_FAILURES + 5, 1):
            client = mock.Mock(write=mock.Mock(side_effect=OSError("nobody listens")))
            streams = {"stdin": ["1"] * count, "stdout": io.StringIO(), "stderr": io.StringIO()}
            with mock.patch.multiple(sys, **streams), mock.patch.object(verbs, "WAS_READY", False):
                verbs.serve_writes(client)
            self.assertEqual(streams["stderr"].getvalue().count("nobody listens"), lines)

    def test_a_link_is_kept_until_it_fails(self):
        link = Reconnector(mock.Mock(side_effect=[OSError, "to B", "to C"]), "ABC")
        self.assertRaises(Refused, link.__enter__)
        with link as first:
            pass
        with self.assertRaises(Failed), link as second:
            raise Failed
        with link as third:
            self.assertEqual([first, second, third, link.host], ["to B", "to B", "to C", "C"])

    def test_a_broken_http_answer_is_a_failure(self):
        def answer(text):
            with server.accept()[0] as connection:
                connection.recv(999)
                connection.sendall(text)

        cases = {b"HTTP/1.0 503 Busy\r\n\r\n": HttpError, b"HTTP/1.0 200 OK\r\n\r\n{": Failed}
        with socket.create_server(("127.0.0.1", 0)) as server:
            for text, error in {**cases, b"nonsense\r\n": Failed}.items():
                threading.Thread(target=answer, args=[text]).start()
                self.assertRaises(error, http_request, *server.getsockname(), "/", timeout_s=60)

    def test_a_line_is_written_in_one_piece(self):
        ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
        with ours, theirs:
            command = [sys.executable, "-Bu", DATA / "systems/duel.py", "version"]
            subprocess.run(command, stdout=theirs, env=os.environ | {"PYTHONPATH": ADAPTERS})
            self.assertTrue(ours.recv(999, socket.MSG_DONTWAIT).endswith(b"\n"))


class Servers(unittest.TestCase):
    def test_a_server_without_autostart_is_reported_as_exited(self):
        with (
            tempfile.TemporaryDirectory() as directory,
            mock.patch.multiple(
                "ringleader.server",
                _EXITED=Marker("exited", Path(directory)),
                _EXIT_FILE=Path(directory, "exit"),
                signal=mock.DEFAULT,
                wait_until=mock.Mock(side_effect=TimeoutError),
            ),
        ):
            self.assertRaises(TimeoutError, Server(["false"], autostart=False).run)
            self.assertEqual(exit_report(), "exited")

    def test_directives_that_redis_8_rejects_late_are_named_without_their_values(self):
        lines = "Unresolved Configuration(s) Detected:", ">>> 'two phrase'", ">>> 'one phrase'"
        with self.assertRaises(UsageError) as raised:
            raise_startup_error("".join(f"8:M 12:00:00.000 # {line}\n" for line in lines))
        self.assertEqual(str(raised.exception), "one: unknown directive; two: unknown directive")
        raise_startup_error("8:M 12:00:00.000 # Failed listening on port 6379 (tcp), aborting.\n")
