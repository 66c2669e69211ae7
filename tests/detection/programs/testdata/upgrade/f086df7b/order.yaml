# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 6a50dacd
  accepted: known
  trial: order.yaml
  kind: reordered
  promise: in-order-by-key from orders to invoices
  service: app
  harm: wrong-effect
  found-by: 'app: pause beyond the session before commit'
  cause: works-after-revocation
  situations:
    - 'app: a backlog after downtime'
    - 'app: a pause beyond the session before send, and the load ends during it'
    - 'app: its records do not arrive, and then the replica is killed'
    - 'app: pause beyond the session before commit'
  unproven: true
  needs: [replica-ends]
  seed: 1
  faults: 'brief: 1.896s pause app-2 before commit for 18s'

- id: bcacafef
  accepted: known
  trial: order.yaml
  kind: reordered
  promise: in-order-by-key from orders to invoices
  service: app
  harm: wrong-effect
  found-by: 'app: it may not write for a minute'
  situations:
    - 'app: it may not write for a minute'
  needs: [peer-refuses]
  seed: 1
  faults: 'brief: 0.85s deny write to app-1 for 60s'
