"""The test suites in assets/tests. In each, the tuned driver passes and its defaults do not."""

# no sanitizer: test_with.py runs the same C code.

import shutil
import subprocess
import sys

import pytest
from conftest import skip_unless_required
from lib import ROOT


@pytest.fixture
def examples(cli):
    for file in (ROOT / "assets/tests").glob("*.*"):
        shutil.copy(file, cli.directory)
    return cli


def require(command, directory):
    if subprocess.call(command, shell=True, cwd=directory) != 0:
        skip_unless_required(f"`{command}` fails")


@pytest.mark.needs("patroni")
def test_psycopg_needs_tcp_user_timeout(examples):
    require(f"{sys.executable} -c 'import psycopg'", examples.directory)
    done = examples(f"with patroni --timeouts short -- {sys.executable} -m pytest test_psycopg.py")

    assert done.returncode == 0
    assert "1 passed, 1 xfailed" in done.stdout


@pytest.mark.needs("redis")
def test_redis_py_needs_socket_timeout(examples):
    done = examples(f"with redis --timeouts short -- {sys.executable} -m pytest test_redis_py.py")

    assert done.returncode == 0
    assert "1 passed, 1 xfailed" in done.stdout


@pytest.mark.needs("redis")
def test_ioredis_needs_socket_timeout(examples):
    require("npm install --ignore-scripts --no-audit --no-fund --prefer-offline", examples.directory)
    done = examples("with redis --timeouts short -- node --test ioredis.test.js")

    assert done.returncode == 0
    assert " pass 2\n" in done.stdout
