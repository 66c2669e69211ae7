package nodelog

import (
	"fmt"
	"regexp"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/world"
)

// knownBug is a bug of a release, with a plan and a report in seeds.
type knownBug struct {
	what  string
	signs []*regexp.Regexp // lines that one incarnation of a node prints in this order
}

func signs(patterns ...string) []*regexp.Regexp { return xslices.Map(patterns, regexp.MustCompile) }

var knownBugs = []knownBug{
	{"it deleted a segment whose time index has the timestamp 0", signs(`largestRecordTimestamp=0\) due to log retention time`)},
	{"it found no logs at its start, and then opened one without recovery", signs(`No logs found to be loaded`, `Log loaded for partition \S+ with initial high watermark [1-9]`)},
	{"it was a coordinator before it had registered", signs(`\] Leader __\w+-\d+ .* starts at leader epoch`, `Successfully registered broker`)},
}

var knownZooKeeperBugs = []knownBug{
	{"it has lost its first snapshot, which it had not synced", signs(`No snapshot found, but there are log entries`)},
	{"it has stored a snapshot of a new epoch, but not that epoch", signs(`The current epoch, \w+, is older than the last zxid`)},
	{"it cannot read a log without a header", signs(`Unable to load database on disk`, `^java.io.EOFException|has invalid magic number 0`)},
}

// Suspects returns a sentence for each known bug whose signs are in the output of a node.
func (o *Output) Suspects(node string) []string {
	return append(o.suspectsOf(node, "Kafka", knownBugs), o.suspectsOf(node, "ZooKeeper", knownZooKeeperBugs)...)
}

func (o *Output) suspectsOf(node, system string, bugs []knownBug) (notes []string) {
	for _, bug := range bugs {
		next := 0
		for _, l := range o.Lines {
			if l.Kind == world.StartNote {
				next = 0
			} else if bug.signs[next].MatchString(l.Text) {
				next++
			}
			if next == len(bug.signs) {
				notes = append(notes, fmt.Sprintf("the log of %s shows a known bug of %s at %ds, which may be unrelated: %s (seeds/%s/README.md)",
					node, system, l.At.Ms()/1000, bug.what, strings.ToLower(system)))
				break
			}
		}
	}
	return notes
}
