#!/usr/bin/env bash
#
# A variable that was meant for another program overrides RabbitMQ's configuration.
#
# RabbitMQ 4.2.5 (conda-forge) is started three times. RABBITMQ_CONFIG_FILE names a file with
# `heartbeat = 11`, another file has `heartbeat = 22`, and there is no rabbitmq-env.conf:
#
#   nothing else in the environment           the server has 11
#   CONFIG_FILES names the other file         22, and the rest of the first file still holds
#   RABBITMQ_CONFIG_FILES is set as well      11
#
# Surprising because rabbitmq-env.conf(5) gives the names without RABBITMQ_ only for that file, and
# those with it for the environment. Any script that starts the server may export a name this common.
#
# What helps: set RABBITMQ_CONFIG_FILES, if only to an empty folder.
#
# Needs bash and micromamba, and fetches RabbitMQ into a temporary folder, which is removed at the end.
# It listens on 127.0.0.1, ports 24369 and 24370. Takes one to five minutes.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'kill $(jobs -p) 2> /dev/null; wait; cd / && rm -rf "$folder"' EXIT

cannot() {
    tail -n 5 log >&2
    echo "This could not be tried: $1" >&2
    exit 2
}

MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/env" --override-channels -c conda-forge \
    rabbitmq-server=4.2.5 > log 2>&1 < /dev/null || cannot 'RabbitMQ 4.2.5 could not be installed.'

mkdir empty
echo 'heartbeat = 22' > other.conf
cat > own.conf << 'END'
heartbeat = 11
channel_max = 77
listeners.tcp = none
distribution.listener.interface = 127.0.0.1
END

clean=(env -i "PATH=$folder/env/lib/rabbitmq/sbin:$folder/env/bin:/usr/bin:/bin" "HOME=$folder" LANG=C.UTF-8
    ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=24369 RABBITMQ_DIST_PORT=24370 RABBITMQ_NODENAME=finding@localhost
    "RABBITMQ_CONF_ENV_FILE=$folder/none" "RABBITMQ_ENABLED_PLUGINS_FILE=$folder/plugins"
    "RABBITMQ_MNESIA_BASE=$folder/data" "RABBITMQ_LOG_BASE=$folder" "RABBITMQ_PID_FILE=$folder/pid"
    "RABBITMQ_CONFIG_FILE=$folder/own.conf")
"${clean[@]}" epmd &
changed=0

# round TITLE EXPECTED [NAME=VALUE...]
round() {
    local title=$1 expected=$2 seen
    shift 2

    rm -f pid
    "${clean[@]}" "$@" rabbitmq-server > log 2>&1 < /dev/null &
    "${clean[@]}" rabbitmqctl wait --timeout 240 "$folder/pid" > /dev/null || cannot 'the server did not start.'
    seen=$("${clean[@]}" rabbitmqctl eval \
        '{application:get_env(rabbit, heartbeat, 0), application:get_env(rabbit, channel_max, 0)}.') ||
        cannot 'the server did not answer.'
    kill "$(cat pid)"
    wait $!

    printf '%-40s %s, expected %s\n' "$title" "$seen" "$expected"
    [ "$seen" = "$expected" ] || changed=1
}

echo 'RabbitMQ 4.2.5 has this {heartbeat,channel_max} with'
round 'its own file alone' '{11,77}'
round 'CONFIG_FILES' '{22,77}' "CONFIG_FILES=$folder/other.conf"
round 'CONFIG_FILES and RABBITMQ_CONFIG_FILES' '{11,77}' "CONFIG_FILES=$folder/other.conf" \
    "RABBITMQ_CONFIG_FILES=$folder/empty"

if [ "$changed" = 0 ]; then echo 'So it is.'; else echo 'This has changed: see what was expected, above.'; fi
exit "$changed"
