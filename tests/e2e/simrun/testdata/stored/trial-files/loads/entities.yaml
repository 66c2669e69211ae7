# The service copies only requests, so a payment has an effect only if it has the id of a request.
services:
  api: {command: ../app -service api, port: 8080, replicas: 1}
load:
  - {request: POST /orders, body: "{{uuid}}", entity: order}
  - {topic: payments, key: "{{uuid}}", entity: order, after: 1s}
promises: [at-least-once: {from: payments, topic: orders}]
faults: none
