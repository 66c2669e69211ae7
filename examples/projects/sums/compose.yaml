services:
  sums:
    build: .
    restart: always
    environment:
      BROKERS: kafka:9092
      REGISTRY: http://schema-registry:8081
      FIXED: ${FIXED:-}
    volumes: ["checkpoints:/checkpoints"]
    depends_on: [kafka, schema-registry]

  schema-registry:
    image: confluentinc/cp-schema-registry:7.9.0
    environment:
      SCHEMA_REGISTRY_HOST_NAME: schema-registry
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: kafka:9092
    depends_on: [kafka]

  kafka:
    image: apache/kafka:4.4.0
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1

volumes:
  checkpoints:

x-trial:
  topics: [totals]
  load:
    - topic: payments
      schema: payment.avsc
      keys: 5
      value: '{"id": "{{id}}", "account": "{{key}}", "amount": {{random}}}'
