package simtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/sim/linux/exits"
	"trial/sim/service/promise"
)

func TestRunAuditsCommitsAndCrashes(t *testing.T) {
	for name, c := range map[string]struct {
		commits func(r Record) bool
		crashes bool
		stops   bool
		allows  bool // crash loops
		lossy   bool // it checks AtMostOnce
		want    exits.Warning
	}{
		"correct":          {commits: func(Record) bool { return true }, stops: true},
		"by count":         {commits: func(r Record) bool { return r.Offset%7 == 6 }},
		"commits end":      {commits: func(r Record) bool { return r.Offset < 3 }, want: exits.Warning{Kind: exits.StuckCommit, Subject: "orders"}},
		"no commit":        {commits: func(Record) bool { return false }, want: exits.Warning{Kind: exits.StuckCommit, Subject: "orders"}},
		"none at shutdown": {commits: func(r Record) bool { return r.Offset%7 == 6 }, stops: true, want: exits.Warning{Kind: exits.Duplicates, Subject: string(promise.NoHandoverCommit)}},
		"at most once":     {commits: func(r Record) bool { return r.Offset < 3 }, lossy: true, want: exits.Warning{Kind: exits.StuckCommit, Subject: "orders"}},
		"an allowed crash": {commits: func(Record) bool { return true }, crashes: true, allows: true},
		"a crash":          {commits: func(Record) bool { return true }, crashes: true, want: exits.Warning{Kind: exits.NeedlessExit, Subject: "an error: out of luck"}},
	} {
		_, _, o := try(t, Config{Topics: []Topic{{Name: "orders", Partitions: 1}}, Brokers: 1, AllowCrashLoops: c.allows}, func(cluster *Cluster) error {
			rows, shop := cluster.Effects("rows"), cluster.Producer("shop")
			cluster.Service("app", 1, func(p *Process) error {
				g := p.GroupConsumer("g", "orders", Earliest, ManualCommit)
				for {
					for _, r := range g.Poll(100 * time.Millisecond) {
						if rows.Add(r.Value); c.commits(r) {
							g.Commit()
						}
						if c.crashes && r.Offset == 5 {
							return errors.New("out of luck")
						}
					}
				}
			})
			cluster.RunFor(15 * time.Second)
			for i := range 20 {
				if c.stops && i == 11 {
					cluster.Fault("stop app-1 for 1s")
				}
				shop.Send("orders", "", fmt.Sprint("record-", i))
				cluster.RunFor(time.Second)
			}
			check := rows.AtLeastOnce
			if c.lossy {
				check = rows.AtMostOnce
			}
			check(cluster.Acked("orders"))
			return nil
		})
		var got exits.Warning
		all := append(exits.Warnings(o.Exits, nil), o.Warnings...)
		if len(all) > 0 {
			got = all[0]
		}
		hasLine := got.Kind == "" || c.crashes || name == "no commit" || strings.HasPrefix(got.Line, "audit_test.go:")
		if o.Key() != "" || len(all) > 1 || got.Kind != c.want.Kind || got.Subject != c.want.Subject || !hasLine {
			t.Errorf("%s: failures %v, warnings %+v", name, o.Fails, all)
		}
	}
}
