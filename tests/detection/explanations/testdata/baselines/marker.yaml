# lines BUG=marker --replicas 1 --faults 'brief: 1s kill app-1 before send for 1s'

- id: ac771825
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: acknowledgement, function: <module>, file: app.py, call: orders.store_offsets(order)}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  situations:
    - 'brief: 1s kill app-1 before send for 1s'
  needs: [replica-ends]
  seed: 1
  version: 4 # of ac771825
  observed: [consumed]
  faults: 'brief: 1s kill app-1 before send for 1s'
