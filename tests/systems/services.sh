# Services on real lock libraries, for `make systems`. Source it in bash, from the repository's root.
# Build products go into $BUILD/services.
#
# `prepare_service NAME` sets the array `service` to its command.  It returns MISSING if its
# library is not installed, and 1 if a build fails.
MISSING=77
built=$(realpath -m "$BUILD/services")

# python_service PACKAGE FILE [ARGUMENT...].  The interpreter is $python, or else Debian's.
python_service() {
    local interpreter=${python:-/usr/bin/python3}
    "$interpreter" -c "import importlib.metadata as m; m.version('$1')" 2> /dev/null ||
        return $MISSING
    service=("$interpreter" "${@:2}")
}

go_service() {
    [ -d /usr/share/gocode/src/go.etcd.io/etcd ] && command -v go > /dev/null || return $MISSING
    service=("$built/etcd-election")
    GO111MODULE=off GOPATH=/usr/share/gocode go build -o "$built/etcd-election" assets/services/etcd-election.go
}

java_service() {
    local jars
    [ -e /usr/share/java/curator-recipes.jar ] && command -v javac > /dev/null || return $MISSING
    jars=$built$(printf ':/usr/share/java/%s.jar' curator-{recipes,framework,client} zookeeper guava slf4j-nop)
    service=(java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$jars" CuratorLatch)
    javac -cp "$jars" -d "$built" assets/services/CuratorLatch.java
}

node_service() { # FILE PACKAGE@VERSION...
    command -v npm > /dev/null || return $MISSING
    local package
    service=(node "$built/$1")
    for package in "${@:2}"; do
        [ -d "$built/node_modules/${package%@*}" ] || npm install --loglevel=error --prefix "$built" "$package" || return 1
    done
    cp "assets/services/$1" "$built"
}

prepare_service() {
    local examples=assets/services locks=tests/data/systems/locks.py conda=~/.local/share/ringleader
    mkdir -p "$built"
    case $1 in
    worker | worker-fixed | cron-set-nx) python_service redis "$examples/$1.py" ;;
    redis-py) python_service redis $examples/redis-py-lock.py ;;
    kazoo) python_service kazoo $examples/kazoo-election.py ;;
    psycopg2) python_service psycopg2 $examples/psycopg2-advisory-lock.py ;;
    kubernetes) python_service kubernetes $examples/kubernetes-election.py ;;
    etcd-go) go_service ;;
    curator) java_service ;;
    redlock) node_service redlock.js @sesamecare-oss/redlock@latest ioredis@latest ;;
    graphile) node_service graphile-cron.js graphile-worker@0.18.1 ;;
    apscheduler) python_service APScheduler $examples/apscheduler-shared-store.py ;;
    postgres) python_service psycopg2 $locks "$1" ;;
    mariadb) python_service PyMySQL $locks "$1" ;;
    memcached) python_service pymemcache $locks "$1" ;;
    sentinel | redis-cluster) python_service redis $locks "$1" ;;
    mongodb) python=$conda/$1/bin/python python_service pymongo $locks "$1" ;;
    rabbitmq) python=$conda/$1/bin/python python_service pika $locks "$1" ;;
    *) echo "there is no service called $1" >&2 && return 1 ;;
    esac
}
