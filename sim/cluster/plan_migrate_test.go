package cluster_test

import (
	"reflect"
	"testing"

	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

func TestOnlyAnOldPlanImpliesItsReleaseAndQuickRestarts(t *testing.T) {
	const off = "set " + configs.ShutdownEndsSession + "=false\n"
	for _, c := range []struct{ lines, release, quick string }{
		{"plan 1\n", "4.3", "true"},
		{"plan 1 # old\nkafka 4.3\n", "4.3", "true"},
		{"plan 1\n" + off, "4.3", "false"},
		{"plan 1\nkafka 4.4\n", "4.4", ""},
		{"plan 1\nclient c1 sharer group=1\n", "4.4", ""},
		{"plan 1\nengine kafka:4.4.0\n", "4.4", ""},
		{"plan 2\n", "4.4", ""},
		{"plan 2\nkafka 4.3\n", "4.3", ""},
	} {
		p, err := plan.ParsePlan(c.lines + "topic t\n")
		if quick := p.Setting(configs.ShutdownEndsSession); err != nil || p.Release() != c.release || quick != c.quick {
			t.Errorf("%q: got release %s, quick restart %q and %v; want %s and %q", c.lines, p.Release(), quick, err, c.release, c.quick)
		}
		if again, err := plan.ParsePlan(p.String()); err != nil || !reflect.DeepEqual(p, again) {
			t.Errorf("%q changes when it is written and read again: %v\n%s", c.lines, err, again)
		}
	}
}

func TestAnOldPlanStillMovesToAnotherEngine(t *testing.T) {
	p, err := plan.ParsePlan("plan 1\ntopic t\n")
	if p.SetEngine(&plan.Engine{Name: "kafka:4.4.0"}); err != nil || len(p.Settings) > 0 {
		t.Errorf("got %v and %v, want no setting that the engine would refuse", p.Settings, err)
	}
}
