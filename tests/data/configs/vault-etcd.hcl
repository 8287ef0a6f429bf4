storage "etcd" {
  address      = "https://kv-1.example.com:2379,https://kv-2.example.com:2379"
  tls_ca_file  = "/etc/vault.d/etcd-ca.crt"
  ha_enabled   = "true"
  lock_timeout = "5s"
}
