# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 3a7a7fab
  accepted: known
  trial: order.yaml
  kind: reordered
  promise: in-order-by-key from orders to invoices
  service: app
  harm: wrong-effect
  found-by: 'app: its records do not arrive, and then the replica is killed'
  situations:
    - 'app: its records do not arrive, and then the replica is killed'
  needs: [peer-fails, replica-ends]
  seed: 1
  faults: 'brief: 1.021s hold produce from app-1 for 7s; 7.521s reset app-1 | rest; 7.521s kill app-1 for 1s'

- id: 6a50dacd
  accepted: known
  trial: order.yaml
  kind: reordered
  promise: in-order-by-key from orders to invoices
  service: app
  harm: wrong-effect
  found-by: 'app: a pause beyond the session before send, and the load ends during it'
  cause: works-after-revocation
  situations:
    - 'app: a backlog after downtime'
    - 'app: a pause beyond the session before send, and the load ends during it'
  unproven: true
  needs: [load, replica-ends]
  seed: 1
  faults: 'brief: 0.56s burst for 0.06s; 0.59s pause app-2 before send for 18s; 5.56s burst for 0.1s; 17.56s end-load'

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
