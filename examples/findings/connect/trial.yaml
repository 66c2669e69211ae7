services:
  db:
    command: |
      test -d data/base || initdb -D data -U postgres
      exec postgres -D data -k /tmp -p $PORT
    port: 5432
    volumes: [data]
    ready: {command: pg_isready -h localhost -p $PORT}
  app:
    command: java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn org.apache.kafka.connect.cli.ConnectStandalone worker.properties sink.properties
    environment: {DB_PORT: "{{db.port}}"}
    replicas: 1
    depends_on: [db]
load:
  topic: orders
  value: {schema: {type: struct, name: order, fields: [{field: id, type: string}]}, payload: {id: "{{id}}"}}
promises:
  - at-least-once: {rows: psql -h localhost -p $PORT -U postgres -Atc 'select id from invoices', on: db}
