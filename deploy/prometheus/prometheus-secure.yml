# Monitors a cluster with TLS and access control. docs/operations/monitoring.md shows how to create ca.pem and prometheus.token.
global:
  scrape_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: store
    scheme: https
    tls_config:
      ca_file: ca.pem
    authorization:
      credentials_file: prometheus.token
    static_configs:
      - targets: ["127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"]
  - job_name: services
    # These credentials are for the discovery request. The services do not receive the token.
    http_sd_configs:
      - url: https://127.0.0.1:7400/sd/prometheus
        tls_config:
          ca_file: ca.pem
        authorization:
          credentials_file: prometheus.token
    relabel_configs:
      - source_labels: [__meta_store_service]
        target_label: service
  - job_name: proxies
    http_sd_configs:
      - url: https://127.0.0.1:7400/sd/prometheus/proxies
        tls_config:
          ca_file: ca.pem
        authorization:
          credentials_file: prometheus.token
