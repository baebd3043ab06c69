# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:17166"
    token: "stt_kcAwDU8V3I-mZYRunOP8gVfdZ1qhXYTvm6Dp78nXidM"
