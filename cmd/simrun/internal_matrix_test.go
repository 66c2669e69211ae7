package main_test

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/internal/matrix"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/sweep"
)

const replicas = "default.replication.factor"

func TestRowsCombineWhatVaries(t *testing.T) {
	for _, c := range []struct {
		vary  []string
		given string
		want  string
	}{
		{nil, "", "1 rows, first acks=all default.replication.factor=3 min.insync.replicas=1"},
		{[]string{"acks", replicas, plan.MinISR}, "", "18 rows, first acks=all default.replication.factor=3 min.insync.replicas=1"},
		{[]string{"storage"}, "min.insync.replicas=2 replica.lag.time.max.ms=9000", "2 rows, first acks=all default.replication.factor=3 min.insync.replicas=2 replica.lag.time.max.ms=9000"},
		{[]string{plan.ELRFeature}, "", "2 rows, first acks=all default.replication.factor=3 min.insync.replicas=1"},
		{[]string{"acks"}, "default.replication.factor=1 min.insync.replicas=3", "3 rows, first acks=all default.replication.factor=1 min.insync.replicas=3"},
		{nil, plan.ELRFeature + "=2", "error eligible.leader.replicas.version=2: must be 1 (on) or 0 (off)"},
		{nil, "acks=2", "error acks=2: must be 0, 1 or all"},
		{nil, "default.replication.factor=4", "error default.replication.factor=4: must be 1 to 3, the number of brokers"},
		{nil, "storage=cloud", "error storage=cloud: must be persistent or ephemeral"},
	} {
		var given []plan.Setting
		for _, s := range strings.Fields(c.given) {
			k, v, _ := strings.Cut(s, "=")
			given = append(given, plan.Setting{Key: k, Value: v})
		}
		rows, err := matrix.Rows(c.vary, given)
		got := fmt.Sprintf("error %v", err)
		if err == nil {
			got = fmt.Sprintf("%d rows, first %v", len(rows), rows[0])
		}
		if got != c.want {
			t.Errorf("vary %v, given %q: %s, want %s", c.vary, c.given, got, c.want)
		}
	}
}

// Every cell has a valid plan, and its producers have the acks of the row.
func TestPlansOfAllCells(t *testing.T) {
	var all []string
	for _, s := range matrix.Settings {
		all = append(all, s.Name)
	}
	rows, err := matrix.Rows(all, nil)
	if err != nil {
		t.Fatal(err)
	}
	faults := matrix.Faults()
	if len(faults) != 8 {
		t.Fatalf("%d columns, want 8: a title has lost its question", len(faults))
	}
	const step = 101 // a prime, so that a few rows differ in every setting, and enough rows are all rows
	for n := range min(len(rows), sweep.Runs(t, 12)) {
		r := rows[n*step%len(rows)]
		for i := range faults {
			if f := &faults[i]; f.Applies(r) {
				if p, err := matrix.Plan(r, f, 1); err != nil || p.ELR != (r.Get(plan.ELRFeature) == "1") || len(p.Actions) > 0 { // no groups, as assumed
					t.Fatalf("%v, %s: %v", r, f.Key, err)
				}
			}
		}
	}
}

func TestTopicConfigs(t *testing.T) {
	rows, err := matrix.Rows(nil, []plan.Setting{{Key: "segment.ms", Value: "5000"}, {Key: "replica.lag.time.max.ms", Value: "9000"}})
	if err != nil {
		t.Fatal(err)
	}
	p, err := matrix.Plan(rows[0], &matrix.Faults()[0], 1)
	if err != nil || p.Setting("replica.lag.time.max.ms") != "9000" || p.Topics[0].Configs[0] != (plan.Setting{Key: "segment.ms", Value: "5000"}) {
		t.Errorf("%v\n%v", err, &p)
	}
}

// The verdict is that of the worst run, and the cell counts the runs that were not safe.
func TestJudge(t *testing.T) {
	rows, _ := matrix.Rows(nil, nil)
	f := matrix.Faults()[0]
	result := func(seed uint64, lost int64) run.Result {
		r := run.Result{Verdict: run.Pass, Lost: lost, Acked: 100, Losses: []run.LossLine{{Case: "C2", Lost: lost}}}
		r.Plan.Seed = seed
		return r
	}
	c := matrix.Judge(rows[0], &f, []run.Result{result(1, 0), result(2, 7), result(3, 3)})
	if c.Verdict != matrix.Loses || c.Lost != 7 || c.Bad != 2 || c.Seeds != 3 || c.Plan.Seed != 2 || c.Reason == "" {
		t.Errorf("%+v", c)
	}
	if c := matrix.Judge(rows[0], &f, []run.Result{result(1, 0)}); c.Verdict != matrix.Safe || c.Bad != 0 {
		t.Errorf("%+v", c)
	}
}

func TestAssumptionsNameTheirColumns(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{"acks", "all", "are on [restart lag away again twice power]"},
		{plan.ELRFeature, "0", "are off [restart lag away again twice power]"},
		{"storage", plan.Ephemeral, "are on []"},
		{replicas, "1", ""},
	} {
		rows, _ := matrix.Rows(nil, []plan.Setting{{Key: c.key, Value: c.value}})
		got := ""
		if a := matrix.Assumptions(rows, matrix.Faults())[0]; a.ID == "elr" {
			got = fmt.Sprint(regexp.MustCompile(`are o(n|ff)`).FindString(a.Text), " ", a.Affects)
		}
		if got != c.want {
			t.Errorf("%s=%s: %q, want %q", c.key, c.value, got, c.want)
		}
	}
}

// Text in a cell stays text, and the page has every plan.
func TestPage(t *testing.T) {
	rows, _ := matrix.Rows([]string{"acks"}, []plan.Setting{{Key: "storage", Value: "persistent"}})
	faults := matrix.Faults()
	var cells []matrix.Cell
	for _, r := range rows {
		cells = append(cells, matrix.Cell{Row: r, Fault: &faults[1], Verdict: matrix.Loses, Seeds: 3, Bad: 1, Lost: 5, Sent: 9, Reason: "a <b> reason <script>alert(1)</script>"})
	}
	table := matrix.NewTable(faults, cells)
	if !slices.Equal(table.Names, []string{"acks"}) || len(table.Lines) != 3 || table.Lines[0].Cells[0] != nil || table.Lines[2].Cells[1] == nil {
		t.Errorf("%+v", table)
	}
	var b bytes.Buffer
	if err := matrix.WritePage(&b, table); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	if strings.Contains(page, "<script") || strings.Contains(page, "a <b>") || strings.Count(page, "<section") != 3 || strings.Count(page, "(ELR) are on") != 4 || !strings.Contains(page, "1 of 3 seeds not safe. 5 of 9 records lost.") {
		t.Error(page)
	}
}
