# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:12393"
    token: "stt_ey7vdQFjnzXOygHLz7yXBbUWA8N-hGjTH630NWo4oEk"
