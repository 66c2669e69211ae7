# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: a26ecd1c
  accepted: known
  trial: sum.yaml
  kind: wrong-result
  promise: sum from orders in invoices
  service: app
  harm: wrong-effect
  found-by: 'app: kill before send'
  situations:
    - 'app: a pause beyond the session before send, and the load ends during it'
    - 'app: its records do not arrive, and then the replica is killed'
    - 'app: kill before commit'
    - 'app: kill before send'
    - 'app: pause beyond the session before commit'
  needs: [replica-ends]
  seed: 1
  faults: 'brief: 0.809s kill app-1 before send for 1s'

- id: df9c2f1f
  accepted: known
  trial: sum.yaml
  kind: wrong-result
  promise: sum from orders in invoices
  service: app
  harm: wrong-effect
  found-by: 'app: its volume is full'
  situations:
    - 'app: its volume is full'
  needs: [peer-refuses]
  seed: 1
  faults: 'brief: 1.721s fulldisk app-1 for 8s'
