package serve_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// The fields of the web page's JSON that the tests read.
type (
	viewState struct {
		Brokers []struct{ State string }
		Topics  []struct{ Health struct{ Unavailable int } }
		Groups  []viewGroup
		Topic   struct {
			Page   struct{ Total int }
			Chosen struct {
				ID      int32
				ISR     []int32
				Offsets struct {
					HW    int64
					Stale bool
				}
			}
		}
		Group struct {
			Summary   viewGroup
			Positions []struct {
				Partition int32
				Committed *int64
				Client    string
				Clients   []string
			}
		}
	}
	viewGroup struct {
		Type    string
		Members int
		Lag     *int64
		Stale   bool
	}
	viewRecords struct {
		Older, Newer *int64
		Records      []struct {
			Offset                     int64
			Key, Value, Headers        json.RawMessage
			Codec, Transaction, Marker string
		}
	}
)

// get sends a request of this machine to the control API.
func get(api http.Handler, path string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, "http://localhost/ctl/"+path, nil), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	api.ServeHTTP(w, r)
	return w
}

func view[T any](t *testing.T, api http.Handler, path string) (out T) {
	t.Helper()
	if w := get(api, path); w.Code != http.StatusOK || json.Unmarshal(w.Body.Bytes(), &out) != nil {
		t.Fatalf("%s: %d %s", path, w.Code, w.Body)
	}
	return out
}

func produceAll(t *testing.T, cl *kgo.Client, records ...*kgo.Record) {
	t.Helper()
	if err := cl.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// fewCoordinators makes the topics of the coordinators small.
var fewCoordinators = map[string]string{"offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "1"}

func TestThePageShowsAShareGroup(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Settings: map[string]string{
		"offsets.topic.num.partitions": "1", "share.coordinator.state.topic.num.partitions": "1", "trial.share.from.earliest": "true",
		"group.share.min.heartbeat.interval.ms": "1000", "group.share.heartbeat.interval.ms": "1000",
	}})
	api, cl := c.Control(false), client(t, c, kgo.DefaultProduceTopic("t"))
	create(t, cl, "t", 1, 1)
	produceAll(t, cl, kgo.StringRecord("a"), kgo.StringRecord("b"), kgo.StringRecord("c"), kgo.StringRecord("d"))
	worker := client(t, c, kgo.ClientID("worker"), kgo.ShareGroup("g"), kgo.ConsumeTopics("t"), kgo.ShareMaxRecords(3), kgo.ShareMaxRecordsStrict())
	got := worker.PollFetches(t.Context()).Records()
	if len(got) != 3 {
		t.Fatalf("%d records", len(got))
	}
	worker.MarkAcks(kgo.AckAccept, got[0], got[2])
	if err := worker.FlushAcks(t.Context()); err != nil {
		t.Fatal(err)
	}
	g := view[viewState](t, api, "view?group=g").Group
	text, _ := json.Marshal([]any{g.Summary.Type, g.Summary.Lag, g.Positions[0].Clients})
	if want := `["share",2,["worker"]]`; string(text) != want {
		t.Errorf("got %s, want %s", text, want)
	}
}

