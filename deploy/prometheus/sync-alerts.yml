# Alerts for `store kubernetes sync`, scraped as the job "store-sync". sync-alerts-test.yml tests each alert.
groups:
  - name: store-sync
    rules:
      - alert: StoreSyncNoLeader
        expr: max by (namespace, job) (store_sync_leader * store_sync_ready) == 0 or absent(store_sync_leader{job="store-sync"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "no replica of the Kubernetes sync is syncing"
          description: "Both sides keep outdated instances. The log of the sync names the side that it cannot reach."
      - alert: StoreSyncResigns
        expr: sum by (namespace, job) (increase(store_sync_resignations_total[15m])) > 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the leaders of the Kubernetes sync keep resigning"
          description: "Their connections to Kubernetes or Store fail. Search the log of the sync for `resigning`."
      - alert: StoreSyncHasProblems
        expr: max by (namespace, job) (store_sync_problems) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "some objects cannot be synced completely"
          description: "`kubectl get events -A --field-selector source=store-sync` and the log of the sync name them."
