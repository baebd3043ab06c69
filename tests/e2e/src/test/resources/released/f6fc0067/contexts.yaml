# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:12239"
    token: "stt_t7kqPIPkwApxpeviZwepnx_dFp3wChDBy5z0Wi9TMDg"
