folder: ../../engine
mistake:
    id: 81183c14
    trial: forgets.yaml
    kind: L3
    subject: missing
    promise: record lost
    needs: [crash, delay]
    seed: 1
saved-in: /ci/billing/simrun-logs/mistakes
home: engine
