package baseline

import (
	"cmp"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/identity"
	"trial/sim/service/known"
)

// These tables say what the values in a file mean. Each text continues a sentence whose subject is a service.
var (
	kindWords = map[identity.Symptom]string{
		"lost": "loses records", "repeated": "duplicates outputs", "reordered": "reorders records",
		"uncommitted": "processes uncommitted records", "stray": "has outputs that match no input", "unmatched": "has no output that matches an input",
		"wrong-result": "gives a wrong result", "crashing": "keeps crashing", "rebalancing": "keeps rebalancing", "out-of-memory": "runs out of memory",
		"looping": "gets a record again and again", "stopped": "stops working", "not-working": "fails a check", "broken-rule": "hits a broker bug",
		Misplaced: "writes to a wrong topic or partition", Incomplete: "has a coverage gap", "crash": "crashes",
		"hanging-stop": "hangs during graceful shutdown", "standstill": "stalls for too long", "exit": "exits needlessly", "data-race": "has a data race",
		"avoidable-duplicates": "duplicates outputs needlessly", "unguarded-loss": "loses outputs that no guarantee covers",
		"missing-output": "omits outputs under faults", "phantom-input": "processes input that no producer sent", "stuck-commit": "stops committing a partition",
		"split-key": "writes the outputs of one key to several partitions", "not-linearizable": "is not linearizable",
	}
	causeWords = map[identity.Cause]string{
		Dropped:                       "it drops them after an error",
		"early-release":               "it commits or acknowledges before the work is done",
		"starts-at-end":               "it starts at the end of a partition",
		"weak-acks":                   "it does not wait for all replicas",
		"not-durable":                 "its store has not written them to disk",
		"no-dead-letters":             "its share group has no dead-letter topic",
		"missed-truncation":           "it does not notice a truncated log",
		"no-rewind":                   "it does not rewind after a failed transaction",
		"reused-sequence":             "its producer uses a sequence number twice",
		"not-idempotent":              "its work is not idempotent",
		"changing-idempotency-key":    "its idempotency key changes",
		"producer-not-idempotent":     "its producer retries without idempotence",
		"commit-too-low":              "it commits the offset of the processed record instead of the next one",
		"no-commit-at-revocation":     "it gives up a partition without a commit",
		"no-transaction":              "it uses no transaction",
		"output-outside-transaction":  "it writes outside its transaction",
		"offsets-outside-transaction": "it commits offsets outside its transaction",
		"written-again":               "it sends an output again",
		"no-fencing":                  "a former member can still commit its transaction",
		"reads-uncommitted":           "it does not use read_committed",
		"works-after-revocation":      "it works on a partition that it has lost",
		"order-in-share-group":        "a share group keeps no order",
	}
	familyWords = map[service.Family]string{
		service.Ends: "an instance stops", service.PeerFails: "a broker, a dependency or the network fails", service.Refusals: "a request gets an error",
		service.Load: "the workload changes", service.Operations: "partitions, topics or instances are added", service.OddInput: "a record is unusual",
		service.Time: "clocks jump or records expire", service.Releases: "a release is rolled out", service.Probes: "its liveness is probed",
		service.Shapes: "the cluster has another size",
	}
)

// Sentence describes the mistake to a reader who does not know the keys of the file. Unlike String, it is no part of the ID.
func (e Entry) Sentence() string {
	does := cmp.Or(kindWords[e.Kind], "violates "+string(e.Kind))
	if e.Kind == identity.Lost && e.Harm == identity.Standstill.Name() {
		does = "leaves records unprocessed"
	}
	text := cmp.Or(e.Service, "The service") + " " + does
	if e.Subject != "" {
		text += " (" + e.Subject + ")"
	}
	needs := xslices.Filter(xslices.Map(e.Needs, func(f service.Family) string { return familyWords[f] }), func(words string) bool { return words != "" })
	switch {
	case e.Known != "":
		text += ", through a known problem: " + cmp.Or(known.NameOf(e.Known), e.Known)
	case e.Cause != "":
		text += ", because " + cmp.Or(causeWords[e.Cause], "of "+strings.ReplaceAll(string(e.Cause), "-", " "))
	case len(needs) > 0:
		text += " when " + phrase.List(needs, "and")
	}
	return text
}
