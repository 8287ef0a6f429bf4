#!/bin/sh
# Counts orders on the master.  It has a bug: it asks for the master only once.
while sleep 0.3; do
    if [ -z "$master" ]; then
        master=$(redis-cli --raw -h "$REDIS_HOST" -p 26379 sentinel get-master-addr-by-name mymaster | head -n 1)
    fi
    redis-cli -e -h "$master" incr orders > /dev/null && echo 'order saved'
done
