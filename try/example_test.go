package try_test

import (
	"context"
	"fmt"
	"log"
	"testing"

	"trial/try"
)

var t *testing.T // of the test around an example

func ExampleTest() {
	try.Test(t, try.Trial{Package: "../cmd/billing", In: "orders", Out: "invoices", Promises: []string{"once"}, Flags: []string{"--strict"}})
}

func ExampleTest_command() {
	try.Test(t, try.Trial{Command: "python3", Args: []string{"billing.py", "{{brokers}}"}, Flags: []string{"--faults=crashes"}})
}

func ExampleRun() {
	result, err := try.Run(context.Background(), try.Trial{File: "trial.yaml"})
	if err != nil {
		log.Fatal(err)
	}
	if f := result.Failure; f != nil {
		fmt.Println(f.Service, "has broken", f.Promise)
		fmt.Println(f.Replay)
	}
}
