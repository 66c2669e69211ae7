# A service that does not sync the file in its volume.
services:
  db:
    command: ../app -service file
    replicas: 1
    volumes: [data]
load: [{topic: orders}]
promises:
  - at-least-once: {rows: ../app -service rows, on: db}
faults: 2s power db-1 after commit for 1s
