# Scrapes a Store cluster without TLS or access control, and all services that are registered in it.
global:
  scrape_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: store
    static_configs:
      - targets: ["127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"]
  - job_name: services
    http_sd_configs:
      - url: http://127.0.0.1:7400/sd/prometheus
    relabel_configs:
      - source_labels: [__meta_store_service]
        target_label: service
      - source_labels: [__meta_store_zone]
        target_label: zone
  - job_name: proxies
    http_sd_configs:
      - url: http://127.0.0.1:7400/sd/prometheus/proxies
