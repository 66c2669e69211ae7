package workload

import (
	"fmt"
	"slices"
	"strings"

	"trial/client/internal/difficult"
	"trial/internal/data/xslices"
)

// Difficult is a set of kinds of data that Kafka accepts and that tests rarely have.
type Difficult uint

// The kinds.
const (
	DifficultKeys     Difficult = 1 << iota // keys that are empty, equal to internal keys, very long, or have equal hashes
	DifficultValues                         // values that are empty, null, or equal to control records, batches and internal records
	DifficultHeaders                        // many headers; empty and repeated header keys; null header values
	DifficultTimes                          // timestamps that go backwards or are up to 50 minutes ahead; every topic accepts these
	DifficultFarTimes                       // timestamps of other centuries, negative ones, and none; the topics must accept them
)

var difficultNames = []string{"keys", "values", "headers", "times", "far-times"}

// DifficultKinds returns the names of all kinds.
func DifficultKinds() []string { return slices.Clone(difficultNames) }

// String returns the names of the kinds, separated by commas.
func (d Difficult) String() string {
	var names []string
	for i, name := range difficultNames {
		if d&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}

// parseDifficult is the inverse of String.
func parseDifficult(s string) (d Difficult, err error) {
	for name := range strings.SplitSeq(s, ",") {
		i := slices.Index(difficultNames, name)
		if i < 0 {
			return 0, fmt.Errorf("difficult=%s: %q is unknown; known are %s", s, name, strings.Join(difficultNames, ","))
		}
		d |= 1 << i
	}
	return d, nil
}

// DifficultKeyList returns the keys of DifficultKeys.
func DifficultKeyList() [][]byte { return copies(difficult.Keys) }

// DifficultValueList returns the values of DifficultValues.
func DifficultValueList() [][]byte { return copies(difficult.Values) }

func copies(list [][]byte) [][]byte { return xslices.Map(list, slices.Clone) }

// DataSettings are the settings of the data of all roles with a producer. Without them keys are short
// texts, values are padding, and timestamps are the current time.
type DataSettings struct {
	Difficult Difficult // one record in two has data of one of these kinds
	EdgeBytes int       // one record in eight makes a batch of this size, or of one byte more or less; 0: none
}

// choose returns the special parts of the next record.
func (p *program) choose(s *DataSettings, idempotent bool) difficult.Parts {
	has := func(kind Difficult) bool { return s.Difficult&kind != 0 }
	return difficult.Choose(p.h, p.rng, difficult.Settings{
		Keys: has(DifficultKeys), Values: has(DifficultValues), Headers: has(DifficultHeaders),
		Times: has(DifficultTimes), FarTimes: has(DifficultFarTimes), EdgeBytes: s.EdgeBytes, Idempotent: idempotent,
	})
}
