apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: shop}
spec:
  kafka:
    version: 3.8.0
    replicas: 2
    storage: {type: persistent-claim, size: 10Gi}
    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}]
    config:
      inter.broker.protocol.version: "3.8"
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      num.io.threads: 2
      ssl.protocol: TLSv1.2
      create.topic.policy.class.name: example.Policy
  zookeeper:
    replicas: 1
    storage: {type: persistent-claim, size: 1Gi}
    config: {tickTime: 3000}
  entityOperator: {topicOperator: {}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata: {name: orders, labels: {strimzi.io/cluster: shop}}
spec: {partitions: 2, replicas: 2, config: {message.downconversion.enable: false}}
