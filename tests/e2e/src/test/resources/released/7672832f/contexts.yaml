# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:12424"
    token: "stt_nWTE-z9Or3j9Ei74I3B-7iQzRGA_bf6Sebdk9z5ctjU"
