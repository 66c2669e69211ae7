// Package testapp (internal) has the services that the tests of simrun try run. The first argument selects a service, and further words
// select its habits and mistakes, as in "-service commit-first". tests/internal/app is the program.
//
// # Invariants
//
//   - a word keeps its meaning, because the files of earlier releases use it
//   - it imports no simulator, so the program is small and starts quickly
//
// Not here: examples for users (examples/programs, examples/mistakes).
package testapp

import (
	"fmt"
	"os"
	"time"
)

// The first arguments.
const (
	Service         = "-service"          // copies orders to invoices, unless a word gives it other work
	Batching        = "-batching-service" // may drop the rest of a batch
	Reacting        = "-reacting-service" // calls the endpoint, and retries
	Timed           = "-timed-service"    // reads the clock, and commits outside of a group
	Sink            = "-slow-sink"        // writes at the interval in its second argument
	Pod             = "-pod"              // has releases and a health check
	Inspect         = "-inspect"          // prints a line about group, orders or brokers
	GeneratedReader = "-generated-reader" // prints the processor's counter, and fails; only for Linux on amd64
)

var programs = map[string]func(testService){
	Service:  testService.run,
	Batching: testService.runBatching,
	Reacting: testService.runReacting,
	Timed:    testService.runTimed,
	Sink:     func(s testService) { s[1:].runSink(fatal(time.ParseDuration(s[0]))) },
	Pod:      testService.runPod,
	Inspect:  func(s testService) { fmt.Println(inspect(s[0])) },
}

// RunIfAsked runs the service that the arguments of this process select, and exits. It returns if they select none.
func RunIfAsked() {
	if len(os.Args) < 2 || programs[os.Args[1]] == nil {
		return
	}
	startAgent()
	programs[os.Args[1]](os.Args[2:])
	os.Exit(0)
}
