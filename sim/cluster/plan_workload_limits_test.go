package cluster_test

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestAPlanThatCannotFinishIsRefused(t *testing.T) {
	const producer = "do 1s producer shop topic=t "
	bigSend := "do 2s send shop t count=10000 value=" + strings.Repeat("x", 500_000)
	for lines, want := range map[string]string{
		producer + "rate=100":                             "",
		producer + "rate=10000":                           "records don't fit",
		producer + "rate=10000 records=5000":              "",
		producer + "rate=10000\ndo 60s set shop rate=1":   "",
		producer + "rate=10000\ndo 60s close shop":        "",
		producer + "rate=1\ndo 60s set shop rate=10000":   "records don't fit",
		producer + "\n" + bigSend:                         "MiB of records don't fit",
		"client c1 producer rate=600":                     "",
		"client c1 producer rate=10000":                   "records don't fit",
		"client c1 producer rate=10000 until.ms=60000":    "",
		"client c1 producer rate=10 record.bytes=1000000": "MiB of records don't fit",
		createAll("a", "b", "c", "d"):                     "replicas of partitions",
		"topic huge partitions=1000000 replicas=3":        "1 to 10000",
	} {
		_, err := plan.ParsePlan("plan 2\nfor 24h\ntopic t partitions=1 replicas=3\n" + lines)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.100s: got %v, want %q", lines, err, want)
		}
	}
}

func createAll(topics ...string) (lines string) {
	for _, name := range topics {
		lines += "do 1s create " + name + " partitions=10000 replicas=3\n"
	}
	return lines
}
