spring:
  application.name: payments
  config.import: "store:,store:shared/limits.yml"
  profiles.group.laptop: offline
store:
  config.patience: 200ms
---
spring.config.activate.on-profile: document
store.enabled: false
