# Trial's image in place of apache/kafka, with one listener for containers and one for the host.
services:
  kafka:
    image: ${REPOSITORY}/trial:4.3.0
    ports: ["127.0.0.1:19477:9092"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INTERNAL://:29092,CONTROLLER://:9093,EXTERNAL://:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:29092,EXTERNAL://127.0.0.1:19477
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
    healthcheck: {test: [CMD, simrun, wait, "kafka:29092"], start_period: 10m, start_interval: 1s, interval: 10m}
  topics:
    image: ${REPOSITORY}/trial:4.3.0
    depends_on: {kafka: {condition: service_healthy}}
    command: kafka-topics.sh --bootstrap-server kafka:29092 --create --topic orders
