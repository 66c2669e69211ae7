# The keys of topics, brokers, services and loads. Each script ends with an error if a key has lost its meaning.
topics:
  orders: {partitions: 2, replicas: 2, config: {min.insync.replicas: 1}}
  invoices: {partitions: 1}
  refunds: {}
kafka:
  brokers: 2
  release: 4.3
  config: {offsets.topic.num.partitions: 2}
schema_registry: {orders-value: order.avsc}
services:
  migration:
    command: [sh, -c, "echo migrated"]
    restart: "no"
  cache:
    command: |
      test -d data/base || mkdir data/base
      echo warm
      exec ../app -service api
    port: 6379
    volumes: [data]
    ready: {line: "^warm$"}
    restart: on-failure
    faults: false
  search:
    command: ../app -service api
    port: 9200
    ready: {command: "true"}
  billing:
    command: sh start.sh {{machine}} {{replica}} {{brokers}}
    working_dir: work
    replicas: 1
    environment:
      CACHE: "{{cache.host}}:{{cache.port}}"
      ENDPOINT: "{{endpoint}}"
      REGISTRY: "{{registry}}"
      CA: "{{ca}}"
      GIVEN: ${RELEASED_VARIABLE}
      DEFAULT: ${RELEASED_UNSET:-fallback}
      DOLLAR: 5$$
      NUMBER: 7
    depends_on: [migration, cache, search]
    restart: always
    stop_grace_period: 5s
load:
  - topic: orders
    key: "{{key}}"
    keys: 3
    rate: 5
    value: {order: "{{id}}", cents: {{n}}, ref: "{{uuid}}", some: {{random}}, at: "{{time}}", ms: {{ms}}}
    headers: {trace: "t-{{n}}"}
  - {topic: refunds}
promises:
  - at-least-once: {from: orders, topic: invoices, by: header trace, as: header trace}
  - once: {from: orders, topic: invoices, by: field order, as: field order}
  - at-most-once: {from: orders, topic: invoices, by: value, as: value}
  - in-order-by-key: {from: orders, topic: invoices}
  - within: 2m
  - no-crash-loop
  - no-endless-rebalancing
faults: deployments
rounds: 1
