service: shop
timeout: 500ms
retry: {attempts: 3, on: [unavailable]}
subsets:
  stable: {version: 1}
  canary: {version: 2}
routes:
  - name: testers
    match: {headers: {x-canary: yes}}
    target: {subset: canary}
  - name: all
    targets:
      - {subset: stable, weight: 95}
      - {subset: canary, weight: 5}
