# kfake, the broker for tests of franz-go. From the root of the repository:
#   go install -C examples/engines/kfake    # it must be on the PATH
#   simrun run --engine examples/engines/kfake.yaml --rounds 2
# Nearly all seeds fail, mostly in these ways. plans/README.md has the others, each with its plan.
#   L2        after a crash it has forgotten the sequence numbers, so it writes retries again
#   T1        after a crash it aborts transactions without a marker, so the next commit makes their records visible
#   G5, EXIT  a group with members of both protocols has two owners for a partition, and panics after a crash
max_brokers: 1 # its brokers share one process
durability: sync # kfake/main.go sets SyncWrites
node:
  start: >-
    kfake -listen {{.Host}}:{{.Port}} -data {{.Data}}
    {{range $key, $value := .Settings}} {{quote (print $key "=" $value)}}{{end}}
