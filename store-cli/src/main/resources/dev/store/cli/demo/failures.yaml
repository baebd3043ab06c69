# The checks of the instances in services.yaml that do not pass.
- instance: inventory-2
  check: database
  status: HEALTH_STATUS_CRITICAL
  output: "connection to 198.51.100.200:5432 refused; 12 attempts failed"
- instance: payments-3
  check: ready
  status: HEALTH_STATUS_WARNING
  output: "card processor p99 is 840 ms (limit: 500 ms)"
- instance: notifications-1
  check: ready
  status: HEALTH_STATUS_WARNING
  output: "mail queue holds 4,210 messages (limit: 1,000)"
