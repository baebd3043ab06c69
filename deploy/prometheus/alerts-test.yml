# One test for each alert of alerts.yml: `promtool test rules alerts-test.yml`.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - name: StoreMemberDown
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'up{job="store",instance="n2"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: StoreMemberDown
        exp_alerts:
          - exp_labels:
              instance: n2
              job: store
              severity: warning
            exp_annotations:
              summary: "n2 is unreachable"
              description: "Prometheus cannot reach this member. Check that the process is running, and read its log."
  - name: StoreNoLeader
    interval: 1m
    input_series:
      - series: 'store_raft_has_leader{job="store",instance="n1"}'
        values: '0x60'
      - series: 'store_raft_has_leader{job="store",instance="n2"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: StoreNoLeader
        exp_alerts:
          - exp_labels:
              job: store
              severity: critical
            exp_annotations:
              summary: "no member knows a leader"
              description: "Writes fail. `store status` shows which members are down."
  - name: StoreQuorumAtRisk
    interval: 1m
    input_series:
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n2"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n3"}'
        values: '0x60'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '3x60'
      - series: 'store_raft_voters{job="store",instance="n2"}'
        values: '3x60'
      - series: 'store_raft_voters{job="store",instance="n3"}'
        values: '3x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: StoreQuorumAtRisk
        exp_alerts:
          - exp_labels:
              job: store
              severity: critical
            exp_annotations:
              summary: "one more failure stops all writes"
              description: "Only a majority of the voters is ready. Bring back the others, or replace them: `store member --help`."
  - name: every member is down
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x5 0x60'
      - series: 'up{job="store",instance="n2"}'
        values: '1x5 0x60'
      - series: 'up{job="store",instance="n3"}'
        values: '1x5 0x60'
      - series: 'store_raft_has_leader{job="store",instance="n1"}'
        values: '1x5 stale'
      - series: 'store_raft_has_leader{job="store",instance="n2"}'
        values: '1x5 stale'
      - series: 'store_raft_has_leader{job="store",instance="n3"}'
        values: '1x5 stale'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoLeader",alertstate="firing",job="store",severity="critical"}'
            value: 1
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoLeader",alertstate="firing",job="store",severity="critical"}'
            value: 1
  - name: service discovery has dropped every member
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x5 stale'
      - series: 'up{job="store",instance="n2"}'
        values: '1x5 stale'
      - series: 'up{job="store",instance="n3"}'
        values: '1x5 stale'
      - series: 'store_raft_has_leader{job="store",instance="n1"}'
        values: '1x5 stale'
      - series: 'store_raft_has_leader{job="store",instance="n2"}'
        values: '1x5 stale'
      - series: 'store_raft_has_leader{job="store",instance="n3"}'
        values: '1x5 stale'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoLeader",alertstate="firing",job="store",severity="critical"}'
            value: 1
  - name: one of three voters goes down
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'up{job="store",instance="n2"}'
        values: '1x60'
      - series: 'up{job="store",instance="n3"}'
        values: '1x5 0x60'
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n2"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n3"}'
        values: '1x5 stale'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '3x60'
      - series: 'store_raft_voters{job="store",instance="n2"}'
        values: '3x60'
      - series: 'store_raft_voters{job="store",instance="n3"}'
        values: '3x5 stale'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoFailureTolerance",alertstate="firing",job="store",severity="warning"}'
            value: 1
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoFailureTolerance",alertstate="firing",job="store",severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="StoreQuorumAtRisk",alertstate="firing",job="store",severity="critical"}'
            value: 1
  - name: two voters and a learner
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'up{job="store",instance="n2"}'
        values: '1x60'
      - series: 'up{job="store",instance="n3"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n2"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n3"}'
        values: '1x60'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '2x60'
      - series: 'store_raft_voters{job="store",instance="n2"}'
        values: '2x60'
      - series: 'store_raft_voters{job="store",instance="n3"}'
        values: '2x60'
      - series: 'store_raft_role{job="store",instance="n3",role="learner"}'
        values: '1x60'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoFailureTolerance",alertstate="firing",job="store",severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="StoreQuorumAtRisk",alertstate="firing",job="store",severity="critical"}'
            value: 1
  - name: four of five voters are ready
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'up{job="store",instance="n2"}'
        values: '1x60'
      - series: 'up{job="store",instance="n3"}'
        values: '1x60'
      - series: 'up{job="store",instance="n4"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n2"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n3"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n4"}'
        values: '1x60'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '5x60'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 10m
        exp_samples: []
  - name: a cluster shrinks to one voter
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '2x1 1x60'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="StoreNoFailureTolerance",alertstate="firing",job="store",severity="warning"}'
            value: 1
  - name: a cluster of one member
    interval: 1m
    input_series:
      - series: 'up{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_raft_voters{job="store",instance="n1"}'
        values: '1x60'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname=~"StoreNoLeader|StoreNoFailureTolerance|StoreQuorumAtRisk"}
        eval_time: 10m
        exp_samples: []
  - name: StoreMemberBehind
    interval: 1m
    input_series:
      - series: 'store_ready{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_ready{job="store",instance="n2"}'
        values: '0x60'
      - series: 'store_raft_has_leader{job="store",instance="n1"}'
        values: '1x60'
      - series: 'store_raft_has_leader{job="store",instance="n2"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: StoreMemberBehind
        exp_alerts:
          - exp_labels:
              instance: n2
              job: store
              severity: warning
            exp_annotations:
              summary: "n2 does not keep up"
              description: "The member knows a leader, but has not applied all committed entries. Its disk or CPU may be too slow."
  - name: StoreMemberFault
    interval: 15s
    input_series:
      - series: 'store_member_fault{job="store",instance="n1",cause="disk_stalled"}'
        values: '0x20 1x20'
      - series: 'store_member_fault{job="store",instance="n2",cause="disk_stalled"}'
        values: '0x26 1 0x20'
    alert_rule_test:
      - eval_time: 8m
        alertname: StoreMemberFault
        exp_alerts:
          - exp_labels:
              cause: disk_stalled
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "n1 has a fault: disk_stalled"
              description: "`store status` has the details. Compare the sync times and round trips of the members."
  - name: StoreManyElections
    interval: 1m
    input_series:
      - series: 'store_raft_term{job="store",instance="n1"}'
        values: '1+1x60'
    alert_rule_test:
      - eval_time: 20m
        alertname: StoreManyElections
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "the leader changes frequently"
              description: "15 elections in 15 minutes. Look for pauses, full disks and lost packets between members."
  - name: StoreDiskFillsUp
    interval: 1m
    input_series:
      - series: 'store_storage_free_bytes{job="store",instance="n1"}'
        values: '107374182400-107374182x600'
    alert_rule_test:
      - eval_time: 480m
        alertname: StoreDiskFillsUp
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "the disk of n1 will be full within a day"
              description: "Enlarge it, or delete keys, then `store compact REVISION --physical`."
  - name: StoreDiskShort
    interval: 1m
    input_series:
      - series: 'store_storage_free_bytes{job="store",instance="n1"}'
        values: '536870912x60'
      - series: 'store_storage_free_bytes{job="store",instance="n2"}'
        values: '2147483648x60'
    alert_rule_test:
      - eval_time: 10m
        alertname: StoreDiskShort
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: critical
            exp_annotations:
              summary: "n1 has only 512MiB of disk left"
              description: "Below 256 MiB on most members, puts fail. Enlarge the disk, or delete keys, then `store compact REVISION --physical`."
  - name: StoreMemoryShort
    interval: 1m
    input_series:
      - series: 'store_memory_held_bytes{job="store",instance="n1",of="places at locks"}'
        values: '90x60'
      - series: 'store_memory_max_bytes{job="store",instance="n1",of="places at locks"}'
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreMemoryShort
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              of: places at locks
              severity: warning
            exp_annotations:
              summary: "memory for places at locks is nearly used up"
              description: "Requests that need more than this memory budget fail. Delete data, or raise -Xmx on all members."
  - name: StoreFailoverOverflow
    interval: 1m
    input_series:
      - series: 'store_failover_overflow{job="store",instance="n1"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreFailoverOverflow
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "the loss of one member would overflow the others"
              description: "The remaining members would refuse some clients. Add a member, or raise the limit that `store status` names."
  - name: StoreExpiryPaused
    interval: 1m
    input_series:
      - series: 'store_expiry_paused_seconds_total{job="store",instance="n1"}'
        values: '0+10x120'
      - series: 'store_expiry_paused_seconds_total{job="store",instance="n2"}'
        values: '0+1x120'
    alert_rule_test:
      - eval_time: 60m
        alertname: StoreExpiryPaused
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "n1 has paused the expiry of leases and instances"
              description: "Members do not keep up with heartbeats. The log of the leader names the member."
  - name: StoreCertificateExpires
    interval: 1m
    input_series:
      - series: 'store_certificate_expiry_timestamp_seconds{job="store",instance="n1"}'
        values: '864000x600'
      - series: 'store_certificate_expiry_timestamp_seconds{job="store",instance="n2"}'
        values: '7776000x600'
    alert_rule_test:
      - eval_time: 120m
        alertname: StoreCertificateExpires
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "a certificate of n1 expires in 9d 22h 0m 0s"
              description: "Replace the files of `tls.certificate`, `tls.key` and `tls.authorities`; they are reloaded without a restart."
  - name: StoreCallsSlow
    interval: 1m
    input_series:
      - series: 'store_call_seconds_bucket{job="store",instance="n1",service="store.v1.KV",method="Put",le="1"}'
        values: '0x60'
      - series: 'store_call_seconds_bucket{job="store",instance="n1",service="store.v1.KV",method="Put",le="2.5"}'
        values: '0+60x60'
      - series: 'store_call_seconds_bucket{job="store",instance="n1",service="store.v1.KV",method="Put",le="+Inf"}'
        values: '0+60x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreCallsSlow
        exp_alerts:
          - exp_labels:
              job: store
              method: Put
              severity: warning
            exp_annotations:
              summary: "the p99 latency of Put exceeds one second"
              description: "Check the disks first, because each write waits for an fsync on a majority."
  - name: StoreCallsFail
    interval: 1m
    input_series:
      - series: 'store_calls_total{job="store",instance="n1",service="store.v1.KV",method="Put",code="OK"}'
        values: '0+90x60'
      - series: 'store_calls_total{job="store",instance="n1",service="store.v1.KV",method="Put",code="UNAVAILABLE"}'
        values: '0+10x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreCallsFail
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "10% of all calls fail"
              description: "The members log requests that fail with an internal error. The other failures mean that there is no leader."
  - name: StoreCallsRefused
    interval: 1m
    input_series:
      - series: 'store_calls_total{job="store",instance="n1",service="store.v1.KV",method="Put",code="RESOURCE_EXHAUSTED"}'
        values: '0+10x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreCallsRefused
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "n1 rejects requests because a resource is exhausted"
              description: "A limit, a quota, the disk or the memory is used up: `store status` says which."
  - name: StoreWatchesBehind
    interval: 1m
    input_series:
      - series: 'store_watch_lag_revisions{job="store",instance="n1"}'
        values: '20000x60'
      - series: 'store_watch_lag_revisions{job="store",instance="n2"}'
        values: '5x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreWatchesBehind
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "a watch at n1 is 20000 revisions behind"
              description: "The client reads too slowly, and receives changes late."
  - name: StoreServicesProtected
    interval: 1m
    input_series:
      - series: 'store_services_protected{job="store",instance="n1"}'
        values: '2x60'
      - series: 'store_services_protected{job="store",instance="n2"}'
        values: '2x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreServicesProtected
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "2 services have too few healthy instances"
              description: "Clients also receive their unhealthy instances. `store service list` marks these services."
  - name: StoreChangeRequestWaits
    interval: 1m
    input_series:
      - series: 'store_config_oldest_open_request_seconds{job="store",instance="n1"}'
        values: '0+60x90'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreChangeRequestWaits
        exp_alerts: []
      - eval_time: 80m
        alertname: StoreChangeRequestWaits
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "A change request has waited for over an hour"
              description: "Find it with `store config approval list`, and approve or reject it."
  - name: StoreConfigNotTakenOver
    interval: 1m
    input_series:
      - series: 'store_config_receipts{job="store",instance="n1",result="failed"}'
        values: '1x60'
      - series: 'store_config_receipts{job="store",instance="n2",result="running"}'
        values: '5x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreConfigNotTakenOver
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "1 subscribers cannot apply a configuration entry"
              description: "They keep their previous version. `store config receipts` shows the reason."
  - name: StoreBackupTooOld
    interval: 1m
    input_series:
      - series: 'store_backup_last_success_timestamp_seconds{job="store",instance="n1"}'
        values: '0+60x30 1800x30'
      - series: 'store_backup_last_success_timestamp_seconds{job="store",instance="n2"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: StoreBackupTooOld
        exp_alerts: []
      - eval_time: 50m
        alertname: StoreBackupTooOld
        exp_alerts:
          - exp_labels:
              job: store
              severity: critical
            exp_annotations:
              summary: "the continuous backup lacks the recent writes"
              description: "The loss of the cluster would lose them. `store status` shows why the leader cannot save them."
  - name: StoreBackupFailing
    interval: 1m
    input_series:
      - series: 'store_backup_failing{job="store",instance="n1"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 40m
        alertname: StoreBackupFailing
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "a voter cannot save, check or delete backups"
              description: "`store status` shows the reason."
  - name: StoreBackupIncomplete
    interval: 1m
    input_series:
      - series: 'store_backup_incomplete{job="store",instance="n1"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 20m
        alertname: StoreBackupIncomplete
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "the continuous backup has a gap"
              description: "`store doctor` names the revisions that cannot be restored."
  - name: StoreRegionCopyStale
    interval: 1m
    input_series:
      - series: 'store_region_copy_stale{job="store",instance="n1",source="us",store_namespace="shop",part="services"}'
        values: '1x10'
      - series: 'store_region_copy_stale{job="store",instance="n1",source="ap",store_namespace="shop",part="services"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: StoreRegionCopyStale
        exp_alerts:
          - exp_labels:
              job: store
              part: services
              severity: warning
              source: us
              store_namespace: shop
            exp_annotations:
              summary: "the copy from region us is stale"
              description: "`store region status` shows its age and the cause."
  - name: StoreServiceFailingOver
    interval: 1m
    input_series:
      - series: 'store_services_failing_over{job="store",instance="n1"}'
        values: '2x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: StoreServiceFailingOver
        exp_alerts:
          - exp_labels:
              job: store
              severity: warning
            exp_annotations:
              summary: "callers are sent to another region or a standby"
              description: "`store region status` names the services."
  - name: StoreHasProblems
    interval: 1m
    input_series:
      - series: 'store_problems{job="store",instance="n1"}'
        values: '1x120'
      - series: 'store_problems{job="store",instance="n2"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 60m
        alertname: StoreHasProblems
        exp_alerts:
          - exp_labels:
              instance: n1
              job: store
              severity: warning
            exp_annotations:
              summary: "n1 reports a problem"
              description: "`store status` shows the details."
