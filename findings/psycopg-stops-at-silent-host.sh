#!/usr/bin/env bash
#
# psycopg 3.1.8 never tries the second host of a connection string if the first one is silent.
#
# The connection string names two hosts.  The first either refuses the connection, or drops its SYNs
# like a machine without power.  The table shows whether the second host is contacted:
#
#                    first refuses   silent, connect_timeout   silent, tcp_user_timeout
#   psycopg2 2.9.9   yes             yes                       yes
#   psycopg 3.1.8    yes             no                        no
#   psycopg 3.2.3    yes             yes                       yes
#
# Surprising because libpq documents that it tries each host in turn, both drivers are built on
# libpq, and a test that only stops the first server passes.  With tcp_user_timeout, the error is
# "server closed the connection unexpectedly", although no connection was ever made.  A client that
# retries starts at the first host again, so it stays down for as long as that host does.  Debian 12
# has psycopg 3.1.7, with which we saw the last column on a real cluster.
#
# What helps: a later psycopg, or one connect() for each host.
#
# Needs Linux, bash and micromamba, and installs into a temporary folder, which is removed at the
# end.  Exits with 0 if the behaviour is as described, 1 if not, 2 if it could not be checked.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT

cat > connect.py << 'END'
import importlib
import socket
import sys
import threading

driver = importlib.import_module(sys.argv[1])


def reaches_second_host(is_silent, options):
    first, second = socket.socket(), socket.create_server(("127.0.0.1", 0))
    first.bind(("127.0.0.1", 0))
    if is_silent:  # the kernel drops SYNs while a listener's queue is full
        first.listen(0)
        filler = socket.create_connection(first.getsockname())  # noqa: F841

    # The second host only needs to notice the attempt.
    contacted = threading.Event()

    def notice():
        with second.accept()[0]:
            contacted.set()

    threading.Thread(target=notice, daemon=True).start()
    ports = f"{first.getsockname()[1]},{second.getsockname()[1]}"
    try:
        driver.connect(f"host=127.0.0.1,127.0.0.1 port={ports} {options}")
    except driver.OperationalError:
        pass
    return "yes" if contacted.is_set() else "no"


cases = (False, ""), (True, "connect_timeout=2"), (True, "tcp_user_timeout=1000")
print(*(reaches_second_host(*case) for case in cases))
END

changed=0
while read -r driver version expected; do
    MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/$version" --override-channels \
        -c conda-forge "$driver==$version" < /dev/null > /dev/null || exit 2
    seen=$(timeout 60 "$version/bin/python" connect.py "$driver") || exit 2
    echo "$driver $version: $seen, expected $expected"
    [ "$seen" = "$expected" ] || changed=1
done << 'END'
psycopg2 2.9.9 yes yes yes
psycopg 3.1.8 yes no no
psycopg 3.2.3 yes yes yes
END
exit "$changed"
