package driver

import (
	"fmt"
	"os"
	"time"

	"trial/internal/text/escape"
)

// progressEvery is the real time between two lines about shrinking, and before the first one.
const progressEvery = 10 * time.Second

// shrinkProgress shows that shrinking goes on. It writes to standard error, because go test holds back the log of a test.
type shrinkProgress struct {
	told time.Time // zero before the first failure
}

func (p *shrinkProgress) tell(test, state string) {
	if p.told.IsZero() {
		p.told = time.Now()
	} else if time.Since(p.told) >= progressEvery {
		p.told = time.Now()
		fmt.Fprintf(os.Stderr, "simtest: shrinking %s: %s\n", escape.Text(test), state)
	}
}
