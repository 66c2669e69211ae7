// Package load sends the loads of a run: records, requests, sequences of steps, and executions of the user's command. It keeps
// what was sent and acknowledged, and applies the events that change a load.
//
// Not here: the templates of loads (spec), and when a run sends (try).
package load
