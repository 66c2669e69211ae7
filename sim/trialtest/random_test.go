package trialtest

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/sim/trialrun"
)

// jittery is a server that takes its timeouts from crypto/rand, as etcd's Raft library does. extra is added to each timeout.
type jittery struct {
	engine.Program
	extra func(now clock.Instant) clock.Duration
}

func (j jittery) Boot(h engine.Host) {
	j.Program.Boot(h)
	var timer engine.Timer
	timer.Fire = func() {
		ms, _ := rand.Int(rand.Reader, big.NewInt(50))
		h.SetTimer(&timer, h.Now().Add(clock.Ms(1+ms.Int64())+j.extra(h.Now())))
	}
	timer.Fire()
}

func withJitter(extra func(clock.Instant) clock.Duration) *trialrun.System {
	sys, plain := system(""), system("")
	sys.New = func(p *trialrun.Plan) *trialrun.Cast {
		cast := plain.New(p)
		server := cast.Servers[0].New
		cast.Servers[0].New = func() engine.Program { return jittery{server(), extra} }
		return cast
	}
	return sys
}

func TestCryptoRandFollowsTheSeedInParallelTests(t *testing.T) {
	for i := range 4 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			sys := withJitter(func(clock.Instant) clock.Duration { return 0 })
			outside := map[string]bool{}
			Run(t, Config{Seeds: 10, Each: func(r *trialrun.Result) {
				for range 2 {
					if sys.Run(r.Plan, trialrun.RunOptions{}).Hash != r.Hash {
						t.Errorf("two runs of seed %#x differ", r.Plan.Seed)
					}
					text := rand.Text()
					if outside[text] {
						t.Error("crypto/rand is still seeded after a run")
					}
					outside[text] = true
				}
			}}, sys)
		})
	}
}

// The search for the first difference alternates between two runs, so a shared stream would make its first use look like the cause.
func TestSeededRandomnessIsNotBlamedForAnotherDifference(t *testing.T) {
	var leak clock.Duration
	sys := withJitter(func(now clock.Instant) clock.Duration {
		if now < clock.Instant(3*clock.Second) {
			return 0
		}
		leak++
		return leak
	})
	p, err := sys.Draw(1, trialrun.Options{Calm: true})
	if err != nil {
		t.Fatal(err)
	}
	if r := sys.Verify(p, trialrun.RunOptions{}); r.Verdict != trialrun.Nondeterministic || !strings.Contains(r.Note, fmt.Sprintf("%#016x", r.Hash)) {
		t.Errorf("want the hashes of the runs instead of an event: %s", r.Sentence())
	}
}
