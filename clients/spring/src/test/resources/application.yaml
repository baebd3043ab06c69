spring:
  application.name: payments
  config.import: "store:"
store:
  discovery.address: 127.0.0.1
  discovery.shutdown-delay: 0
  # Build machines can be busy.
  config.patience: 60s
  timeout: 30s
  # Not an address, so that no test reaches a cluster that it has not started.
  endpoints: set by each test
