# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 17e66fda
  accepted: the loss is known
  trial: billing.yaml
  kind: lost
  at: [{role: commit, file: '.../main.go', call: 'if err := cl.CommitRecords(context.Background(), orders...); err != nil {'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  found-by: 'app: kill after commit'
  step: release
  cause: early-release
  situations:
    - 'app: kill after commit'
  unproven: true
  needs: [replica-ends]
  under: [[replica-ends]]
  seed: 1
  version: 5 # of 17e66fda
  observed: [consumed]
  faults: 'brief: 0.892s kill app-1 after commit for 1s'
