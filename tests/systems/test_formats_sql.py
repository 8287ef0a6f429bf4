"""The files and the programs of the systems that run PostgreSQL, MySQL or MariaDB."""

import os

import pytest
from configs import altered, assignment, configured, head_values
from ringleader import Failed, UsageError, programs
from ringleader.config import ConfigFile
from ringleader.formats import patroni, postgres, repmgr
from ringleader.formats.mysql import option_file
from ringleader.peers import joining_order
from ringleader.server import raise_config_error
from ringleader.shared import mysql
from ringleader.shared.postgres import CONFIG_ERROR

HBA = "local all all peer\nhost all all 192.0.2.0/24 scram-sha-256\n"
ALTER_SYSTEM = "# It will be overwritten by the ALTER SYSTEM command.\n"
MY_CNF = option_file()


def repmgr_conf(number, name):
    return f"node_id={number}\nnode_name='{name}'\nconninfo='host={name} user=rep dbname=rep'\n"


def patroni_yml(name, host, rest=""):
    return f"scope: shop\nname: {name}\nrestapi:\n  connect_address: {host}:8008\n{rest}"


@pytest.fixture(autouse=True)
def restore_path(monkeypatch):
    monkeypatch.setenv("PATH", os.environ["PATH"])


def with_programs(name, directories):
    system = configured(name, f"programs={directories}")
    system.use_programs(upgraded=False)  # configured() has restored the PATH
    return system


def write_program(path, output):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f"#!/bin/sh\necho '{output}'\n")
    path.chmod(0o755)


@pytest.mark.parametrize(
    "kind, text, matches",
    [
        (postgres.SERVER_FILE, "fsync = off", True),
        (postgres.SERVER_FILE, "work_mem 4MB", True),
        (postgres.SERVER_FILE, "TimeZone = 'UTC'\nwal_level = 'replica", True),
        (postgres.SERVER_FILE, "pg_stat_statements.max = 100", True),
        (postgres.SERVER_FILE, "port 6379", False),
        (postgres.SERVER_FILE, "PORT=5432\nMAX_CONNECTIONS=5", False),
        (postgres.SERVER_FILE, "[mysqld]\nport=3306\nmax_connections=5", False),
        (postgres.SERVER_FILE, "node_id=1\ndata_directory='/x'\nlog_file='/y'", False),
        (postgres.HBA_FILE, HBA, True),
        (repmgr.MANAGER_FILE, "priority=0", True),
        (repmgr.MANAGER_FILE, "data_directory='/x'\nlog_connections=on", False),
        (patroni.MEMBER_FILE, '{"scope": "shop"}', True),
        (patroni.MEMBER_FILE, "scope: shop\nname: [a", True),
        (patroni.MEMBER_FILE, "tags:\n  nosync: true", True),
        (patroni.MEMBER_FILE, "name: chart\nversion: 1", False),
        (patroni.DYNAMIC_FILE, "ttl: 30", True),
        (patroni.DYNAMIC_FILE, "postgresql:\n  use_pg_rewind: true", True),
        (patroni.DYNAMIC_FILE, "postgresql:\n  enabled: true", False),
        (MY_CNF, "[mysqld\nport=1", True),
        (MY_CNF, "[server]\nport=1", True),
        (MY_CNF, "!includedir /etc/mysql/conf.d/", True),
        (MY_CNF, "[server]\nhttp_port=1\n[security]\nadmin_user=a", False),
    ],
)
def test_a_file_is_recognized_by_its_content(kind, text, matches):
    assert bool(kind.matches(ConfigFile("file", text))) == matches


@pytest.mark.parametrize(
    "system, text",
    [
        ("postgres", "fsync = on\nwork_mem = 'example-phrase"),
        ("repmgr", "node_id=1\nconninfo='example-phrase"),
        ("patroni", "scope: shop\nname: a: example-phrase"),
        ("galera", "[mysqld]\nwsrep on example-phrase"),
    ],
)
def test_a_syntax_error_names_its_line_and_no_value(system, text):
    with pytest.raises(UsageError, match="^file:2: ") as error:
        configured(system, files={"file": text})
    assert "example-phrase" not in str(error.value)


# ---- PostgreSQL ----


def test_includes_are_read_in_the_order_of_the_server():
    files = {
        "auto": f"{ALTER_SYSTEM}fsync = off",
        "2.conf": "work_mem = 2MB\nport = 2",
        "1.conf": "work_mem = 1MB\nwal_level = logical\nport = 1",
        "more": "jit = on\nmax_connections = 7",
        "pg_hba.conf": HBA,
        "postgresql.conf": "include '/etc/more'\njit = off\ninclude_dir 'conf.d'\nfsync = on",
    }
    assert configured("postgres", files=files).parameters == {
        "fsync": "off",
        "jit": "off",
        "max_connections": "7",
        "wal_level": "logical",
        "work_mem": "2MB",
    }


