# Small logs for tests/transcripts/logs_special.txt, written as one table for all members, and
# parts of what `explain` tells.

# write_logs SYSTEM: each line of the input is "NAME MINUTES:SECONDS TEXT".  Appends the text to
# NAME.log in a new current folder, as that system would at that time after 10 o'clock.
write_logs() {
    local name time text
    cd "$(mktemp -d ./logs.XXXXXX)" || return

    while read -r name time text; do
        case $1 in
        etcd) echo "2026-03-01 10:${time}000 I | raft: $text" ;;
        keepalived) echo "2026-03-01T10:${time}000+00:00 $name Keepalived_vrrp[7]: $text" ;;
        nats) echo "[7] 2026/03/01 10:${time}000 [INF] $text" ;;
        patroni) echo "2026-03-01 10:${time/./,} INFO: $text" ;;
        redis) echo "7:${text%% *} 01 Mar 2026 10:$time * ${text#* }" ;; # TEXT begins with the role
        zookeeper) echo "2026-03-01 10:${time/./,} - INFO  [QuorumPeer[myid=$name]] - $text" ;;
        esac >> "$name.log"
    done
}

# story [ARGUMENT...]: the report without empty lines, its steps and its list of what the logs cannot tell.
story() { ringleader explain "$@" | sed '/^These logs cannot tell/,$d; /^Step by step/,/^$/d; /^$/d'; }

# tables [ARGUMENT...]: only its tables of leaders and of outages.
tables() { ringleader explain "$@" | sed -n '/^\(Who led when\|Outages\)/,/^$/p' | sed '/^$/d'; }

# story_of SYSTEM: writes the logs and tells their story.
story_of() { write_logs "$1" && story ./*.log; }
