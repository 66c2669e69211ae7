package shard

import (
	"fmt"
	"strings"
	"testing"

	"trial/try/internal/report"
)

func TestATrialPassesOnlyWithAllItsShards(t *testing.T) {
	const line = `[pod] {"verdict":%q,"part":{"number":%s,"of":2,"checksum":%q},"situations":[{"name":"s%[2]s","result":"occurred"}]}`
	for shards, want := range map[string]string{
		"pass,1,a pass,2,a":          "PASS; 2 situations",
		"pass,1,a pass,1,a":          "shard 2/2 is missing",
		"pass,1,a pass,2,b":          "same flags, files",
		"pass,1,a interrupted,2,a":   "no pass in shard 2/2",
		"pass,1,a pass,2,a fail,1,a": "no pass in shard 1/2",
	} {
		var c Collection
		for shard := range strings.FieldsSeq(shards) {
			x := strings.Split(shard, ",")
			c.Take(fmt.Sprintf(line, x[0], x[1], x[2]))
		}
		r := c.Result()
		if !strings.Contains(r.Text, want) || (r.Verdict == report.Pass) != strings.HasPrefix(want, "PASS") {
			t.Errorf("%s: %s:\n%s", shards, r.Verdict, r.Text)
		}
	}
}
