package kafka

import (
	"strings"
	"testing"

	"trial/engine/kafka/control/image"
)

// A directory of Kafka may have features that this engine does not have, and
// levels that it does not support.
func TestFinalizedFeatures(t *testing.T) {
	for _, c := range []struct {
		name  string
		level int16
		want  string
	}{
		{"metadata.version", 30, ""},
		{"metadata.version", 25, ""},
		{"transaction.version", 2, ""},
		{"metadata.version", 21, "metadata.version=21, and this engine supports 23 to 33"},
		{"metadata.version", 34, "metadata.version=34, and this engine supports 23 to 33"},
	} {
		err := supportedFeatures.check([]image.Feature{{Name: c.name, Level: c.level}})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s=%d: %v, want %q", c.name, c.level, err, c.want)
		}
	}
}
