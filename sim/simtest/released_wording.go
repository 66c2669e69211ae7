package simtest

import (
	"fmt"
	"strings"

	"trial/sim/cluster/run"
)

// Config.WantFailure must match what earlier releases printed, so this file is frozen. See promise.Released for violated guarantees.

// releasedLoss returns what releases printed for a run in which the brokers lost records.
func releasedLoss(r *run.Result) string {
	text := fmt.Sprintf("%d acknowledged records are lost, as the configuration permits", r.Lost)
	if r.Lost == 1 {
		text += "\n1 acknowledged record is lost, as the configuration permits"
	}
	for _, risk := range r.Risks {
		if run.Allows(risk, r) {
			risk.Effect = releasedRisks[risk.Setting]
			text += "\n  unsafe: " + risk.String()
		}
	}
	return text
}

var releasedRisks = map[string]string{
	"acks=0":                              "waits for no broker",
	"acks=1":                              "waits only for the leader",
	"replication factor 1":                "keeps the only copy in memory until it is synced",
	"min.insync.replicas=1":               "is Kafka's default, and lets the ISR shrink to the leader",
	"eligible.leader.replicas.version=0":  "lets the last in-sync replica lead again after it has lost data",
	"unclean.leader.election.enable=true": "lets a replica lead that lacks records",
}

// releasedWording pairs the phrases of this package's usage errors with older ones. These errors have no code, so they keep their
// words; TestUsageErrorsKeepTheirReleasedWords checks that.
var releasedWording = strings.NewReplacer(
	", so it tests nothing; pass this Effects to the service, or remove the check",
	", so it tests nothing; give the service the Effects with this name, or remove the promise",
	" checked nothing, because no record was acknowledged. If that is expected, set",
	" compares with no record, so it checks nothing: no record was acknowledged. If this can happen, set",
	"this fault's trigger or injection point never occurred, so it tests nothing; fix or remove it",
	"the trigger or the moment of this fault has not come, so it tests nothing; correct or remove it",
	"no fault hit a client in ", "no fault has hit a client in ",
	"so Config.Faults was not tested: ", "so they do not test what Config.Faults names: ",
	"before Calm, or use simtest.Brokers", "before Calm, or write simtest.Brokers",
	"the test runs no service; start one first", "the test has no service; start one before",
	"a client callback or a service's condition must not block, because it runs inside a simulation event",
	"a callback of a client or a condition of a service cannot wait, because it is part of an event",
	"in Live, call LiveCluster.Service", "in Live, call Service of the LiveCluster",
	" instances; it needs at least one", " replicas; it needs at least one",
	"the function called FailNow on a testing.T; call Cluster.Fatalf instead",
	"the function called FailNow of a testing.T; call Fatalf of the Cluster instead",
	" records failed, the last one with ", " records have failed, the last one with ",
	"go test's -timeout interrupted this run", "the -timeout of go test has ended this run before it had a result",
	"a test cleanup did not return within", "a cleanup of the test has not returned within",
	"the test process exited with ", "the process ended with ",
	"a goroutine waited for a mutex whose holder was waiting for a timer",
	"a goroutine has waited for a mutex whose owner waited for a time",
	"If its holder is waiting for a timer, only the deterministic runtime can continue",
	"If its owner waits for a time, only the deterministic runtime goes on",
	"Set go-metrics' metrics.UseNilMetrics = true in", "Set metrics.UseNilMetrics = true of go-metrics in",
	"Program was given ", "Program has got ",
	"cannot start the child process for a run", "the process for a run cannot be started",
	"runs everything in the test's own process", "runs everything in the process of the test",
	"the child process for a run exited (", "the process for a run ended (",
	"does the test call Live conditionally?", "does the test reach it only at times?",
	"a mutex that a killed process locked in", "a mutex that a killed process has locked in",
	"Do not block while holding a mutex that instances share", "Do not wait while you hold a mutex that replicas share",
	"all instances share kafka-go's default transport, whose connections die with the first process that used it",
	"all replicas share the default transport of kafka-go, whose connections end with the first process that has used it",
	"its instances and restarts share package variables", "its replicas and restarts share package variables",
	"if each process starts with fresh variables", "if each process begins with fresh ones",
	" did not call a blocking simtest method for ", " has not waited in a method of simtest for ",
	"virtual time stops until it responds", "virtual time stops while it has not responded",
	"no service reached a broker", "no service has reached a broker",
	" with the standard Go runtime, and the", " with Go's own runtime, and the",
	"created before the run, such as a package variable", "made before the run, as that of a package variable is",
	"NO VERDICT about the service, because ", "there is no verdict about the service, because ",
	"a Handler needs a consumer that polls automatically; remove", "a Handler is for a consumer that polls by itself; leave out",
	" polls and acknowledges automatically; ", " polls and acknowledges by itself; ",
)
