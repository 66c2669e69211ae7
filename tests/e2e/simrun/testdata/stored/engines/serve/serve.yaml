# Each node is a process of "simrun serve".
kafka: "4.3"
metadata: kraft
logs: kafka
node:
  start: simrun serve --config {{.Config}}/server.properties --cluster-id {{.ClusterID}}
  files:
    server.properties: |
      node.id={{.ID}}
      log.dirs={{join .Volumes ","}}
      {{if .Rack}}broker.rack={{.Rack}}{{end}}
      process.roles={{if .Broker}}broker{{if .Controller}},{{end}}{{end}}{{if .Controller}}controller{{end}}
      listeners={{if .Broker}}PLAINTEXT://{{.Host}}:{{.Port}}{{if .Controller}},{{end}}{{end}}{{if .Controller}}CONTROLLER://{{.Host}}:{{.ControllerPort}}{{end}}
      controller.listener.names=CONTROLLER
      controller.quorum.voters={{range $i, $v := .Voters}}{{if $i}},{{end}}{{.ID}}@{{.Host}}:{{$.ControllerPort}}{{end}}
      {{range $key, $value := .Settings}}{{$key}}={{$value}}
      {{end}}
