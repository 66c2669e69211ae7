# marker-first FIXED=0 --faults 'brief: 0.85s deny write to app-1 for 60s'

- id: "33104920"
  accepted: known
  trial: trial.yaml
  kind: lost
  at: [{role: unusual, function: send.delivered, file: '.../kit.py', call: 'if error:'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: store
  situations:
    - 'brief: 0.85s deny write to app-1 for 60s'
  needs: [peer-refuses]
  seed: 1
  version: 4 # of 33104920
  observed: [consumed]
  faults: 'brief: 0.85s deny write to app-1 for 60s'
