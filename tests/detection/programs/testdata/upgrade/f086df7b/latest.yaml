# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 115a7bcd
  accepted: known
  trial: orders to invoices
  kind: lost
  promise: at-least-once from orders to invoices
  service: app
  harm: standstill
  found-by: 'app: pause beyond the session before send'
  situations:
    - 'app: pause beyond the session before send'
    - 'together: bursts of load + lost responses + refused fetches and commits + a broker restarts + one replica restarts + the load ends'
  needs: [replica-ends, shapes]
  seed: 1
  faults: 'brief: 0s start-with 8 brokers; 0s start-with 30 partitions; 1.4s pause app-1 before send for 18s'

- id: 5991a920
  accepted: known
  trial: orders to invoices
  kind: lost
  promise: at-least-once from orders to invoices
  harm: silent-loss
  found-by: 'app: retention overtakes it during downtime'
  situations:
    - 'app: retention overtakes it during downtime'
  needs: [peer-refuses, replica-ends, time]
  seed: 1
  faults: 'brief: 0.853s refuse one-list-offsets from app-1 with NOT_LEADER_OR_FOLLOWER for 74s; 0.853s refuse one-list-offsets from app-1 with KAFKA_STORAGE_ERROR for 74s; 0.853s refuse one-list-offsets from app-1 with UNKNOWN_LEADER_EPOCH for 74s; 0.853s refuse one-list-offsets from app-1 with UNKNOWN_TOPIC_OR_PARTITION for 74s; 0.853s refuse one-list-offsets from app-1 with OFFSET_NOT_AVAILABLE for 74s; 0.853s stop app-1, app-2 for 6s; 3.853s delete-records'

- id: 814240cb
  accepted: known
  trial: orders to invoices
  kind: lost
  at: [{role: setting, file: '.../main.go', call: 'opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))'}]
  promise: at-least-once from orders to invoices
  service: app
  harm: silent-loss
  found-by: 'app: partitions are added'
  step: delivery
  cause: starts-at-end
  situations:
    - 'app: a backlog meets stalled links to the brokers'
    - 'app: a kill during a rebalance'
    - 'app: a kill during the recovery from a kill'
    - 'app: all brokers are away beyond the session'
    - 'app: clean stop after fetch'
    - 'app: its records do not arrive during a rebalance, and then the replica is killed'
    - 'app: large records meet stalled links to the brokers'
    - 'app: partitions are added'
    - 'together: bursts of load + lost responses + refused fetches and commits + a broker restarts + one replica restarts + the load ends'
    - 'together: lost responses + refused sends + a broker is killed + one replica is killed + the load ends'
    - 'together: refused fetches and commits + a broker is killed + one replica is killed + the load ends'
    - 'together: refused sends + a broker restarts + all replicas restart'
  needs: [operations, replica-ends]
  seed: 1
  faults: 'brief: 1.007s add-partitions; 6.007s stop app-1, app-2 for 1s'

- id: 9224d3c8
  accepted: known
  trial: orders to invoices
  kind: lost
  promise: at-least-once from orders to invoices
  service: app
  harm: standstill
  found-by: 'app: a backlog meets stalled links to the brokers'
  situations:
    - 'app: a backlog meets stalled links to the brokers'
  needs: [load, peer-fails, shapes]
  seed: 1
  faults: 'brief: 0s start-with 8 brokers; 0s start-with 30 partitions; 1.525s burst for 0.2s; 1.625s clog app-1 | rest for 35s'
