# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 48517f7a
  accepted: known
  trial: orders to /charge
  kind: crash
  subject: panic of main.go
  service: app
  found-by: 'app: endpoint responds with 429'
  seed: 1
  faults: 'brief: 0.918s refuse call at endpoint with 429 for 3s'
