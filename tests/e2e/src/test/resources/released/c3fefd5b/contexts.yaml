# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:13811"
    token: "stt_FwnP2qNh3GALv4rrlIDvmcML7i4qkCh7BLJKwEZiXVo"
