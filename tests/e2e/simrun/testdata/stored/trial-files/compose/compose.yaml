# x-trial at the top and in services. The service billing ends unless it has the variables of all places.
services:
  kafka:
    image: apache/kafka:3.9.1
    environment:
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
  billing:
    build: .
    environment: {KAFKA_BOOTSTRAP_SERVERS: "kafka:9092", OF_COMPOSE: 1}
    depends_on: [kafka, mail]
    x-trial:
      command: sh start.sh
      environment: {OF_SERVICE: 2}
      replicas: 1
  mail:
    build: mail
  store:
    build: store
    profiles: [stores]
    x-trial: {command: ../app -service counter, port: 7000, faults: false}
x-trial:
  profiles: [stores]
  leave_out: [mail]
  topics: [orders, invoices]
  services:
    billing: {environment: {OF_TOP: 3}, depends_on: [store]}
  load: {topic: orders}
  promises: [once: {topic: invoices}]
  faults: none
