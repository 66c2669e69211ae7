package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine/kafka/ondemand"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// Requests of clients, brokers and controllers get retriable errors, and all guarantees hold.
func TestRefusedRequestsAreRetried(t *testing.T) {
	t.Parallel()
	p, err := cluster.Draw(1, cluster.Options{Scenario: "elections", For: 10 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	p.Faults, err = faults.Parse(`
		3s refuse produce at rest with NOT_ENOUGH_REPLICAS for 2s
		4s refuse fetch at rest with UNKNOWN_LEADER_EPOCH for 2s
		5s refuse heartbeat at rest with REQUEST_TIMED_OUT for 2s
		6s refuse quorum-fetch at rest with UNKNOWN_SERVER_ERROR for 2s`)
	if err != nil {
		t.Fatal(err)
	}
	r := cluster.Run(p, cluster.RunOptions{})
	if r.Failed() {
		t.Error(r.Sentence())
	}
	for _, f := range p.Faults {
		if !r.Reached("refuse." + f.Class) {
			t.Errorf("%v: no request was refused", f)
		}
	}
	p.Faults[0].Error = "MESSAGE_TOO_LARGE"
	if err := p.Validate(); err == nil || !strings.Contains(err.Error(), "NOT_ENOUGH_REPLICAS") {
		t.Errorf("an error that is not retriable: %v", err)
	}
}

func TestEveryClassOfRequestsHasRetriableErrors(t *testing.T) {
	for _, c := range plan.HoldClasses {
		list := plan.RetriableErrors(c.Name)
		if len(list) == 0 && !slices.Contains([]string{"api-versions", "describe-log-dirs", "sasl-handshake", "sasl-authenticate", "envelope"}, c.Name) {
			t.Errorf("%s has no errors", c.Name)
		}
		for _, name := range list {
			if ondemand.ErrorCode(name) == 0 {
				t.Errorf("%s: unknown error %s", c.Name, name)
			}
		}
	}
}

func TestClientsGetOnlyErrorsOfTheirRequests(t *testing.T) {
	for _, c := range plan.RefusedClasses() {
		for kind := plan.AfterEffect; kind < plan.ErrorKinds; kind++ {
			for _, name := range plan.Errors(c.Name, kind) {
				if !slices.Contains(ondemand.Possible(c.Key), name) {
					t.Errorf("Kafka does not return %s for %s", name, c.Name)
				}
			}
		}
	}
	for line, want := range map[string]string{
		"one-produce-answer of t-0 from c1, c2 with any":    "",
		"fetch of t from c1 with CORRUPT_MESSAGE":           "",
		"fetch from c1 with OFFSET_OUT_OF_RANGE":            "possible are NOT_LEADER",
		"offset-commit from c1 with UNKNOWN_MEMBER_ID":      "possible are COORDINATOR",
		"offset-commit of t-0 from c1 with NOT_COORDINATOR": "possible are UNKNOWN_TOPIC",
		"produce-answer from c1 with NOT_ENOUGH_REPLICAS":   "possible are NOT_ENOUGH_REPLICAS_AFTER_APPEND",
		"join-group of t from c1 with any":                  "leave out: of t",
		"fetch-answer from c1 with any":                     "leave out -answer",
		"vote from c1 with any":                             "possible are produce",
	} {
		line = "refuse " + line + " for 1s"
		f, err := faults.ParseFault("1s " + line)
		if err != nil || f.String() != line {
			t.Fatalf("%s is read as %v: %v", line, f, err)
		}
		_, err = plan.RefusalOf(f)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestErrorsThatLibrariesNeedNotRetryComeOnlyByName(t *testing.T) {
	for class, name := range map[string]string{"fetch": "UNKNOWN_TOPIC_ID", "sync-group": "COORDINATOR_LOAD_IN_PROGRESS", "offset-commit": "REQUEST_TIMED_OUT"} {
		named, err := plan.RefusalOf(faults.Fault{Class: class, Error: name})
		drawn, _ := plan.RefusalOf(faults.Fault{Class: class, Error: faults.AnyError})
		if err != nil || named.Kind <= plan.AfterEffect || slices.Contains(drawn.Errors, name) {
			t.Errorf("%s of %s has the kind %d (%v), and any is one of %v", name, class, named.Kind, err, drawn.Errors)
		}
	}
}
