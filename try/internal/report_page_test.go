package internal_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"trial/sim/linux/exits"
	"trial/sim/page"
	"trial/sim/service/overview"
	"trial/sim/testkit/pagetest"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// pageOf returns the page that simrun collect writes for a report.
func pageOf(t *testing.T, r *report.Report, title string) overview.Doc {
	if err := r.WriteMerged(t.TempDir(), title); err != nil {
		t.Fatal(err)
	}
	return pagetest.Read[overview.Doc](t, r.Artifacts["situations"])
}

func TestThePageHasTheFinalVerdictAndNoSecret(t *testing.T) {
	t.Setenv("DB_PASSWORD", "sesame")
	r, run := sketchWith(t, "none", report.Options{Artifacts: t.TempDir(), KeepOutput: true}), ended(world.Outcome{})
	run.Timeline = func(string, string) ([]byte, error) {
		var html bytes.Buffer
		err := page.Timeline(&html, []byte(`["sesame"]`))
		return html.Bytes(), err
	}
	r.WarnOfRepair(&run, exits.Warning{Kind: exits.Crash, Headline: "sesame is refused", Stack: []string{"login(sesame)"}})
	r.DrawStories(func(*ruling.Failure) *report.Run { return &run })
	concluded(t, r, run)
	r.ApplyStrict()
	r.WritePage("sesame")
	d := pagetest.Read[overview.Doc](t, r.Artifacts["situations"])
	d.Viewer = ""
	if d.Head.Verdict != "fail" || len(d.Stories) != 1 || d.Stories[0].Repeats || strings.Contains(fmt.Sprint(d), "sesame") || r.Page != nil {
		t.Fatalf("%+v", d)
	}
	match(t, pagetest.Unpack[[]string](t, d.Stories[0].Timeline)[0], `^\[hidden DB_PASSWORD\]$`)
}

func TestTheJSONOfAShardGivesTheSamePage(t *testing.T) {
	// A replay saves no run. That would shorten the commands, which collect must print in full.
	r, read := failedWith(t, report.Options{Artifacts: t.TempDir(), Recorded: "run.json"}), new(report.Report)
	r.Part, r.Notes = &report.Part{}, nil
	r.WritePage("a shard")
	data, _ := json.Marshal(r)
	err := json.Unmarshal(data, read)
	got, want := pageOf(t, read, "a shard"), pagetest.Read[overview.Doc](t, r.Artifacts["situations"])
	if err != nil || len(got.Stories) != 1 || len(got.Rows) != 1 || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%v: got\n%+v\nwant\n%+v", err, got, want)
	}
}
