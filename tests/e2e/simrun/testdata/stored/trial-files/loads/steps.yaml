# A service that responds before Kafka has the record.
services:
  shop: {command: ../app -service api shop early, port: 8080, replicas: 1}
load:
  service: shop
  key: "{{order}}"
  steps:
    - {request: POST /users/ann, once: true, take: {token: field token, type: header Content-Type, all: body}}
    - {request: POST /users/ann, status: [409]}
    - {request: POST /orders, headers: {Authorization: "Bearer {{token}}"}, body: {user: {{token}}}, take: {order: field id}}
    - {request: "GET /orders/{{order}}", wait: 100ms, until: {field paid: true}, timeout: 2s}
promises: [at-least-once: {from: requests, topic: orders}]
faults: "brief: 0s kill shop-1 before send for 1s"
