services:
  db:
    command: |
      test -d data/base || initdb -D data -U postgres
      exec postgres -D data -k /tmp
    stop_signal: SIGINT # at SIGTERM, PostgreSQL waits until its clients have left
    port: 5432
    volumes: [data]
    ready: {command: pg_isready -h localhost}
  schema:
    command: psql -h localhost -U postgres -c 'create table bookings (order_id text, body text, once text unique)'
    depends_on: [db]
    restart: "no"
  ledger:
    command: java -jar target/ledger.jar
    environment: {SPRING_PROFILES_ACTIVE: fixed}
    replicas: 2
    depends_on: [schema]
load:
  - topic: orders
promises:
  - once:
      rows: psql -h localhost -U postgres -Atc 'select order_id from bookings'
      on: db
