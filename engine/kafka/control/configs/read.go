package configs

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/must"
)

// kafkaTable contains Kafka 4.4.0's configs, one per line. Its columns are separated by tabs:
// kind, name, type, default, validator, update mode of a broker config, whether it is internal,
// synonyms, documentation. tests/platforms/kafka/interop generates it from Kafka's jars.
//
//go:embed kafka.txt
var kafkaTable string

var (
	brokerDefs  = brokers()
	topicDefs   = read("topic")
	groupDefs   = read("group")
	metricsDefs = read("metrics")
)

// typeNames are Kafka's names of the types, in the order of kmsg.ConfigType.
var typeNames = []string{"", "BOOLEAN", "STRING", "INT", "SHORT", "LONG", "DOUBLE", "LIST", "CLASS", "PASSWORD"}

// read returns the configs of a kind, sorted by name.
func read(kind string) (defs []Def) {
	for line := range strings.Lines(kafkaTable) {
		if !strings.HasPrefix(line, kind+"\t") {
			continue
		}
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		must.Hold(len(f) == 9, "the table of configs has the line %q", line)
		typ := kmsg.ConfigType(slices.Index(typeNames, f[2]))
		must.Hold(typ > 0, "config %s has the type %s", f[1], f[2])
		def, set := strings.CutPrefix(f[3], "=")
		d := Def{Name: f[1], Type: typ, Null: !set, rule: newRule(f[4]), minUsed: anyValue, Internal: f[6] == "internal" || kind == "quota", AtRunTime: kind == "quota", doc: f[8]}
		if set {
			d.Default = def
		}
		switch f[5] {
		case "cluster-wide":
			d.Dynamic = true
		case "per-broker":
			d.Dynamic, d.PerBroker = true, true
		}
		for _, s := range strings.Fields(f[7]) {
			name, factor, scaled := strings.Cut(s, "*")
			synonym := Synonym{name, 1}
			if scaled {
				synonym.Factor = Whole(factor)
			}
			d.Synonyms = append(d.Synonyms, synonym)
		}
		if d.Name == InternalSegmentBytes {
			d.Synonyms = []Synonym{{InternalSegmentBytes, 1}}
		}
		defs = append(defs, d)
	}
	return defs
}
