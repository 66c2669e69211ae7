# A shop whose services log in with passwords and certificates.
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: shop
spec:
  kafka:
    version: 4.3.0
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
    listeners:
      - {name: scram, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}
      - {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}
    authorization:
      type: simple
      superUsers: [CN=admin]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: all
  labels: {strimzi.io/cluster: shop}
spec:
  replicas: 3
  roles: [controller, broker]
  storage: {type: persistent-claim, size: 10Gi}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata:
  name: orders
  labels: {strimzi.io/cluster: shop}
spec:
  partitions: 3
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata:
  name: invoices
  labels: {strimzi.io/cluster: shop}
spec:
  partitions: 2
---
apiVersion: v1
kind: Secret
metadata:
  name: passwords
stringData:
  checkout: only-an-example
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: checkout
  labels: {strimzi.io/cluster: shop}
spec:
  authentication:
    type: scram-sha-512
    password:
      valueFrom:
        secretKeyRef: {name: passwords, key: checkout}
  authorization:
    type: simple
    acls:
      - resource: {type: topic, name: orders}
        operations: [Write]
  quotas:
    producerByteRate: 1048576
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: billing
  labels: {strimzi.io/cluster: shop}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
      - resource: {type: topic, name: orders}
        operations: [Read]
      - resource: {type: group, name: billing, patternType: prefix}
        operations: [Read]
      - resource: {type: topic, name: invoices}
        operations: [Write]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: auditor
  labels: {strimzi.io/cluster: shop}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - resource: {type: topic, name: "*"}
        operations: [Read]
      - resource: {type: topic, name: orders}
        operations: [Read]
        type: deny
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: admin
  labels: {strimzi.io/cluster: shop}
spec:
  authentication: {type: tls}
