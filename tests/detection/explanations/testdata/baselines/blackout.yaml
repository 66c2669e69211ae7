# fetch-error FIXED=1 --faults 'brief: 1.5s power n1, n2, n3 for 2s'

- id: 67ed7855
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: commit, function: main, file: main.go, call: 'err := client.CommitRecords(context.Background(), orders...)'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: release
  situations:
    - 'brief: 1.5s power n1, n2, n3 for 2s'
  needs: [peer-fails]
  seed: 1
  version: 4 # of 67ed7855
  observed: [consumed]
  faults: 'brief: 1.5s power n1, n2, n3 for 2s'
