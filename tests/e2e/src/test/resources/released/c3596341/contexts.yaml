# Written by `store context` and `store login`. It holds tokens.
current: "ci"
contexts:
  ci:
    endpoints: "127.0.0.1:16404"
    token: "stt_jySGGchaAj0gEfUwLUwBFj4sZQARVsvTAeYePMEtGFw"
