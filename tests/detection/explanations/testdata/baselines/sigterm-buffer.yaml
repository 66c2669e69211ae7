# sigterm-buffer FIXED=0 --faults 'brief: 1.199s stop app-2 for 4s'

- id: 6c6f6b6d
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: unusual, function: <module>, file: buffered.py}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  situations:
    - 'brief: 1.199s stop app-2 for 4s'
  needs: [replica-ends]
  seed: 1
  version: 4 # of 6c6f6b6d
  observed: [consumed]
  faults: 'brief: 1.199s stop app-2 for 4s'

- id: "89066e85"
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: commit, function: commit, file: '.../kit.py', call: orders.commit(asynchronous=False)}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  situations:
    - 'brief: 1.199s stop app-2 for 4s'
  needs: [replica-ends]
  seed: 1
  version: 4 # of 89066e85
  observed: [consumed]
  faults: 'brief: 1.199s stop app-2 for 4s'