def test_include_dir_does_not_take_the_files_of_repmgr():
    pytest.importorskip("psycopg2")
    files = {f"{name}.conf": repmgr_conf(number, name) for number, name in enumerate("xyz", 1)}
    system = configured("repmgr", files={"postgresql.conf": "include_dir 'conf.d'", **files})
    expected = {"postgresql.conf": "ABC", "x.conf": "A", "y.conf": "B", "z.conf": "C"}
    assert assignment(system) == expected


def test_an_equal_node_id_stays_equal():
    pytest.importorskip("psycopg2")
    files = {"x": repmgr_conf(1, "x"), "y": repmgr_conf(2, "y"), "z": repmgr_conf(2, "z")}
    system = configured("repmgr", files=files)
    assert [system._id_of(node) for node in "ABC"] == [1, 2, 2]


def test_a_node_without_a_file_joins_the_cluster_of_the_others():
    pytest.importorskip("psycopg2")
    system = configured("repmgr", files={"B:file": repmgr_conf(2, "y")})
    assert (system.login["dbname"], system.manager["failover"]) == ("rep", "automatic")

    system = configured("patroni", files={"B:file": patroni_yml("y", "y", "tags: {nofailover: 1}")})
    assert system.member["scope"] == "shop"
    assert "tags" not in system.member

    system = configured(
        "galera", files={"B:file": "[galera]\nwsrep_cluster_name=shop\nsync_binlog=0"}
    )
    assert list(map(str, system.user_settings())) == ["wsrep_cluster_name=shop"]


def test_an_equal_name_of_patroni_stays_equal():
    files = {host: patroni_yml(name, host) for name, host in zip("pqq", "xyz", strict=True)}
    system = configured("patroni", files=files)
    assert [system._name_of(node) for node in "ABC"] == ["A", "B", "B"]


def test_the_shown_settings_replace_those_of_the_bootstrap():
    member = patroni_yml("x", "x", "bootstrap:\n  dcs:\n    ttl: 40\n    failsafe_mode: true")
    system = configured("patroni", files={"patroni.yml": member, "dynamic.yml": "ttl: 25"})
    assert system.dynamic["ttl"] == 25
    assert "failsafe_mode" not in system.dynamic
    assert "peers\tpatroni.yml\tbootstrap.dcs" in head_values(system, "dropped")

    with pytest.raises(UsageError, match="whole cluster"):
        configured("patroni", files={"B:dynamic.yml": "ttl: 25"})


def test_patroni_keeps_the_parameters_of_one_node_out_of_the_cluster():
    system = configured("patroni", files={"all": "max_connections = 7", "A:own": "fsync = off"})
    assert system.dynamic["postgresql"]["parameters"] == {"max_connections": "7"}
    assert system.member["postgresql"]["parameters"] == {"fsync": "off"}


def test_the_failover_time_follows_the_ttl_in_force():
    system = configured("patroni", "ttl=5", "loop_wait=1")
    assert system.failover_s() == 10
    system.effective_settings = {"ttl": 20}
    assert system.failover_s() == 25


@pytest.mark.parametrize(
    "written, tested, is_altered",
    [
        ("y", '"B"', False),
        ('ANY 1 (Z, "x")', 'ANY 1 ("C", "A")', False),
        ("2 (*)", "2 (*)", False),
        ("FIRST 1 (y, backup)", "FIRST 1 (*)", True),
    ],
)
def test_synchronous_standbys_keep_their_names(written, tested, is_altered):
    files = {name: patroni_yml(name, name, "etcd3: {host: localhost}") for name in "xyz"}
    system = configured("patroni", files={**files, "conf": f"synchronous_standby_names='{written}'"})
    assert system.postgresql_conf == {"synchronous_standby_names": tested}
    assert altered(system) == ({"synchronous_standby_names"} if is_altered else set())


@pytest.mark.parametrize(
    "store, nodes, names",
    [
        ("etcd3: {host: '127.0.0.1:2379'}", [], ""),
        ("etcd3: {hosts: 'y:2379'}", ["B"], ""),
        ("etcd3: {hosts: [p, q, r]}", None, ""),
        ("etcd3: {host: balancer, use_proxies: true}", None, "etcd3.host etcd3.use_proxies"),
        ("consul: {host: localhost}", None, "consul"),
    ],
)
def test_the_etcd_hosts_of_patroni_are_kept_or_named(store, nodes, names):
    system = configured("patroni", files={name: patroni_yml(name, name, store) for name in "xyz"})
    assert patroni.read_etcd_nodes(system.config) == nodes
    assert altered(system) == {*names.split()}


