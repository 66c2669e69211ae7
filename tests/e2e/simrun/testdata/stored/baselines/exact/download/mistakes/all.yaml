folder: ../..
mistakes:
    - id: 17e66fda
      trial: billing.yaml
      kind: lost
      at: [{role: commit, file: '.../main.go', call: 'if err := cl.CommitRecords(context.Background(), orders...); err != nil {'}]
      promise: at-least-once from orders to invoices
      service: app
      harm: silent-loss
      found-by: 'app: kill after commit'
      step: release
      cause: early-release
      situations:
        - 'app: kill after commit'
      needs: [replica-ends]
      seed: 1
      faults: 'brief: 0.892s kill app-1 after commit for 1s'
saved-in: /ci/billing/simrun-try/mistakes
home: .
