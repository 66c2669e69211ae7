# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 9632f8be
  accepted: known
  trial: orders to invoices
  kind: lost
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  found-by: 'app: kill after commit'
  step: release
  cause: early-release
  situations:
    - 'app: its records do not arrive, and then the replica is killed'
    - 'app: kill after commit'
    - 'app: kill before send'
    - 'app: kill in a window'
  needs: [replica-ends]
  under: [[replica-ends]]
  seed: 1
  faults: 'brief: 0.892s kill app-1 after commit for 1s'
