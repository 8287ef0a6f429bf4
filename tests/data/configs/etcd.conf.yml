name: kv-1
data-dir: /var/lib/etcd
wal-dir: /mnt/fast/etcd-wal
heartbeat-interval: 150
election-timeout: 1500
pre-vote: true
quota-backend-bytes: 8589934592
auto-compaction-retention: "1"
listen-peer-urls: https://192.0.2.11:2380
listen-client-urls: https://192.0.2.11:2379,https://127.0.0.1:2379
listen-metrics-urls: http://192.0.2.11:2381
initial-advertise-peer-urls: https://kv-1.example.com:2380
advertise-client-urls: https://kv-1.example.com:2379
initial-cluster: kv-1=https://kv-1.example.com:2380,kv-2=https://kv-2.example.com:2380,kv-3=https://kv-3.example.com:2380
initial-cluster-token: orders
initial-cluster-state: existing
client-transport-security:
  cert-file: /etc/etcd/pki/server.crt
  key-file: /etc/etcd/pki/server.key
  client-cert-auth: true
peer-transport-security:
  auto-tls: true
logger: zap
log-outputs: [/var/log/etcd/etcd.log]
