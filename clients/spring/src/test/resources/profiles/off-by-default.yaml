spring.config.import: "store:"
store:
  enabled: false
  config.patience: 200ms
---
spring.config.activate.on-profile: prod
store.enabled: true
