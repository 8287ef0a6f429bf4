#!/usr/bin/env python3
# system: MongoDB replica set
# install: micromamba create -y -p ~/.local/share/ringleader/mongodb -c conda-forge mongodb pymongo
# nodes: 3
# failover: 6s 25s
# ports: 27017=mongodb
# variables: MONGODB_URI=mongodb://{hosts:27017}/?replicaSet=ring
# variables: MONGO_URI=mongodb://{hosts:27017}/?replicaSet=ring
# variables: MONGO_URL=mongodb://{hosts:27017}/?replicaSet=ring
"""A MongoDB replica set.

A node counts as the leader if `hello` says that it is writable. rs.status() is not used, because it
reports PRIMARY up to 10 s earlier.
The client is pymongo. It knows all nodes, and inserts one document for each write.
An OPTION is one of mongod (--NAME=VALUE), one of the SETTINGS below, or one of a connection string:

    ringleader -- mongodb w=1 electionTimeoutMillis=5000 --setParameter=enableFlowControl=false
"""
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

from pymongo import MongoClient, errors, monitoring, uri_parser

SETTINGS = ("electionTimeoutMillis", "heartbeatIntervalMillis", "heartbeatTimeoutSecs",
            "catchUpTimeoutMillis", "catchUpTakeoverDelayMillis", "chainingAllowed")
ENV = os.environ
NODES = ENV.get("NODES", "").split()
SHORT = ["electionTimeoutMillis=2000", "heartbeatIntervalMillis=500", "heartbeatTimeoutSecs=2",
         "--setParameter=shutdownTimeoutMillisForSignaledShutdown=1000",
         "heartbeatFrequencyMS=1000", "connectTimeoutMS=2000"]
OPTIONS = ["timeoutMS=2000", *(SHORT if ENV.get("TIMEOUTS") == "short" else []), *sys.argv[2:]]
FLAGS = [word for word in OPTIONS if word.startswith("-")]
VALUES = dict(word.partition("=")[::2] for word in OPTIONS if word not in FLAGS)
URI = f"mongodb://{','.join(NODES)}/?replicaSet=ring" + "".join(
    f"&{key}={value}" for key, value in VALUES.items() if key not in SETTINGS)


def version():
    print("MongoDB", subprocess.check_output(["mongod", "--version"], text=True).split()[2][1:])
    for option in OPTIONS:
        print(option.replace("--setParameter=", ""))


def initiate(mongod, settings):
    admin = MongoClient(directConnection=True, serverSelectionTimeoutMS=500).admin
    members = [{"_id": i, "host": name} for i, name in enumerate(NODES)]
    while mongod.poll() is None:
        try:
            admin.command("replSetInitiate", dict(_id="ring", members=members, settings=settings))
        except errors.ConnectionFailure:
            pass
        except errors.OperationFailure as error:
            if error.details["codeName"] == "AlreadyInitialized":
                break
            if error.details["codeName"] == "InvalidReplicaSetConfig":
                mongod.kill()
                sys.exit(error.details["errmsg"])
        time.sleep(0.2)
    admin.client.close()


def start():
    command = ["mongod", "--replSet=ring", "--bind_ip_all", "--dbpath", ENV["NODE_DIR"], *FLAGS]
    for ours in ("--nounixsocket", "--wiredTigerCacheSizeGB=0.25",
                 "--networkMessageCompressors=disabled"):  # so that packets can be named
        if not any(flag.startswith(ours.split("=")[0]) for flag in FLAGS):
            command.append(ours)
    try:
        uri_parser.parse_uri(URI)
        settings = {key: json.loads(value) for key, value in VALUES.items() if key in SETTINGS}
        subprocess.run([*command, "--outputConfig"], capture_output=True, text=True, check=True)
    except (ValueError, errors.ConfigurationError) as error:
        sys.exit(f"invalid option: {error}")
    except subprocess.CalledProcessError as error:
        sys.exit(error.stderr.partition("\n")[0] or f"mongod refuses {' '.join(sys.argv[2:])}")
    signal.signal(signal.SIGTERM, lambda *_: None)  # mongod gets it, too
    mongod = subprocess.Popen(command)
    if ENV["NUMBER"] == "1":
        initiate(mongod, settings)
    sys.exit(mongod.wait())


def ask(admin, ready):
    status, hello = admin.command("replSetGetStatus"), admin.command("hello")
    if "primary" in hello and all(member["state"] in (1, 2) for member in status["members"]):
        ready.touch()
    if hello["isWritablePrimary"]:
        return f"leader {int(str(hello['electionId'])[8:], 16)}"
    role = {1: "candidate", 2: "follower", 9: "rollback"}.get(status["myState"], "recovering")
    leader = hello.get("primary", "-").split(":")[0].upper()
    return f"{role} {max(0, status['term'])} {'-' if leader == ENV['NODE'] else leader}"


def state():
    admin = MongoClient(directConnection=True, serverSelectionTimeoutMS=0,
                        heartbeatFrequencyMS=500).admin
    ready = Path(ENV["SHARED_DIR"], f"ready-{ENV['NODE']}")  # it outlasts a `wipe`
    while True:
        try:
            line = ask(admin, ready)
        except errors.PyMongoError:
            line = "unknown"
        print(line if ready.exists() else "starting")
        time.sleep(0.2)


class LastAnswer(monitoring.CommandListener):
    """Tells which node has answered; the client's idea of the primary may be newer."""
    started = failed = lambda self, event: None

    def succeeded(self, event):
        self.member = event.connection_id[0].upper()


def write():
    last = LastAnswer()
    writes = MongoClient(URI, event_listeners=[last]).ring.writes
    for number in sys.stdin:
        try:
            confirmed = writes.insert_one({"_id": int(number)}).acknowledged
            print(f"yes {last.member}" if confirmed else "unknown")
        except errors.PyMongoError:
            print("unknown")


def read():
    """A primary that has a successor cannot answer a linearizable read."""
    client = MongoClient(NODES, replicaSet="ring", readConcernLevel="linearizable", timeoutMS=5000)
    try:
        print("\n".join(str(row["_id"]) for row in client.ring.writes.find(batch_size=10**6)))
    except errors.PyMongoError:
        sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
