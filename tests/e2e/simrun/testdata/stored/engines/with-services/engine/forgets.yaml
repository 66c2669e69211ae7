# A description with services. This broker needs its store for each start, and then deletes its records.
max_brokers: 1
durability: sync
services:
  store: {command: "simrun serve --listen 0.0.0.0:9000 --advertise store --data data", port: 9000, volumes: [data]}
  setup: {command: "simrun wait store:9000", depends_on: [store]}
node:
  start: >-
    simrun wait $STORE || exit 1; rm -f {{.Data}}/t-0/*;
    exec simrun serve --config {{.Config}}/server.properties --cluster-id {{.ClusterID}}
  environment: {STORE: "store:9000"}
  files:
    server.properties: |
      node.id={{.ID}}
      log.dirs={{join .Volumes ","}}
      process.roles=broker,controller
      listeners=PLAINTEXT://{{.Host}}:{{.Port}},CONTROLLER://{{.Host}}:{{.ControllerPort}}
      controller.listener.names=CONTROLLER
      controller.quorum.voters={{.ID}}@{{.Host}}:{{.ControllerPort}}
      {{range $key, $value := .Settings}}{{$key}}={{$value}}
      {{end}}
