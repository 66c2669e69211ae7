package interop

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// partition is the content of one partition as a consumer reads it.
type partition struct {
	start, end int64
	records    []line
}

// line is one record with everything that a consumer can see.
type line struct{ key, text string }

// contents are all partitions of a cluster, by topic and partition number.
type contents map[string]partition

// read reads every topic from start to end, including control records.
func read(t *testing.T, addrs []string, opts ...kgo.Opt) contents {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), loadLimit)
	defer cancel()
	adm := kadm.NewClient(client(t, addrs))
	starts, ends := awaitOffsets(ctx, t, adm.ListStartOffsets), awaitOffsets(ctx, t, adm.ListEndOffsets)
	all, left := contents{}, map[string]int64{}
	from := map[string]map[int32]kgo.Offset{}
	starts.Each(func(o kadm.ListedOffset) {
		end, _ := ends.Lookup(o.Topic, o.Partition)
		name := fmt.Sprintf("%s-%d", o.Topic, o.Partition)
		all[name] = partition{start: o.Offset, end: end.Offset}
		if o.Offset == end.Offset {
			return
		}
		left[name] = end.Offset
		if from[o.Topic] == nil {
			from[o.Topic] = map[int32]kgo.Offset{}
		}
		from[o.Topic][o.Partition] = kgo.NewOffset().At(o.Offset)
	})
	cl := client(t, addrs, append(opts, kgo.ConsumePartitions(from), kgo.KeepControlRecords())...)
	defer cl.Close()
	for len(left) > 0 {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("%v; to be read up to: %v", err, left)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			name := fmt.Sprintf("%s-%d", r.Topic, r.Partition)
			p := all[name]
			p.records = append(p.records, line{string(r.Key), describe(r)})
			all[name] = p
			if r.Offset >= left[name]-1 {
				delete(left, name)
			}
		})
	}
	return all
}

// awaitOffsets lists the offsets of all partitions. It waits for their leaders, because Kafka can listen before each has one.
func awaitOffsets(ctx context.Context, t *testing.T, list func(context.Context, ...string) (kadm.ListedOffsets, error)) kadm.ListedOffsets {
	t.Helper()
	for {
		offsets, err := list(ctx)
		if err == nil {
			err = offsets.Error()
		}
		if err == nil {
			return offsets
		}
		if !errors.Is(err, kerr.LeaderNotAvailable) || ctx.Err() != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
	}
}

// settled reads until retention and the log cleaner have finished. Both run at least
// once between two reads; Kafka starts them half a second after the start of the
// broker.
func settled(t *testing.T, addrs []string) contents {
	t.Helper()
	for was := read(t, addrs); ; {
		time.Sleep(time.Second)
		now := read(t, addrs)
		if maps.EqualFunc(now, was, func(a, b partition) bool {
			return a.start == b.start && a.end == b.end && slices.Equal(a.records, b.records)
		}) {
			return now
		}
		was = now
	}
}

// describe formats everything that a consumer can see of a record.
func describe(r *kgo.Record) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d epoch %d at %d type %d codec %d producer %d/%d txn %t control %t %q=%q", r.Offset, r.LeaderEpoch, r.Timestamp.UnixMilli(),
		r.Attrs.TimestampType(), r.Attrs.CompressionType(), r.ProducerID, r.ProducerEpoch, r.Attrs.IsTransactional(), r.Attrs.IsControl(), r.Key, r.Value)
	for _, h := range r.Headers {
		fmt.Fprintf(&b, " %s:%q", h.Key, h.Value)
	}
	return b.String()
}

// same reports records that differ from an earlier state of the cluster. In a compacted
// topic, the log cleaner may have removed more records.
func same(t *testing.T, got, want contents) {
	t.Helper()
	total := 0
	for _, name := range slices.Sorted(maps.Keys(want)) {
		g, w := got[name], want[name]
		total += len(w.records)
		if g.start != w.start || g.end != w.end {
			t.Errorf("%s has offsets [%d, %d), want [%d, %d)", name, g.start, g.end, w.start, w.end)
		}
		if strings.HasPrefix(name, compacted) {
			w.records = cleaned(w.records, g.records)
		}
		for i := range max(len(g.records), len(w.records)) {
			switch {
			case i >= len(g.records):
				t.Errorf("%s ends before %s", name, tail(w.records[i].text))
			case i >= len(w.records):
				t.Errorf("%s goes on with %s", name, tail(g.records[i].text))
			case g.records[i] != w.records[i]:
				t.Errorf("%s has\n%s\nwhere was\n%s", name, tail(g.records[i].text), tail(w.records[i].text))
			default:
				continue
			}
			break
		}
	}
	for _, name := range slices.Sorted(maps.Keys(got)) {
		if _, ok := want[name]; !ok {
			t.Errorf("%s is there and was not", name)
		}
	}
	if total == 0 {
		t.Error("there is nothing to compare")
	}
}

// cleaned removes the records that are missing in after and have a later record with
// the same key.
func cleaned(before, after []line) (left []line) {
	last := map[string]int{}
	for i, r := range before {
		last[r.key] = i
	}
	for i, r := range before {
		if last[r.key] == i || slices.Contains(after, r) {
			left = append(left, r)
		}
	}
	return left
}
