# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:13604"
    token: "stt_5JwevZQl2uohbsOPtA5JNn8XBiq5lII1dwP1pYYpSaA"
