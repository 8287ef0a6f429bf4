# Small logs of an etcd whose members are ash, birch and cedar, for tests of commands.
id_of() { case $1 in ash) echo a1a1a1a1a1a1a1a1 ;; birch) echo b2b2b2b2b2b2b2b2 ;; cedar) echo c3c3c3c3c3c3c3c3 ;; esac; }
logged() { echo "2026-03-01 10:00:$1 I | $2"; } # SECONDS TEXT
# elects MEMBER LEADER TERM SECOND: what MEMBER writes about that election
elects() {
    local me leader
    me=$(id_of "$1") leader=$(id_of "$2")
    if [ "$1" = "$2" ]; then
        logged "$4.100000" "raft: $me became candidate at term $3"
        logged "$4.120000" "raft: $me became leader at term $3"
    else
        logged "$4.110000" "raft: $me became follower at term $3"
    fi
    logged "$4.130000" "raft: raft.node: $me elected leader $leader at term $3"
}
# night MEMBER: ash leads, its log stops, and birch takes over
night() {
    logged 00.000000 'etcdmain: etcd Version: 3.4.23'
    elects "$1" ash 2 01
    [ "$1" = ash ] || elects "$1" birch 3 20
}
nights() { for member in ash birch cedar; do night $member > "$member.log"; done; }
