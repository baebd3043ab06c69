# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:14277"
    token: "stt_-wTqQuS0rD2UNIz7YuV-iKSy35WpL_O38jdNGyxl9LY"
