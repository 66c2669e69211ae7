package simtest

import (
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/report/timeline"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// readPage returns the data of a timeline page.
func readPage(t *testing.T, file string) (d timeline.Doc) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	_, data, _ := strings.Cut(string(text), `id="data">`)
	data, _, _ = strings.Cut(data, "</script>")
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(strings.TrimSpace(data))))
	if err == nil {
		err = json.NewDecoder(z).Decode(&d)
	}
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// A service commits an order before its work, and then the work fails. The timeline of the failed test names the order,
// and shows who received it, the commit, and which orders had an effect.
func TestTheTimelineOfATestFollowsTheWrongRecord(t *testing.T) {
	fn := func(c *LiveCluster) {
		shop, billing := c.Producer("shop"), c.Effects("charges")
		for _, order := range []string{"an apple", "<b>a pear</b>", "a plum"} {
			shop.Send("orders", "customer 1", order)
		}
		c.Await(shop.Settled())
		c.Service("billing", 1, func(ctx context.Context, m *Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
				kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				for _, r := range cl.PollFetches(ctx).Records() {
					_ = cl.CommitRecords(ctx, r)
					if time.Sleep(time.Millisecond); !strings.Contains(string(r.Value), "pear") {
						billing.Add(string(r.Value))
					}
				}
			}
			return nil
		})
		billing.AtLeastOnce(c.Acked("orders"))
	}
	r := newRunner(t.Name(), Config{Topics: []Topic{{Name: "orders"}}, Limit: time.Minute}, fn)
	p, err := r.Config.PlanOf(1)
	if err != nil {
		t.Fatal(err)
	}
	files := testrun.Artifacts{Page: filepath.Join(t.TempDir(), driver.PageName), Title: "orders", Replay: "go test"}
	r.Function.Play(t, r.Test, testrun.Attempt{Plan: p, Options: testrun.Options{Files: files}}, testrun.Hooks{Done: func(o testrun.Outcome) {
		if !strings.HasPrefix(o.Key(), "AtLeastOnce") {
			t.Errorf("%q, %v", o.Key(), o.Fails)
		}
	}})
	d := readPage(t, files.Page)
	s := d.Story
	if s.Record < 0 || d.Values[d.Sends.Value[s.Record]] != "<b>a pear</b>" || d.Keys[d.Sends.Key[s.Record]] != "customer 1" || s.Partition < 0 || s.Offset != 1 {
		t.Errorf("the story is about %+v", s)
	}
	node := -1
	for i, n := range d.Nodes {
		if n.Name == "billing-1" && n.Service == "billing" && n.Group == "billing" {
			node = i
		}
	}
	if node < 0 || len(d.Commits.T) == 0 || d.Commits.Client[0] != node || len(d.Groups) != 1 || len(d.Groups[0].Owned) == 0 {
		t.Errorf("nodes %+v, commits %+v, groups %+v", d.Nodes, d.Commits, d.Groups)
	}
	if len(d.Effects) != 2 || d.Effects[0].Node != node || d.Values[d.Sends.Value[d.Effects[1].Record]] != "a plum" {
		t.Errorf("effects %+v", d.Effects)
	}
	act := 0
	for _, q := range d.Requests {
		if q.Wrong && q.API == "OffsetCommit" && q.From == node && q.At >= s.At {
			act++
		}
	}
	if act != 1 {
		t.Errorf("requests %+v", d.Requests)
	}
	act = 0
	for _, x := range s.Steps {
		if x.Wrong && strings.Contains(x.Text, "billing-1 committed offset 2") && x.At == s.At && x.Node == node {
			act++
		}
	}
	if act != 1 || s.Should != "" { // the work on the pear had ended, so the commit is not to blame
		t.Errorf("steps %+v, should %q", s.Steps, s.Should)
	}
	wrong := 0
	for _, q := range d.Requests {
		if q.Wrong && q.API == "OffsetCommit" && q.Partition == s.Partition && strings.HasPrefix(q.Text, "orders-0 offset 2,") {
			wrong++
		}
	}
	if wrong != 1 {
		t.Errorf("requests %+v", d.Requests)
	}
}

func TestTheTimelineOfASimulatedTest(t *testing.T) {
	r := newRunner(t.Name(), Config{Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) {
		shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
		shop.Send("orders", "", "an apple")
		c.Await(audit.HasAllOf(shop))
		c.Check(false, "no pears")
	})
	p, err := r.Config.PlanOf(1)
	if err != nil {
		t.Fatal(err)
	}
	files := testrun.Artifacts{Page: filepath.Join(t.TempDir(), driver.PageName)}
	o := r.Traced(t, testrun.Attempt{Plan: p}, files)
	d := readPage(t, files.Page)
	if d.Story.Headline != "no pears" || d.Story.Name == "" || d.Run.Verdict != "fail" || d.Run.Sentence != o.Fails[0].String() {
		t.Errorf("%+v, %q", d.Story, d.Run.Sentence)
	}
	var clients []string
	for _, n := range d.Nodes[3:] {
		clients = append(clients, n.Kind+" "+n.Name)
	}
	if got := strings.Join(clients, ", "); got != "producer shop, consumer audit" || len(d.Sends.T) != 1 || len(d.Reads.T) != 1 || d.Values[0] != "an apple" {
		t.Errorf("clients %s, records %+v, %+v", got, d.Sends, d.Reads)
	}
}
