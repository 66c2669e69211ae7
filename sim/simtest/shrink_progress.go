package simtest

import (
	"fmt"
	"os"
	"time"

	"trial/internal/escape"
)

// progressEvery is the real time between two lines about shrinking, and before the first one.
const progressEvery = 10 * time.Second

// shrinkProgress shows that shrinking goes on. It writes to standard error, because go test holds back the log of a test.
type shrinkProgress struct {
	told         time.Time // zero before the first failure
	runs, faults int       // only for rapid
}

func (p *shrinkProgress) begin() {
	if p.told.IsZero() {
		p.told = time.Now()
	}
}

func (p *shrinkProgress) tell(test string, runs, faults int) {
	if time.Since(p.told) >= progressEvery {
		p.told = time.Now()
		fmt.Fprintf(os.Stderr, "simtest: shrinking %s: %s left after %s\n", escape.Text(test), count(faults, "fault"), count(runs, "run"))
	}
}

// afterCase counts a case of rapid, which shrinks from its first failure on.
func (p *shrinkProgress) afterCase(test string, o *outcome) {
	if o.key() != "" {
		p.begin()
		p.faults = len(o.struck())
	}
	if !p.told.IsZero() {
		p.runs++
		p.tell(test, p.runs, p.faults)
	}
}
