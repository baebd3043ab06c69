store.enabled: false
