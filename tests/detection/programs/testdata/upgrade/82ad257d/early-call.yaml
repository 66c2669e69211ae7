# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.

- id: 75b5eeab
  accepted: known
  trial: orders to /charge
  kind: lost
  promise: at-least-once from orders to calls /charge
  service: app
  harm: silent-loss
  found-by: 'app: kill after commit'
  step: release
  cause: early-release
  situations:
    - 'app: a kill during the recovery from a kill'
    - 'app: endpoint is away, and then the replica is killed'
    - 'app: endpoint is away, and then the replica is stopped'
    - 'app: endpoint refuses one call, and then the replicas are killed'
    - 'app: endpoint refuses, and then the partitions move'
    - 'app: endpoint refuses, and then the replica is killed'
    - 'app: endpoint refuses, and then the replica is stopped'
    - 'app: kill after commit'
    - 'app: kill before call to endpoint'
    - 'together: an earlier restart + bursts of load + refused fetches and commits + one replica is killed'
    - 'together: bursts of load + lost responses + all replicas restart + the load ends'
    - 'together: bursts of load + lost responses + refused calls + a broker restarts + one replica restarts + the load ends'
    - 'together: lost responses + refused fetches and commits + a broker is killed + one replica is killed + the load ends'
    - 'together: refused calls + a broker is killed + one replica is killed + the load ends'
  unproven: true
  needs: [replica-ends]
  seed: 1
  faults: 'brief: 0.892s kill app-1 after commit for 1s'
