package plog

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/mutant"
)

// verified appends a batch with the guard of its verification.
func (b *bench) verified(g Guard, id int64, epoch int16, seq int32) int16 {
	b.Helper()
	_, code := b.l.AppendLeader(&Append{Data: transactional(id, epoch, seq, 1), Guard: g}, 0)
	b.h.settle()
	return code
}

func (b *bench) asks(id int64, epoch int16, seq int32, bumps bool) Guard {
	b.Helper()
	g, code := b.l.StartVerification(id, epoch, seq, bumps)
	if code != 0 {
		b.Fatalf("code %d", code)
	}
	return g
}

// Each function returns whether the log did what the mutant makes it do.
var inTransactions = []struct {
	id    string
	wrong func(b *bench) bool
}{
	{"TXN-16", func(b *bench) bool { // the marker is written long after the last record
		b.verified(b.asks(1, 0, 0, false), 1, 0, 0)
		b.h.settle()
		m := markerAt(b.h.wallMs+5000, 1, 0, false, 0)
		if code := b.end(m, 1); code != 0 {
			b.Fatalf("code %d", code)
		}
		b.h.settle()
		b.h.wallMs += 5500
		return len(b.l.ExpireProducers(5000)) > 0
	}},
	{"TXN-17", func(b *bench) bool { // the next transaction begins before the marker is written
		b.verified(b.asks(1, 0, 0, true), 1, 0, 0)
		return b.asks(1, 1, 0, true) == 0
	}},
	{"TXN-18", func(b *bench) bool { // the marker is written before the coordinator responds
		g := b.asks(1, 0, 0, false)
		if code := b.end(marker(1, 0, false, 0), 1); code != 0 {
			b.Fatalf("code %d", code)
		}
		return b.verified(g, 1, 0, 0) != kerr.InvalidTxnState.Code
	}},
}

func TestTransactionMutantsHaveAnEffect(t *testing.T) {
	for _, s := range inTransactions {
		t.Run(s.id, func(t *testing.T) {
			if b := start(t, Config{VerifyTransactions: true}); s.wrong(b) {
				t.Error("a correct log misbehaves")
			}
			mutant.Use(t, s.id)
			b := start(t, Config{VerifyTransactions: true})
			if !s.wrong(b) {
				t.Error("the planted bug makes no difference")
			}
			b.reached()
		})
	}
}
