# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 91448c30
  trial: stumbles.yaml
  kind: lost
  promise: at-least-once from orders to calls /charge
  service: app
  harm: silent-loss
  found-by: 'app: endpoint responds with 503; the fault ends at output "has failed"'
  step: release
  situations:
    - 'app: endpoint responds with 503; the fault ends at output "has failed"'
  needs: [peer-refuses]
  seed: 1
  version: 4 # of 91448c30
  observed: [consumed]
  faults: 'brief: 1.173s refuse call at endpoint with 503 until output "has failed" of app-1 within 10s'
