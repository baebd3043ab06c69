# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:13261"
    token: "stt_Q7J06Nc7IFlKs7ae8bmuwJpxOghmjgrBMwBC6KqVhEE"
