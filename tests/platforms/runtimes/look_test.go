package runtimes

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/example"
)

func TestToolsLookIntoPostgreSQLAndAJVM(t *testing.T) {
	dir := example.Build(t, "examples/programs/spring", example.Maven)
	const count = `psql -h localhost -U postgres -Atc "select count(*) from bookings"`
	out, err := example.Shell(t, dir, "exec simrun try trial.yaml --faults calm --at 22s,end --on ledger-1 --exec '"+count+"; jcmd 100 Thread.print; sleep 10; "+count+"'")
	counts := regexp.MustCompile(`(?m)^\d+$`).FindAllString(out, -1)
	if err != nil || len(counts) != 4 || counts[0] != counts[1] || len(slices.Compact(counts)) != 2 || strings.Count(out, "Full thread dump") != 2 {
		t.Errorf("want a dump between two equal counts at each moment: %v\n%s", err, out)
	}
}

func TestAJVMThatStandsStillShowsItsStacks(t *testing.T) {
	out, _ := example.Shell(t, example.Build(t, "examples/programs/java", example.Maven), "exec simrun try --in other --out invoices --topic orders --replicas 1 --faults none -- java -cp 'target/*' Billing")
	if !regexp.MustCompile(`"main": .*\n( +org\.apache\.kafka\..*\n){0,3}.*KafkaConsumer.poll .*\n +Billing.main \(Billing.java:\d+\)`).MatchString(out) {
		t.Error(out)
	}
}
