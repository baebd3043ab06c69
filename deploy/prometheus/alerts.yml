# Alerts for a cluster that Prometheus scrapes as the job "store"; see docs/operations/monitoring.md. alerts-test.yml tests each alert.
groups:
  - name: store
    rules:
      - alert: StoreMemberDown
        expr: up{job="store"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          description: "Prometheus cannot reach this member. Check that the process is running, and read its log."
      - alert: StoreNoLeader
        # Members that are down export nothing, and service discovery may drop their targets altogether.
        expr: |
          max by (namespace, job) (store_raft_has_leader) == 0
          or max by (namespace, job) (up{job="store"}) == 0
          or (absent(up{job="store"}) unless on () store_raft_has_leader)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no member knows a leader"
          description: "Writes fail. `store status` shows which members are down."
      # A cluster that has always had one voter has no redundancy to lose.
      - alert: StoreNoFailureTolerance
        expr: |
          count by (namespace, job) (store_ready == 1 unless on (namespace, job, instance) store_raft_role{role="learner"} == 1)
            == floor(max by (namespace, job) (store_raft_voters) / 2) + 1
          and max by (namespace, job) (max_over_time(store_raft_voters[1d])) >= 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the cluster cannot tolerate another failure"
          description: "Writes need every voter that is ready now. Restart or replace the missing members, or add a voter."
      - alert: StoreQuorumAtRisk
        expr: |
          count by (namespace, job) (store_ready == 1 unless on (namespace, job, instance) store_raft_role{role="learner"} == 1)
            <= floor(max by (namespace, job) (store_raft_voters) / 2) + 1
          and max by (namespace, job) (store_raft_voters) >= 2
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "one more failure stops all writes"
          description: "Only a majority of the voters is ready. Bring back the others, or replace them: `store member --help`."
      - alert: StoreMemberBehind
        expr: store_ready == 0 and store_raft_has_leader == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not keep up"
          description: "The member knows a leader, but has not applied all committed entries. Its disk or CPU may be too slow."
      # On a slow disk, the cause changes back and forth between disk_slow and disk_stalled.
      - alert: StoreMemberFault
        expr: avg_over_time(store_member_fault[2m]) > 0.3
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a fault: {{ $labels.cause }}"
          description: "`store status` has the details. Compare the sync times and round trips of the members."
      - alert: StoreManyElections
        expr: max by (namespace, job) (changes(store_raft_term[15m])) > 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the leader changes frequently"
          description: "{{ $value }} elections in 15 minutes. Look for pauses, full disks and lost packets between members."
      - alert: StoreDiskFillsUp
        expr: predict_linear(store_storage_free_bytes[6h], 86400) < 0 and store_storage_free_bytes > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within a day"
          description: "Enlarge it, or delete keys, then `store compact REVISION --physical`."
      - alert: StoreDiskShort
        expr: store_storage_free_bytes < 1073741824 and store_storage_free_bytes > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of disk left"
          description: "Below 256 MiB on most members, puts fail. Enlarge the disk, or delete keys, then `store compact REVISION --physical`."
      - alert: StoreMemoryShort
        expr: store_memory_held_bytes / store_memory_max_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "memory for {{ $labels.of }} is nearly used up"
          description: "Requests that need more than this memory budget fail. Delete data, or raise -Xmx on all members."
      - alert: StoreFailoverOverflow
        expr: max by (namespace, job) (store_failover_overflow) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the loss of one member would overflow the others"
          description: "The remaining members would refuse some clients. Add a member, or raise the limit that `store status` names."
      - alert: StoreExpiryPaused
        expr: increase(store_expiry_paused_seconds_total[10m]) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has paused the expiry of leases and instances"
          description: "Members do not keep up with heartbeats. The log of the leader names the member."
      - alert: StoreCertificateExpires
        expr: store_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "a certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the files of `tls.certificate`, `tls.key` and `tls.authorities`; they are reloaded without a restart."
      - alert: StoreCallsSlow
        expr: histogram_quantile(0.99, sum by (namespace, job, method, le) (rate(store_call_seconds_bucket{service="store.v1.KV"}[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the p99 latency of {{ $labels.method }} exceeds one second"
          description: "Check the disks first, because each write waits for an fsync on a majority."
      - alert: StoreCallsFail
        expr: |
          sum by (namespace, job) (rate(store_calls_total{code=~"UNAVAILABLE|INTERNAL|UNKNOWN|DATA_LOSS"}[5m]))
            / sum by (namespace, job) (rate(store_calls_total[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of all calls fail"
          description: "The members log requests that fail with an internal error. The other failures mean that there is no leader."
      - alert: StoreCallsRefused
        expr: sum by (namespace, job, instance) (rate(store_calls_total{code="RESOURCE_EXHAUSTED"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects requests because a resource is exhausted"
          description: "A limit, a quota, the disk or the memory is used up: `store status` says which."
      - alert: StoreWatchesBehind
        expr: store_watch_lag_revisions > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a watch at {{ $labels.instance }} is {{ $value }} revisions behind"
          description: "The client reads too slowly, and receives changes late."
      - alert: StoreServicesProtected
        expr: max by (namespace, job) (store_services_protected) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services have too few healthy instances"
          description: "Clients also receive their unhealthy instances. `store service list` marks these services."
      - alert: StoreChangeRequestWaits
        expr: max by (namespace, job) (store_config_oldest_open_request_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A change request has waited for over an hour"
          description: "Find it with `store config approval list`, and approve or reject it."
      - alert: StoreConfigNotTakenOver
        expr: sum by (namespace, job) (store_config_receipts{result="failed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} subscribers cannot apply a configuration entry"
          description: "They keep their previous version. `store config receipts` shows the reason."
      - alert: StoreBackupTooOld
        expr: time() - max by (namespace, job) (store_backup_last_success_timestamp_seconds) > 300
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "the continuous backup lacks the recent writes"
          description: "The loss of the cluster would lose them. `store status` shows why the leader cannot save them."
      - alert: StoreBackupFailing
        expr: max by (namespace, job) (store_backup_failing) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "a voter cannot save, check or delete backups"
          description: "`store status` shows the reason."
      - alert: StoreBackupIncomplete
        expr: max by (namespace, job) (store_backup_incomplete) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the continuous backup has a gap"
          description: "`store doctor` names the revisions that cannot be restored."
      - alert: StoreRegionCopyStale
        expr: max by (namespace, job, source, store_namespace, part) (store_region_copy_stale) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the copy from region {{ $labels.source }} is stale"
          description: "`store region status` shows its age and the cause."
      - alert: StoreServiceFailingOver
        expr: max by (namespace, job) (store_services_failing_over) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "callers are sent to another region or a standby"
          description: "`store region status` names the services."
      - alert: StoreHasProblems
        expr: store_problems > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports a problem"
          description: "`store status` shows the details."