@pytest.mark.parametrize(
    "command, arguments",
    [
        ("/usr/bin/repmgr standby follow -f /etc/repmgr.conf --log-to-file", "standby follow"),
        ("repmgr -f x standby follow --upstream-node-id=%n", "standby follow --upstream-node-id=%n"),
        ("repmgr standby follow && /opt/move-address", None),
    ],
)
def test_a_command_of_repmgr_keeps_its_arguments_or_is_named(command, arguments, monkeypatch):
    pytest.importorskip("psycopg2")
    monkeypatch.setattr(postgres, "is_installed", lambda library: library == "repmgr")
    text = f"follow_command='{command}'\nservice_stop_command='sudo systemctl stop db'"
    files = {"repmgr.conf": repmgr_conf(1, "x") + text, "conf": "shared_preload_libraries=repmgr"}
    system = configured("repmgr", files=files)
    assert system.manager.get("follow_command") == (arguments and arguments.split())
    assert altered(system) == (set() if arguments else {"follow_command"})


@pytest.mark.parametrize("name", ["patroni", "repmgr", "postgres"])
def test_the_variables_of_libpq_only_locate_the_cluster_and_log_in(name):
    system = configured(name)
    names = {item for item in {*system.variables(), *system.cluster_variables()} if item[:2] == "PG"}
    assert names == {"PGHOST", "PGPORT", "PGUSER", "PGDATABASE"}


# ---- MySQL and MariaDB ----


def galera_cnf(number, seeds):
    lines = "wsrep_on wsrep_provider=/p binlog_format=row innodb_autoinc_lock_mode=2".split()
    lines += [f"wsrep_node_name=db{number}", f"wsrep_node_address=192.0.2.{number}"]
    lines += [] if seeds is None else [f"wsrep_cluster_address=gcomm://{seeds}"]
    return "\n".join(["[galera]", *lines])


@pytest.mark.parametrize(
    "seeds, nodes, is_altered",
    [
        ("", "", False),
        (None, None, False),
        ("192.0.2.3:4567?pc.wait_prim=no", "C", False),
        ("db1.example.com,db3.example.com", "AC", False),
        ("p,q,r", "ABC", False),
        ("p,q", "ABC", True),
        ("192.0.2.1,192.0.2.2,192.0.2.9", "ABC", True),
    ],
)
def test_the_seeds_of_a_node_are_kept_or_named(seeds, nodes, is_altered):
    files = {f"{n}.cnf": galera_cnf(n, seeds if n == 2 else "db1,db2,db3") for n in (1, 2, 3)}
    system = configured("galera", files=files)
    assert system.seeds("A") == [*"ABC"]
    assert system.seeds("B") == (None if nodes is None else [*nodes])
    assert system.always_bootstraps("B") == (seeds == "")
    assert altered(system) == ({"wsrep_cluster_address"} if is_altered else set())


@pytest.mark.parametrize("seeds, nodes", [("db1", "A"), ("db2,db3", "BC"), ("p,q,r,s", "ABC")])
def test_all_nodes_get_the_seeds_of_a_template(seeds, nodes):
    system = configured("galera", files={"file": galera_cnf(1, seeds)})
    assert system.seeds("A") == system.seeds("C") == [*nodes]
    assert not altered(system)


def test_a_setting_that_only_a_later_node_lacks_is_named():
    files = {f"{n}.cnf": galera_cnf(n, "db1,db2,db3") for n in (1, 2, 3)}
    files["3.cnf"] = files["3.cnf"].replace("wsrep_on\n", "")
    assert altered(configured("galera", files=files)) == {"wsrep_on"}


def test_each_new_member_joins_after_one_of_its_seeds():
    assert joining_order({"A": "B", "B": "C", "C": "A"}) == [*"ACB"]
    assert joining_order({"A": "B", "B": "B", "C": "B"}) == [*"BAC"]
    assert joining_order({"A": "ABC", "B": "ABC", "C": ""}, "C") == [*"CAB"]


def test_fragments_are_layered_and_files_of_nodes_are_not():
    files = {f"n{n}": f"[mysqld]\nserver-id={n}\n!include /etc/tuning" for n in (2, 1, 3)}
    files |= {"tuning": "[mysqld]\nsync_binlog=0", "last": "[mysqld]\nsync_binlog=5"}
    system = configured("mysql", files=files)
    assert assignment(system) == {"n1": "A", "n2": "B", "n3": "C", "tuning": "ABC", "last": "ABC"}
    assert list(map(str, system.user_settings())) == ["sync_binlog=0", "sync_binlog=5"]
    assert system.configured_settings() == {"sync_binlog": "5"}


