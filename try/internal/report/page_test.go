package report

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
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestThePageHasTheFinalVerdictAndNoSecret(t *testing.T) {
	t.Setenv("DB_PASSWORD", "sesame")
	r, run := sketch(t, "none"), ended(world.Outcome{})
	r.options.Artifacts, r.options.KeepOutput = t.TempDir(), true
	run.Timeline = func(string, string) ([]byte, error) {
		var html bytes.Buffer
		err := page.Timeline(&html, []byte(`["sesame"]`))
		return html.Bytes(), err
	}
	r.WarnOfRepair(&run, exits.Warning{Kind: exits.Crash, Headline: "sesame is refused", Stack: []string{"login(sesame)"}})
	r.DrawStories(func(*ruling.Failure) *Run { return &run })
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
	r, read := failedWith(t, Options{Artifacts: t.TempDir()}), new(Report)
	r.Part, r.saved = &Part{}, false // a saved run would shorten the commands, which collect must print in full
	r.WritePage("a shard")
	data, _ := json.Marshal(r)
	err := json.Unmarshal(data, read)
	got, want := read.overview("a shard").Doc(), pagetest.Read[*overview.Doc](t, r.Artifacts["situations"])
	if err != nil || len(got.Stories) != 1 || len(got.Rows) != 1 || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%v: got\n%+v\nwant\n%+v", err, got, want)
	}
}
