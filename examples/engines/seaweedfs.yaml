durability: store
max_brokers: 1
services:
  store:
    command: weed server -dir=/tmp -ip=store -master.peers=none -master.telemetry=false -filer -mq.broker
    environment: {WEED_MASTER_VOLUME_GROWTH_COPY_1: 1}
  registry: {command: /usr/bin/python3 -m http.server 8081 -b registry -d registry, faults: false}
node:
  port: 9093
  start: weed mq.kafka.gateway -ip={{.Host}} -port={{.Port}} -master=store:9333 -schema-registry-url=http://registry:8081
