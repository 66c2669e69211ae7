# The other keys of a description. This broker deletes its records at each start.
kafka: "4.0"
metadata: requests
logs: own
max_brokers: 1
node:
  format: echo {{quote .ClusterID}} >{{.Data}}/formatted
  formatted: formatted
  start: >-
    test -s {{.Data}}/formatted || exit 1; rm -f {{.Data}}/t-0/*;
    exec simrun serve --config {{.Config}}/server.properties --cluster-id {{.ClusterID}}
  ready: serving
  stop: SIGINT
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
