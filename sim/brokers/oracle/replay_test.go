package oracle_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/sim/brokers/oracle"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func replayed(t *testing.T, rec *oracle.Recording) *oracle.Result {
	res := must(oracle.Replay(rec))
	t.Logf("seed %d: %v", rec.Seed, res)
	for _, d := range res.Differences {
		t.Errorf("%v\n%s", d, d.History())
	}
	return res
}

// UPDATE_GOLDEN=1 accepts known deviations in other responses than before, and writes the tables of answers.md.
func TestTheEngineAnswersAsKafkaDid(t *testing.T) {
	const page, mark = "testdata/answers.md", "<!-- written by UPDATE_GOLDEN=1 go test ./sim/brokers/oracle -->\n"
	update := func(path string, content []byte) {
		err := os.WriteFile(path, content, 0o644)
		if err != nil {
			t.Fatal(err)
		}
	}
	updates := os.Getenv("UPDATE_GOLDEN") != ""
	var results []*oracle.Result
	for _, path := range must(filepath.Glob("testdata/*.recording")) {
		rec := must(oracle.Decode(must(os.ReadFile(path))))
		was := rec.Deviating
		if updates {
			rec.Deviating = nil
		}
		res := replayed(t, rec)
		results, rec.Deviating = append(results, res), res.Deviating
		if updates && !slices.Equal(was, res.Deviating) {
			update(path, must(rec.Encode()))
		}
	}
	head, got, _ := strings.Cut(string(must(os.ReadFile(page))), mark)
	if want := tables(results); updates {
		update(page, []byte(head+mark+want))
	} else if got != want && !t.Failed() {
		t.Errorf("%s is out of date; UPDATE_GOLDEN=1 writes it", page)
	}
}

func tables(results []*oracle.Result) string {
	sum := func(of func(*oracle.Result) int) (n int) {
		for _, r := range results {
			n += of(r)
		}
		return n
	}
	var b strings.Builder
	b.WriteString("\n| known deviation | responses | ends the sequence |\n|---|---|---|\n")
	for why, ends := range oracle.Deviations() {
		fmt.Fprintf(&b, "| %s | %d | %s |\n", why, sum(func(r *oracle.Result) int { return r.Deviations[why] }), map[bool]string{true: "yes", false: "no"}[ends])
	}
	b.WriteString("\n| API of brokers | versions in both | compared requests |\n|---|---|---|\n")
	first := must(oracle.Decode(oracle.Sample()[0])).Exchanges[0]
	for _, k := range first.Decode(first.Outcome).(*kmsg.ApiVersionsResponse).ApiKeys {
		key := kmsg.Key(k.ApiKey)
		fmt.Fprintf(&b, "| %s | %d-%d | %d |\n", key.Name(), k.MinVersion, k.MaxVersion, sum(func(r *oracle.Result) int { return r.Compared[key] }))
	}
	return b.String()
}

func TestOtherRecordings(t *testing.T) {
	dir := os.Getenv("INTEROP_RECORDINGS")
	if dir == "" {
		t.Skip("INTEROP_RECORDINGS names a directory with recordings of TestKafkaAnswersAlike")
	}
	paths := must(filepath.Glob(filepath.Join(dir, "*.recording")))
	if len(paths) == 0 {
		t.Fatalf("%s has no file *.recording", dir)
	}
	for _, path := range paths {
		replayed(t, must(oracle.Decode(must(os.ReadFile(path)))))
	}
}

func TestDifferencesAreFound(t *testing.T) {
	rec := must(oracle.Decode(oracle.Sample()[0]))
	rec.Deviating = nil
	rec.Settings["group.consumer.session.timeout.ms"] = "12710" // 1.4 s more
	rec.Settings["group.share.heartbeat.interval.ms"] = "5001"
	created := rec.Exchanges[slices.IndexFunc(rec.Exchanges, func(x *oracle.Exchange) bool { return x.Key() == kmsg.CreateTopics })]
	created.Took += clock.Second
	found := fmt.Sprint(must(oracle.Replay(rec)).Differences)
	for _, want := range []string{"ConsumerGroup", "HeartbeatIntervalMillis: Kafka: 5000, Trial: 5001", ".(delay): Kafka: 1.0"} {
		if !strings.Contains(found, want) {
			t.Errorf("no difference with %q in %s", want, found)
		}
	}
}

func TestAnotherFileIsNoRecording(t *testing.T) {
	_, err := oracle.Decode([]byte("plan 1"))
	if err == nil {
		t.Error("want an error")
	}
}
