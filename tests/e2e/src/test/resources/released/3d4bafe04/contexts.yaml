# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:12845"
    token: "stt_1qgNKXP5fCMvgIq5WwMK9C_L0XB5YY109ldS5UAIYPU"