def test_an_equal_server_id_is_an_error_only_in_a_group():
    files = {host: f"[mysqld]\nserver_id=1\nbind-address={host}" for host in "xyz"}
    assert head_values(configured("mysql", files=files), "same-identity")
    assert not head_values(configured("galera", files=files), "same-identity")


def test_seeds_do_not_decide_the_size():
    galera = configured("galera", files={"file": "[galera]\nwsrep_cluster_address=gcomm://x,y"})
    group = configured("mysql", files={"file": "[mysqld]\ngroup_replication_group_seeds=x:1,y:1"})
    assert not galera.config.members
    assert not group.config.members


# ---- programs and versions ----


@pytest.mark.parametrize(
    "system, old, new, reason",
    [
        ("patroni", "PostgreSQL 15.1, Patroni 3.0.2", "PostgreSQL 15.9, Patroni 4.0.7", None),
        (
            "patroni",
            "PostgreSQL 15.1, Patroni 3.0.2",
            "PostgreSQL 16.1, Patroni 3.0.2",
            "pg_upgrade",
        ),
        ("repmgr", "PostgreSQL 15.1, repmgr 5.3.1", "PostgreSQL 15.1, repmgr 5.3.3", None),
        ("repmgr", "PostgreSQL 15.1, repmgr 5.3.3", "PostgreSQL 15.1, repmgr 5.4.0", "EXTENSION"),
        ("galera", "MariaDB 10.11.1, Galera 4.1", "MariaDB 10.11.9, Galera 4.2", None),
        ("galera", "MariaDB 10.11.1, Galera 4.1", "MariaDB 11.4.1, Galera 4.1", "mariadb-upgrade"),
        ("mysql", "MySQL 8.4.2", "MySQL 9.6.0", None),
        ("mysql", "MySQL 8.0.33", "MySQL 9.6.0", "8.4 first"),
        ("mysql", "MySQL 9.6.0", "MySQL 8.4.2", "dump"),
    ],
)
def test_an_upgrade_that_needs_more_than_a_restart_is_rejected(system, old, new, reason):
    check = configured(system).check_upgrade
    if reason is None:
        check(old, new)
    else:
        with pytest.raises(UsageError, match=reason):
            check(old, new)


def test_the_server_of_mariadb_is_not_mysql(tmp_path, monkeypatch):
    write_program(tmp_path / "mysqld", "mysqld  Ver 11.8.9-MariaDB for debian-linux-gnu")
    with pytest.raises(UsageError, match="MariaDB's server"):
        with_programs("mysql", tmp_path).version()

    monkeypatch.setattr(programs, "_INSTALLED_PATH", str(tmp_path))
    programs.put_on_path([])
    with pytest.raises(Failed, match="MariaDB's server"):
        configured("mysql").version()


def test_each_dir_of_programs_is_used_or_rejected(tmp_path):
    write_program(tmp_path / "server/postgres", "postgres (PostgreSQL) 99.1")
    write_program(tmp_path / "manager/repmgr", "repmgr 9.9.9")
    system = with_programs("repmgr", f"{tmp_path}/server:{tmp_path}/manager")
    with pytest.raises(UsageError, match="other programs"):
        system.version()

    write_program(tmp_path / "server/initdb", "")
    assert system.version() == "PostgreSQL 99.1, repmgr 9.9.9"
    with pytest.raises(UsageError, match="repmgrd"):
        system.check_options()


@pytest.mark.parametrize(
    "pattern, line",
    [
        (CONFIG_ERROR, 'LOG:  invalid value for parameter "some_name": "example-phrase"'),
        (CONFIG_ERROR, 'FATAL:  invalid value for parameter "some_name": "example-phrase"'),
        (CONFIG_ERROR, 'LOG:  example-phrase is outside the valid range for parameter "some_name"'),
        (mysql.CONFIG_ERROR, "[ERROR] [MY-1] [Server] unknown variable 'some_name=example-phrase'."),
        (mysql.CONFIG_ERROR, "[ERROR] x: Error while setting value 'example-phrase' to 'some_name'"),
        (
            mysql.CONFIG_ERROR,
            "[ERROR] Unknown suffix 'e' used for variable 'some_name' (example-phrase)",
        ),
    ],
)
def test_a_rejected_setting_is_named_without_its_value(pattern, line):
    with pytest.raises(UsageError, match="some_name") as error:
        raise_config_error(pattern, line)
    assert "example-phrase" not in str(error.value)
