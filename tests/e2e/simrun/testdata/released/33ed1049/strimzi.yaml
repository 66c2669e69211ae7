# A shop: three controllers, three brokers, everything on ephemeral volumes.
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: shop
spec:
  kafka:
    version: 4.3.0
    metadataVersion: 4.3-IV0
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
    listeners:
      - {name: plain, port: 9092, type: internal, tls: false}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: ctl
  labels: {strimzi.io/cluster: shop}
spec:
  replicas: 3
  roles: [controller]
  storage: {type: ephemeral}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: data
  labels: {strimzi.io/cluster: shop}
spec:
  replicas: 3
  roles: [broker]
  storage:
    type: jbod
    volumes:
      - {id: 0, type: ephemeral, kraftMetadata: shared}
      - {id: 1, type: ephemeral}
