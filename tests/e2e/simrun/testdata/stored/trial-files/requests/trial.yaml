# A service that responds before Kafka has the record.
services:
  api:
    command: sh start.sh {{port}}
    port: 8080
load:
  - service: api
    request: POST /orders
    body: {order: "{{id}}"}
    headers: {Content-Type: application/json}
promises:
  - at-least-once: {from: requests, topic: orders}
faults: 2s kill api-1 before send for 1s
