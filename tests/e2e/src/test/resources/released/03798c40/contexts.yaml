# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:25933"
    token: "stt_FPM5a5Ai0or_7Uyl2j9DZViK1TW1I_AaMarOStiK-bU"
