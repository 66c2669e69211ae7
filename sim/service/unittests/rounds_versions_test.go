package unittests_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/service/rounds"
)

func TestOnlyVersionsThatKafkaHasRemovedAreTooOld(t *testing.T) {
	got := rounds.RemovedVersions(map[kmsg.Key]int16{kmsg.Produce: 2, kmsg.Fetch: 4, kmsg.ListOffsets: 0, kmsg.Metadata: 0, 9999: 0})
	if want := []string{"Produce v2", "ListOffsets v0"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
