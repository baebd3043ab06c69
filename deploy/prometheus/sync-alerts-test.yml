# One test for each alert of sync-alerts.yml: `promtool test rules sync-alerts-test.yml`.
rule_files:
  - sync-alerts.yml
tests:
  - interval: 1m
    input_series:
      - {series: 'store_sync_leader{job="store-sync"}', values: '0x40'}
      - {series: 'store_sync_ready{job="store-sync"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StoreSyncNoLeader}
      - eval_time: 35m
        alertname: StoreSyncNoLeader
        exp_alerts:
          - exp_labels: {job: store-sync, severity: critical}
            exp_annotations:
              summary: "no replica of the Kubernetes sync is syncing"
              description: "Both sides keep outdated instances. The log of the sync names the side that it cannot reach."
  - interval: 1m
    input_series:
      - {series: 'store_sync_resignations_total{job="store-sync"}', values: '0+1x40'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StoreSyncResigns}
      - eval_time: 35m
        alertname: StoreSyncResigns
        exp_alerts:
          - exp_labels: {job: store-sync, severity: warning}
            exp_annotations:
              summary: "the leaders of the Kubernetes sync keep resigning"
              description: "Their connections to Kubernetes or Store fail. Search the log of the sync for `resigning`."
  - interval: 1m
    input_series:
      - {series: 'store_sync_problems{job="store-sync"}', values: '2x40'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StoreSyncHasProblems}
      - eval_time: 35m
        alertname: StoreSyncHasProblems
        exp_alerts:
          - exp_labels: {job: store-sync, severity: warning}
            exp_annotations:
              summary: "some objects cannot be synced completely"
              description: "`kubectl get events -A --field-selector source=store-sync` and the log of the sync name them."
