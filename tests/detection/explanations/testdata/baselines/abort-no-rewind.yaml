# abort-no-rewind FIXED=0 --faults 'brief: 0.85s deny write to app-1 for 60s'

- id: 086f1795
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: handler, function: <module>, file: transact.py, call: retrying(invoices.commit_transaction)}]
  promise: once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  cause: dropped-after-error
  situations:
    - 'brief: 0.85s deny write to app-1 for 60s'
  unproven: true
  needs: [peer-refuses]
  seed: 1
  version: 4 # of 086f1795
  observed: [failed]
  faults: 'brief: 0.85s deny write to app-1 for 60s'
