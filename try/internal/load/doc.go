// Package load sends the workloads of a run: records, requests, sequences of steps, and executions of the user's
// command. It tracks what was sent and acknowledged, and applies the events that change a workload. If one part of an
// entity isn't acknowledged, its other parts need no output.
//
// # Commands
//
// Each execution gets its own machine, with the user's files and variables, and its file writes are discarded. With the
// key service, it runs as root in that image, with the repository but without the user's variables. Executions reach a
// service's instances in turn.
//
// Trial times one execution so that its writes meet the first fault. A command that works only once, or repeats its
// ids, runs once per scenario. The default rate drops for a command with more than ten writes, and concurrency drops to
// 1 if overlapping executions fail.
//
// Over HTTP/1 or Kafka, an execution is acknowledged if as many of its writes were accepted and rejected as without
// faults. GET counts as a write only if there is no other. Over TLS, gRPC or another protocol, it must also exit with
// 0, or print all its ids.
//
// Not here: workload templates (spec), and when a run sends (runner).
package load
