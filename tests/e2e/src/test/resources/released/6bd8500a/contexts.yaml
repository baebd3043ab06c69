# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:15530"
    token: "stt_u9qryPbuOoeAeClq5qGM1y8DY8rTUggjY4yaspRHXJQ"
