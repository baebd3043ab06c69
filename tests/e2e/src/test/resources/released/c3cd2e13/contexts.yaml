# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:12448"
    token: "stt_h0t1UBgfDIbv8Onh_oSGmGBFUh2qHQ_ZN6tgqgJJlwQ"
