package responses_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/responses"
)

func TestAFatalErrorNeedsACause(t *testing.T) {
	fenced, inconsistent := kerr.ProducerFenced.Code, kerr.InconsistentGroupProtocol.Code
	nothing, cut := func(*bench) {}, func(b *bench) { b.OnFault(&checks.FaultEvent{Kind: checks.Cut}) }
	for _, c := range []struct {
		name   string
		before func(*bench)
		fatal  responses.Fatal
		fails  bool
	}{
		{"fenced in a calm run", func(b *bench) { b.begin() }, responses.Fatal{Code: fenced}, true},
		{"after a fault", cut, responses.Fatal{Code: fenced}, false},
		{"after its timeout", nothing, responses.Fatal{Code: fenced, Contested: true}, false},
		{"after an unknown outcome", func(b *bench) { b.commit(kerr.CoordinatorNotAvailable.Code) }, responses.Fatal{Code: fenced}, false},
		{"after that of another client", func(b *bench) { b.commit(kerr.CoordinatorNotAvailable.Code) }, responses.Fatal{Client: 2, Code: fenced}, true},
		{"with an unanswered request", func(b *bench) { b.takeOver() }, responses.Fatal{Code: fenced}, false},
		{"after a slow response", func(b *bench) {
			respond := b.takeOver()
			b.wait()
			respond(&kmsg.InitProducerIDResponse{})
		}, responses.Fatal{Code: fenced}, false},
		{"an error that no fault causes", cut, responses.Fatal{Code: inconsistent, Contested: true}, true},
		{"an error that a setting causes", nothing, responses.Fatal{Code: kerr.UnsupportedAssignor.Code, Configured: true}, false},
	} {
		b := newBench(true)
		c.before(b)
		b.OnFatal(c.fatal)
		if got := b.Findings().Violations(); (len(got) == 1 && got[0].Rule == "R7") != c.fails || len(got) > 1 {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
