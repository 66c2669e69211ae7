# pool-commit FIXED=0 --faults 'brief: 1.599s stall app-1 before line main.go:22 for 9s; 9.099s kill app-1 for 1s'

- id: 0b220b66
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: acknowledgement, function: main.func, file: main.go, call: client.MarkCommitRecords(order) // the mistake}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  situations:
    - 'brief: 1.599s stall app-1 before line main.go:22 for 9s; 9.099s kill app-1 for 1s'
  needs: [replica-ends]
  seed: 1
  version: 4 # of 0b220b66
  observed: [consumed]
  faults: 'brief: 1.599s stall app-1 before line main.go:22 for 9s; 9.099s kill app-1 for 1s'
