# The trial ends at its first statement, because the service is no database.
services:
  db: {command: ../app -service counter, port: 5432, replicas: 1}
load: {service: db, database: shop, sql: "insert into outbox values ('{{id}}') returning n", take: {row: body}, key: "{{row}}"}
promises: [at-least-once: {topic: orders}]
faults: none
