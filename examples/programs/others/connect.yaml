# Kafka Connect writes the topic orders to a file, and that file to the topic copies.
services:
  connect:
    command: java -cp 'target/*' org.apache.kafka.connect.cli.ConnectStandalone worker.properties sink.properties source.properties
    replicas: 1
    volumes: [data]
load: {topic: orders}
promises:
  - at-least-once: {rows: cat data/orders.txt}
  - at-least-once: {topic: copies}
