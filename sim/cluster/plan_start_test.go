package cluster_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestStartOffset(t *testing.T) {
	for offset, want := range map[int64]string{
		plan.MinStartOffset: "", plan.MaxStartOffset: "",
		-1: "offset=-1; 0 and 1073741824 to", plan.MinStartOffset - 1: "0 and 1073741824 to", math.MaxInt64: "0 and 1073741824 to",
	} {
		_, err := plan.ParsePlan(fmt.Sprintf("%sstart offset=%d\nfaults\n", actionsPlan, offset))
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("start offset=%d: got %v, want %q", offset, err, want)
		}
	}
}
