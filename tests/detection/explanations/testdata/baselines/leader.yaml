# lines BUG=leader --faults 'brief: 1s cut leader of invoices-0 | rest for 15s'

- id: 1664de93
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: setting, file: app.py, call: '"""Copies orders to invoices. With BUG=leader it waits only for the leader: acks=1."""'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  step: log
  cause: weak-acks
  situations:
    - 'brief: 1s cut leader of invoices-0 | rest for 15s'
  unproven: true
  needs: [peer-fails]
  seed: 1
  version: 4 # of 1664de93
  observed: [unreplicated]
  faults: 'brief: 1s cut leader of invoices-0 | rest for 15s'
