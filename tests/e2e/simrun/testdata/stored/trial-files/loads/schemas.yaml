# The promise finds its field only if the records are decoded with the right message.
services:
  billing: {command: ../app -service registry, replicas: 1}
load:
  - topic: orders
    schema: {file: order.proto, message: Order, subject: orders-value}
    key_schema: key.avsc
  - {topic: refunds, schema: refund.json, value: {id: "{{id}}"}}
promises: [once: {from: orders, topic: invoices, by: field order_id, as: field order_id}]
faults: none