func TestThePageShowsRecords(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Settings: fewCoordinators})
	api, cl := c.Control(false), client(t, c, kgo.DefaultProduceTopic("t"), kgo.ProducerBatchCompression(kgo.ZstdCompression()))
	create(t, cl, "t", 1, 1)
	huge := bytes.Repeat([]byte("€"), 200_000)
	produceAll(t, cl, &kgo.Record{Value: []byte{}}, &kgo.Record{Key: []byte{0, 255}, Headers: []kgo.RecordHeader{{Key: "", Value: []byte("v")}, {Key: "null"}}}, &kgo.Record{Value: huge})
	txn := client(t, c, kgo.DefaultProduceTopic("t"), kgo.TransactionalID("x"))
	for i, end := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryAbort} {
		if err := txn.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		if produceAll(t, txn, kgo.StringRecord("in")); i < 2 {
			if err := txn.EndTransaction(t.Context(), end); err != nil {
				t.Fatal(err)
			}
		}
	}
	all := view[viewRecords](t, api, "view/records?topic=t").Records
	var got []string
	for _, r := range all {
		got = append(got, fmt.Sprint(r.Offset, r.Transaction, r.Marker))
	}
	if want := "0 1 2 3committed 4commit 5aborted 6abort 7open"; strings.Join(got, " ") != want {
		t.Fatalf("records %q, want %s", got, want)
	}
	text, _ := json.Marshal([]any{all[0].Key, all[0].Value, all[1].Key, all[1].Value, all[1].Headers})
	if want := `[null,{"text":"","size":0},{"text":"00ff","binary":true,"size":2},null,[{"key":{"text":"","size":0},"value":{"text":"v","size":1}},{"key":{"text":"null","size":4},"value":null}]]`; string(text) != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
	if r := all[2]; r.Codec != "zstd" || string(r.Value) != fmt.Sprintf(`{"text":%q,"size":%d,"cut":true}`, strings.Repeat("€", 85), len(huge)) {
		t.Errorf("the large record: %s %s", r.Codec, r.Value)
	}
	if w := get(api, "view/bytes?topic=t&offset=2&part=value"); !bytes.Equal(w.Body.Bytes(), huge) || w.Header().Get("Content-Disposition") != "attachment; filename=t-0-2.value" {
		t.Errorf("the download has %d bytes: %v", w.Body.Len(), w.Header())
	}
	for query, want := range map[string]string{
		"": "5 6 7, older 5", "&before=5": "2 3 4, older 2, newer 5", "&before=2": "0 1, newer 2", "&from=1": "1 2 3, older 1, newer 4", "&from=99": ", older 8",
	} {
		page := view[viewRecords](t, api, "view/records?topic=t&limit=3"+query)
		got = nil
		for _, r := range page.Records {
			got = append(got, fmt.Sprint(r.Offset))
		}
		text := strings.Join(got, " ")
		if page.Older != nil {
			text += fmt.Sprint(", older ", *page.Older)
		}
		if page.Newer != nil {
			text += fmt.Sprint(", newer ", *page.Newer)
		}
		if text != want {
			t.Errorf("%q: %s, want %s", query, text, want)
		}
	}
	for path, want := range map[string]string{
		"view/records?topic=u": "there is no partition", "view/records?topic=t&limit=0": "from 1 to 200", "view?topics=x": "write a number",
		"view/bytes?topic=t&offset=1&part=value": "is null", "view/bytes?topic=t&offset=9&part=key": "no record at offset 9",
	} {
		if w := get(api, path); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s, want %q", path, w.Code, w.Body, want)
		}
	}
}

// Compaction leaves gaps. The pages still have all records, each once.
func TestPagesOfACompactedLog(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Settings: map[string]string{"log.cleaner.backoff.ms": "10"}})
	api, cl := c.Control(false), client(t, c, kgo.DefaultProduceTopic("t"))
	configs := map[string]*string{"cleanup.policy": new("compact"), "segment.ms": new("1"), "min.cleanable.dirty.ratio": new("0")}
	if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, configs, "t"); err != nil {
		t.Fatal(err)
	}
	var records []*kgo.Record
	for i := range 1000 {
		records = append(records, &kgo.Record{Key: fmt.Append(nil, min(i, 5)), Value: []byte("v"), Timestamp: time.UnixMilli(1)})
	}
	produceAll(t, cl, records...)
	produceAll(t, cl, kgo.KeyStringRecord("last", "v"))
	awaitState(t, "compaction", func() bool { return len(view[viewRecords](t, api, "view/records?topic=t").Records) == 7 })
	var got []int64
	for before := new(int64(2000)); before != nil; {
		page := view[viewRecords](t, api, fmt.Sprint("view/records?topic=t&limit=3&before=", *before))
		for _, r := range page.Records {
			got = append(got, r.Offset)
		}
		before = page.Older
	}
	if fmt.Sprint(got) != "[4 999 1000 1 2 3 0]" {
		t.Errorf("the pages have the offsets %v", got)
	}
}

