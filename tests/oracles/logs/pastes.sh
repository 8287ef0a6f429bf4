# For tests of pastes.
. tests/oracles/logs/small.sh
# writers [FILE...]: whose lines `explain` has found, and who led
writers() {
    ringleader explain --format json "$@" | python3 -c '
import json, sys
answer = json.load(sys.stdin)
print("written by", *sorted(answer["nodes"]), "- led by", *[row["node"] for row in answer["leaders"]])'
}
# vrrp SECOND STATE: a line of keepalived, which does not name its writer
vrrp() { echo "Sun Mar  1 10:00:$1 2026: (VI_1) Entering $2 STATE"; }
first() { vrrp 01 BACKUP; vrrp 05 MASTER; vrrp 30 BACKUP; }
second() { vrrp 02 BACKUP; vrrp 12 BACKUP; vrrp 22 BACKUP; vrrp 31 MASTER; }
