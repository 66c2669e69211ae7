package cluster_test

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestTheFileSystemOfAPlan(t *testing.T) {
	const head = "plan 1\nfor 9s\nbrokers 1\nnet bytes.per.ms=1000 tcp.timeout=9s\ndisk bytes.per.ms=1000\ntopic t\n"
	for _, c := range []struct {
		lines        string
		option, want plan.FileSystem
	}{
		{"", "", plan.Ext4},
		{"", plan.Unordered, plan.Unordered},
		{"fs unordered", "", plan.Unordered},
		{"engine kafka:4.4.0", "", plan.Unordered},
		{"engine kafka:4.4.0", plan.Ext4, plan.Ext4},
		{"engine kafka:4.4.0\nfs ext4", "", plan.Ext4},
		{"engine kafka:4.4.0\nfs ext4", plan.Unordered, plan.Unordered},
	} {
		p, err := plan.ParsePlan(head + c.lines)
		if err != nil {
			t.Fatal(err)
		}
		p.SetEngine(&plan.Engine{Name: "kafka:4.4.0", FileSystem: c.option})
		stored, err := plan.ParsePlan(p.String())
		if err != nil || stored.FileSystem != c.want {
			t.Errorf("%q with the option %q has the file system %q, want %q: %v", c.lines, c.option, stored.FileSystem, c.want, err)
		}
	}
	_, err := plan.ParsePlan(head + "fs zfs")
	if err == nil || !strings.Contains(err.Error(), "neither ext4 nor unordered") {
		t.Errorf("an unknown file system: %v", err)
	}
}
