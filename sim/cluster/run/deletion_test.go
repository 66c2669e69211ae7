package run

import (
	"testing"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/scripted"
)

// Deleted records are visible again if all brokers are killed at once, unless the log start offset was
// stored before the response.
func TestDeletedRecordsAfterACrashOfAll(t *testing.T) {
	for _, c := range []struct {
		stored string
		first  int64
		shows  string
	}{{"false", 0, "S"}, {"true", 12, "G"}} {
		t.Run("stored "+c.stored, func(t *testing.T) {
			p := still(t, "orders")
			p.Set(configs.StoredDeletions, c.stored)
			deleteAndKillAll(t, stage(t, p), c.first, c.shows)
		})
	}
}

func deleteAndKillAll(t *testing.T, s *Stage, want int64, shows string) {
	t.Helper()
	admin, err := s.Admin("ops")
	ok(t, err)
	shop, err := s.Producer("shop")
	ok(t, err)
	for range 20 {
		shop.Send("orders", 0, nil, []byte("order"))
	}
	ok(t, s.Await("all acknowledged", 30*clock.Second, func() bool { return shop.Open() == 0 }))
	deleted := admin.DeleteRecords("orders", 0, 12)
	ok(t, s.Await("deleted", 30*clock.Second, deleted.Done))
	if !deleted.OK() || deleted.Offset != 12 {
		t.Fatalf("%+v", deleted)
	}
	for _, n := range []string{"n1", "n2", "n3"} {
		ok(t, s.Kill(n))
	}
	for _, n := range []string{"n1", "n2", "n3"} {
		ok(t, s.Start(n))
	}
	ok(t, s.AwaitReady(clock.Minute))
	first := admin.Offset("orders", 0, scripted.FromStart)
	ok(t, s.Await("the first offset", 30*clock.Second, first.Done))
	if first.Offset != want {
		t.Errorf("the log begins at %d, want %d", first.Offset, want)
	}
	audit, err := s.Consumer("audit")
	ok(t, err)
	audit.Assign("orders", 0, scripted.FromStart)
	ok(t, s.Await("the rest read", 30*clock.Second, func() bool { return int64(len(audit.Records())) == 20-want }))
	r := s.Finish()
	if r.Failed() || r.Lost != 0 || !r.Shows(shows) {
		t.Errorf("%s; %d lost; allowed %+v", r.Sentence(), r.Lost, r.Allowed)
	}
}
