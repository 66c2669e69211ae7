package client_test

import (
	"reflect"
	"strings"
	"testing"

	"trial/checks/history"
	"trial/client/workload"
)

// Every field of a Config belongs to the settings of a role, and has the value that the plan gives.
func TestRolesHaveAllSettings(t *testing.T) {
	read := map[string]bool{"Role": true}
	for role := workload.Setup; ; role++ {
		if _, err := workload.ParseRole(role.String()); err != nil {
			break
		}
		cfg := workload.Default(role)
		for _, f := range cfg.Fields() {
			*f.Value = 1
		}
		p := reflect.ValueOf(workload.New(&workload.Run{History: &history.History{}}, cfg)).Elem()
		collectSettings(t, p.FieldByName("common"), read)
		if own := p.FieldByName("role").Elem().Elem().FieldByName("cfg"); own.IsValid() {
			collectSettings(t, own, read)
		}
	}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[workload.Config]()) {
		if !read[f.Name] {
			t.Errorf("no role has the setting %s", f.Name)
		}
	}
}

func collectSettings(t *testing.T, settings reflect.Value, read map[string]bool) {
	for _, f := range reflect.VisibleFields(settings.Type()) {
		if f.Anonymous {
			continue
		}
		if f.Type.String() == "clock.Duration" {
			f.Name += "Ms"
		}
		read[f.Name] = true
		if v := settings.FieldByIndex(f.Index); v.IsZero() && f.Name != "Codec" && f.Name != "Protocol" && f.Name != "Difficult" {
			t.Errorf("%v.%s is zero", settings.Type(), f.Name)
		}
	}
}

// Plans of earlier releases have these names, in this order, on clients of any role.
func TestSettingsOfStoredPlansKeepTheirNames(t *testing.T) {
	const names = "topics partitions start.ms until.ms replicas min.isr unclean segment.bytes segment.ms flush.messages max.message.bytes " +
		"rate records record.bytes spread keys deletes acks idempotent max.in.flight batch.bytes linger.ms max.outstanding sync " +
		"delivery.ms first.together first.sequence headers session.ms fetch.wait.ms fetch.bytes partition.bytes max.poll committed rack " +
		"every.ms by.time reuse voters upkeep throttle internal configs anew promise input output group group.session.ms max.poll.ms assignor static notes keep.ms old " +
		"txn.id txn.timeout.ms aborts accounts give.up.ms request.ms retry.ms reconnect.ms metadata.age.ms"
	for role := workload.Setup; role <= workload.Dumper; role++ {
		line := role.String() + " " + strings.ReplaceAll(names, " ", "=77 ") + "=77 codec=zstd protocol=consumer"
		if c, err := workload.Parse(line); err != nil || c.String() != line {
			t.Errorf("%q is printed as %q, %v", line, c.String(), err)
		}
	}
	want := workload.Config{Role: workload.Keeper, Topics: 1, Partitions: 1, Replicas: 3, MinISR: 2, Rate: 10, RecordBytes: 100, Acks: -1, Idempotent: 1,
		MaxInFlight: 5, LingerMs: -1, MaxOutstanding: 1000, EveryMs: 500, GiveUpMs: 60_000}
	if got := workload.Default(workload.Keeper); got != want {
		t.Errorf("the defaults are %+v", got)
	}
}
