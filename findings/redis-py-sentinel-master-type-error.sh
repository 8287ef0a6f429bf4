#!/usr/bin/env bash
#
# In redis-py 6.4.0, sentinel_master() and sentinel_sentinels() raise TypeError on a plain client.
#
# A redis.Redis client is connected to one Sentinel of Redis 7.2.11, and asks about its master:
#
#                   sentinel_master()   sentinel_sentinels()   sentinel_slaves()   execute_command()
#   redis-py 5.2.0  dict                list                   list                dict
#   redis-py 6.4.0  TypeError           TypeError              list                dict
#   redis-py 7.4.0  dict                list                   list                dict
#
# Surprising because the calls are valid and the Sentinel answers them.  The two methods pass their
# own argument `return_responses` on to a reply parser that does not accept it.  The error is no
# RedisError, so a health check that catches those does not catch this one.
#
# What helps: execute_command("SENTINEL MASTER", name), which returns the same dict in all three.
#
# Needs bash and micromamba, and installs into a temporary folder, which is removed at the end.
# Exits with 0 if the behaviour is as described, 1 if not, 2 if it could not be checked.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'kill $(jobs -p) 2> /dev/null; wait; cd / && rm -rf "$folder"' EXIT

conda() {
    MAMBA_ROOT_PREFIX=$folder/mamba micromamba "$1" -q -y -p "$folder/env" --override-channels \
        -c conda-forge "${@:2}" < /dev/null > /dev/null || exit 2
}
conda create redis-server==7.2.11 python=3.11

# The master need not run for these questions.
printf '%s\n' 'port 0' "unixsocket $folder/socket" 'sentinel monitor main 127.0.0.1 1 1' > sentinel.conf
env/bin/redis-server sentinel.conf --sentinel > sentinel.log &
timeout 60 sh -c 'until [ -S socket ]; do sleep 0.1; done' || exit 2

cat > ask.py << 'END'
from functools import partial

import redis

def outcome(call):
    try:
        return type(call("main")).__name__
    except TypeError:
        return "TypeError"

client = redis.Redis(unix_socket_path="socket")
print(*map(outcome, [client.sentinel_master, client.sentinel_sentinels, client.sentinel_slaves,
                     partial(client.execute_command, "SENTINEL MASTER")]))
END

changed=0
while read -r version expected; do
    conda install "redis-py==$version"
    seen=$(env/bin/python ask.py) || exit 2
    echo "redis-py $version: $seen, expected $expected"
    [ "$seen" = "$expected" ] || changed=1
done << 'END'
5.2.0 dict list list dict
6.4.0 TypeError TypeError list dict
7.4.0 dict list list dict
END
exit "$changed"
