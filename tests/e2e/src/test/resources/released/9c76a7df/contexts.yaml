# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:14101"
    token: "stt_AN2MakQtNKuBQG-CbmkZYB2mg4ntfQS9F8lpyrDCYyQ"
