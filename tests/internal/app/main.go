// Command app is the service that the suites give to simrun try. Package testapp describes its arguments.
package main

import (
	"log"

	"trial/sim/testkit/testapp"
)

func main() {
	testapp.RunIfAsked()
	log.Fatalf("the first argument must select a service, such as %s", testapp.Service)
}
