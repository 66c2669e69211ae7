package unittests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

func TestAnExitIsJudgedByItsFaults(t *testing.T) {
	v := rounds.Victim{Machine: "app-1", Replicas: []string{"app-1", "app-2"}, Brokers: []string{"n1", "n2", "n3"}, Shortest: 15 * time.Second,
		IsClient: func(node string) bool { return strings.HasPrefix(node, "app") }, FailsOver: func(broker string) bool { return broker != "n3" }}
	for text, warns := range map[string]bool{ // the exit is at 300s
		"299s kill n1 for 90m":                                                    true,
		"9s cut n1 | rest, clients for 90m":                                       true,
		"275s stop n1 for 1s; 295s stop n2 for 1s":                                true,
		"290s stop app-2 for 1s":                                                  true,
		"200s pause app-2 for 99s":                                                true,
		"299s reset app-1 | rest":                                                 true,
		"290s hold produce-answer from rest for 6s":                               true,
		"290s burst for 1s; 291s silence for 9s":                                  true,
		"200s refuse one-offset-fetch from app-1 with NOT_COORDINATOR for 179s":   true,
		"9s deny write to app-1 for 9s; 299s kill n1 for 9s; 301s kill n2 for 9s": true,

		"calm":                 false,
		"290s silence for 60s": false,
		"299s kill n3 for 9s":  false,
		"290s kill n1 for 9s; 295s kill n2 for 9s":                                    false,
		"290s stop n1 for 1s; 295s stop n2 for 1s":                                    false,
		"9s cut n1 | rest for 90m":                                                    false,
		"299s cut app-1 | rest for 5s":                                                false,
		"280s pause app-1 for 19s":                                                    false,
		"280s pause app-1 for 8s; 289s hold produce from app-1 for 8s":                false,
		"299s kill db for 1s":                                                         false,
		"299s reset app-1 | db":                                                       false,
		"299s refuse call at endpoint with 503 for 3s":                                false,
		"299s tombstone":                                                              false,
		"299s refuse one-produce from app-1 with UNKNOWN_SERVER_ERROR for 9s":         false,
		"9s deny write to app-1 for 9s; 30s stop app-2 for 1s":                        false,
		"9s hold produce from app-1 until give-up within 30m; 299s stop app-2 for 1s": false,
	} {
		schedule, err := service.ParseSchedule(text, func(string, faults.Fault) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		var log rounds.FaultLog
		for _, f := range schedule[0] {
			names := strings.Join(xslices.Map(slices.Concat(f.Left, f.Right), faults.Target.String), " ")
			log.Add(time.Duration(f.At), f, strings.Fields(strings.NewReplacer("rest", "n1 n2 n3", "clients", "app-1 app-2").Replace(names)))
		}
		if under, _ := v.Survivable(log, 300*time.Second); warns != (len(under) > 0) {
			t.Errorf("%s: under %q", text, under)
		}
	}
}

func TestAnExitIsCalmOnlyAfterTheAftermathOfEachFault(t *testing.T) {
	for _, c := range []struct{ from, to, want time.Duration }{ // in seconds; the exit is at 300s
		{200, 225, 75}, {280, 281, 19}, {400, 401, 300}, {0, 160, 140},
		{299, 310, 0}, {290, 291, 0}, {200, 260, 0},
	} {
		var log rounds.FaultLog
		log.Add(c.from*time.Second, faults.Fault{Action: faults.Kill, For: clock.Duration((c.to - c.from) * time.Second)}, []string{"db"})
		if got := (rounds.Victim{Machine: "app-1", HasPeers: true}).Calm(log, 300*time.Second); got != c.want*time.Second {
			t.Errorf("%+v: %v", c, got)
		}
		if c.want == 0 && log.Recovered() <= 300*time.Second {
			t.Errorf("%+v: redeliveries count from %v", c, log.Recovered())
		}
	}
}