func TestThePageShowsGroupsWhileBrokersFail(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 2, Settings: fewCoordinators})
	api, cl := c.Control(false), client(t, c, kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	create(t, cl, "t", 20, 2)
	for range 5 {
		produceAll(t, cl, &kgo.Record{Partition: 17})
	}
	for id, protocol := range map[string]kgo.Opt{"classic": kgo.Balancers(kgo.RangeBalancer()), "consumer": kgo.ServerSideBalancer()} {
		member := client(t, c, protocol, kgo.ClientID("app"), kgo.ConsumerGroup(id), kgo.ConsumeTopics("t"), kgo.DisableAutoCommit())
		if err := member.CommitRecords(t.Context(), member.PollRecords(t.Context(), 2).Records()...); err != nil {
			t.Fatal(err)
		}
	}
	describe := func() string {
		s := view[viewState](t, api, "view?topic=t&group=consumer&partitions=16")
		text := fmt.Sprintf("%s %s, %d unavailable;", s.Brokers[0].State, s.Brokers[1].State, s.Topics[0].Health.Unavailable)
		for _, g := range s.Groups {
			text += fmt.Sprintf(" %s %d %d %v;", g.Type, g.Members, *g.Lag, g.Stale)
		}
		p, o := s.Group.Positions[1], s.Topic.Chosen.Offsets
		return text + fmt.Sprintf(" %d of %s at %d; %d of %d has %d %v", p.Partition, p.Client, *p.Committed, s.Topic.Chosen.ID, s.Topic.Page.Total, o.HW, o.Stale)
	}
	for _, x := range []struct{ fault, want string }{
		{"resume 1", "up up, 0 unavailable; classic 1 3 false; consumer 1 3 false; 17 of app at 2; 17 of 20 has 5 false"},
		{"pause 1, 2", "paused paused, 20 unavailable; classic 1 3 true; consumer 1 3 true; 17 of app at 2; 17 of 20 has 5 true"},
		{"kill 1, 2", "down down, 20 unavailable; classic 1 3 true; consumer 1 3 true; 17 of app at 2; 17 of 20 has 5 true"},
	} {
		if inject(t, c, x.fault); describe() != x.want {
			t.Errorf("after %s:\n     %s\nwant %s", x.fault, describe(), x.want)
		}
	}
	if w := get(api, "view/records?topic=t&partition=17"); !strings.Contains(w.Body.String(), "no running broker") {
		t.Errorf("records without a broker: %s", w.Body)
	}
	restart(t, c, 1) // otherwise each member would try for half a minute to leave its group
	restart(t, c, 2)
}

func TestTheControlAPIRefusesOtherWebSites(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{})
	for _, x := range []struct {
		path, peer, host, header string
		local, anywhere          int
	}{
		{"view", "127.0.0.1", "localhost:9404", "Origin: http://localhost:9404", 200, 200},
		{"view", "[::1]", "[::1]:9404", "Sec-Fetch-Site: same-origin", 200, 200},
		{"view", "192.0.2.1", "192.0.2.2:9404", "", 403, 200},
		{"view", "192.0.2.1", "kafka:9404", "", 403, 200},
		{"view", "127.0.0.1", "localhost:9404", "Origin: http://localhost:8080", 403, 403},
		{"view", "127.0.0.1", "localhost:9404", "Origin: null", 403, 403},
		{"view", "127.0.0.1", "localhost:9404", "Sec-Fetch-Site: cross-site", 403, 403},
		{"view", "127.0.0.1", "site.example:9404", "", 403, 403},
		{"view/records", "127.0.0.1", "site.example:9404", "", 403, 403},
		{"rules", "127.0.0.1", "site.example:9404", "Origin: http://site.example:9404", 403, 403},
		{"rules", "192.0.2.1", "kafka.example:9404", "", 403, 200},
	} {
		for anywhere, want := range map[bool]int{false: x.local, true: x.anywhere} {
			r, w := httptest.NewRequest(http.MethodGet, "http://"+x.host+"/ctl/"+x.path, nil), httptest.NewRecorder()
			r.RemoteAddr = x.peer + ":1"
			if name, value, ok := strings.Cut(x.header, ": "); ok {
				r.Header.Set(name, value)
			}
			if c.Control(anywhere).ServeHTTP(w, r); w.Code != want {
				t.Errorf("%+v, anywhere=%v: %d %s", x, anywhere, w.Code, w.Body)
			}
		}
	}
}
