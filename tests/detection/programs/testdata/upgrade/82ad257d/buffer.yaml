# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: a2930f8e
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: commit, function: commit, file: main.go, call: 'c.CommitRecords(context.Background(), done...)'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  found-by: 'app: kill after commit'
  step: release
  cause: early-release
  situations:
    - 'app: a backlog after downtime'
    - 'app: its records do not arrive, and then the replica is killed'
    - 'app: kill after commit'
    - 'app: kill before commit'
    - 'app: kill before send'
    - 'app: partitions are added'
    - 'app: partitions move away and come back'
  needs: [replica-ends]
  seed: 1
  faults: 'brief: 0.892s kill app-1 after commit for 1s'
