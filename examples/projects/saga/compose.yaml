x-service: &service
  build: services
  restart: always
  environment:
    BROKERS: kafka:9092
    DATABASE: host=db user=postgres password=example connect_timeout=5 tcp_user_timeout=10000 keepalives_idle=5
    FIXED: ${FIXED:-}
  depends_on:
    register: {condition: service_completed_successfully}

services:
  orders:
    <<: *service
    command: orders.py
    ports: ["8080:8080"]
  payments:
    <<: *service
    command: payments.py
  stock:
    <<: *service
    command: stock.py

  db:
    image: postgres:15
    restart: always
    command: postgres -c wal_level=logical -c shared_buffers=16MB
    environment: {POSTGRES_PASSWORD: example}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    healthcheck: {test: pg_isready -h localhost -U postgres, start_period: 1m, start_interval: 1s}

  debezium:
    build: connect
    restart: always
    healthcheck: {test: "curl -fs http://localhost:8083/connectors", start_period: 2m, start_interval: 3s}
    depends_on:
      db: {condition: service_healthy}
      kafka: {condition: service_started}
  register:
    build: connect
    command: "curl -fsS -X PUT -H 'Content-Type: application/json' -d @outbox.json http://debezium:8083/connectors/outbox/config"
    restart: on-failure
    depends_on:
      debezium: {condition: service_healthy}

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

x-trial:
  load:
    - service: orders
      request: POST /orders
      keys: 5
      body: '{"id": "{{id}}", "customer": "{{key}}", "quantity": {{random}}}'
