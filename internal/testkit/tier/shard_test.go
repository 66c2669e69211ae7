package tier

import (
	"slices"
	"testing"
	"time"
)

func TestEachShardHasItsDay(t *testing.T) {
	var shards []string
	for day := range 4 {
		shards = append(shards, shardAt(time.Unix(0, 0).UTC().AddDate(0, 0, day), 1, 3))
	}
	if want := []string{"2/3", "3/3", "1/3", "2/3"}; !slices.Equal(shards, want) {
		t.Errorf("got %q, want %q", shards, want)
	}
	t.Setenv(longVariable, "1")
	if got := Shard(1, 3); got != "1/1" {
		t.Errorf("with %s the shard is %s", longVariable, got)
	}
}
