# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 8dc37a11
  accepted: known
  trial: orders to /charge
  kind: repeated
  at: [{role: call, function: charge, file: main.go, call: 'r, err := http.Post(os.Getenv("ENDPOINT_URL")+"/charge", "text/plain", bytes.NewReader(m.Value))'}]
  promise: once from orders to calls /charge
  service: app
  harm: wrong-effect
  found-by: 'app: kill before commit'
  cause: not-idempotent
  situations:
    - 'app: kill before commit'
    - 'app: pause beyond the session before commit'
    - 'app: responses of endpoint are lost'
  needs: [replica-ends]
  seed: 1
  faults: 'brief: 1.85s kill app-1 before commit for 1s'
