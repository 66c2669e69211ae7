# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- accepted: the loss is known
  trial: billing.yaml
  kind: lost
  promise: at-least-once from orders to invoices
  service: app
  step: release
  cause: early-release
  needs: [replica-ends]
  code: {commit: ['.../main.go']}
  found-by: 'app: kill after commit'
  seed: 1
  faults: 'brief: 0.892s kill app-1 after commit for 1s'
