ui               = true
cluster_name     = "payments"
api_addr         = "https://vault-1.example.com:8200"
cluster_addr     = "https://{{ GetPrivateIP }}:8201"
plugin_directory = "/opt/vault/plugins"
log_file         = "/var/log/vault/"

storage "raft" {
  path                   = "/opt/vault/data"
  node_id                = "vault-1"
  performance_multiplier = 2 // one data centre

  retry_join { leader_api_addr = "https://vault-2.example.com:8200" }
  retry_join { leader_api_addr = "https://vault-3.example.com:8200" }
}

listener "tcp" {
  address                 = "192.0.2.11:8200"
  tls_cert_file           = "/opt/vault/tls/tls.crt"
  tls_key_file            = "/opt/vault/tls/tls.key"
  proxy_protocol_behavior = "use_always"
  telemetry { unauthenticated_metrics_access = true }
  custom_response_headers {
    "default" = { "X-Frame-Options" = ["deny"] }
  }
}

/* The key lies in another Vault. */
seal "transit" {
  address  = "https://keys.example.com:8200"
  token    = "an-example-of-a-token"
  key_name = "payments"
}

user_lockout "userpass" { lockout_threshold = "10" }

service_registration "kubernetes" {}

telemetry {
  statsd_address   = "metrics.example.com:8125"
  disable_hostname = true
}
