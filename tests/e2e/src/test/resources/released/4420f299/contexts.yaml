# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:13914"
    token: "stt_xCW5Zkw5aQXC41q4oyYhV1KIZiVvbJDrHUr4FYLo3ZQ"
