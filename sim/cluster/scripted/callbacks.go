package scripted

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/client"
	"trial/sim/cluster/world"
)

// callUser calls a function from the caller's configuration. A panic ends the run as that of any program does, but its
// text says that the function is to blame and not the client.
func callUser(name string, f func()) {
	defer func() {
		if p := recover(); p != nil {
			panic(fmt.Sprintf("its %s panicked at %s: %v", name, panicLine(), p))
		}
	}()
	f()
}

// panicLine returns the line that has panicked. A deferred function calls it.
func panicLine() string {
	const ownFrames = 3 // Callers, this function and the deferred one
	pcs := make([]uintptr, 16)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(ownFrames, pcs)])
	for {
		f, more := frames.Next()
		inRuntime := strings.HasPrefix(f.Function, "runtime.") || strings.HasPrefix(f.Function, "internal/runtime/")
		if !inRuntime || !more {
			return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
		}
	}
}

// tellUser calls a callback of the caller, if it is set.
func tellUser[T any](name string, callback func(T), value T) {
	if callback != nil {
		callUser(name, func() { callback(value) })
	}
}

// unwrapped returns a value as the caller has sent it, without the payload by which checkers identify its record.
func unwrapped(w *world.Cluster, value []byte) []byte {
	if w.SharesTopics() {
		return value
	}
	return history.UnwrapPayload(value)
}

// sentValue returns a copy of the unwrapped value, which a callback may change.
func sentValue(w *world.Cluster, value []byte) []byte { return slices.Clone(unwrapped(w, value)) }

// SentHeaders is sentValue for headers. A tombstone has its payload in the first one, whose key the caller may use too.
func SentHeaders(headers []client.Header) []client.Header {
	if len(headers) > 0 && headers[0].Key == history.Identity {
		if _, _, _, err := history.ParsePayload(headers[0].Value); err == nil {
			headers = headers[1:]
		}
	}
	var copies []client.Header
	for _, h := range headers {
		copies = append(copies, client.Header{Key: strings.Clone(h.Key), Value: slices.Clone(h.Value)})
	}
	return copies
}

// asSent returns a record as the caller has sent it.
func asSent(w *world.Cluster, r client.Record) *client.Record {
	r.Value, r.Headers = sentValue(w, r.Value), SentHeaders(r.Headers)
	return &r
}

// reader is a program that writes to the history what its consumer reports.
type reader interface {
	onRecord(r *client.Record)
	onPosition(topic string, id client.TopicID, partition int32, offset int64, why string)
	onFetchError(topic string, partition int32, offset int64, err error)
}

// consumerCallbacks returns a configuration whose callbacks inform first the program, and then the caller.
func consumerCallbacks(w *world.Cluster, user client.ConsumerConfig, l reader) client.ConsumerConfig {
	cfg := user
	cfg.OnRecord = func(r *client.Record) {
		l.onRecord(r)
		if user.OnRecord != nil {
			tellUser("OnRecord", user.OnRecord, asSent(w, *r))
		}
	}
	cfg.OnPosition = func(topic string, id client.TopicID, partition int32, offset int64, why string) {
		l.onPosition(topic, id, partition, offset, why)
		if user.OnPosition != nil {
			callUser("OnPosition", func() { user.OnPosition(topic, id, partition, offset, why) })
		}
	}
	cfg.OnError = func(topic string, partition int32, offset int64, err error) {
		l.onFetchError(topic, partition, offset, err)
		if user.OnError != nil {
			callUser("OnError", func() { user.OnError(topic, partition, offset, err) })
		}
	}
	if user.OnFetch != nil {
		cfg.OnFetch = func(f *client.Fetch) { tellUser("OnFetch", user.OnFetch, f) }
	}
	return cfg
}

// bothOnFetch returns an OnFetch that calls two, of which the second may be nil. Each has its own Fetch.Tag.
func bothOnFetch(first, second func(*client.Fetch)) func(*client.Fetch) {
	if second == nil {
		return first
	}
	var tags [][2]int64 // the Tag that the consumer keeps is an index
	return func(f *client.Fetch) {
		index := f.Tag
		if !f.Done {
			index, tags = int64(len(tags)), append(tags, [2]int64{})
		}
		for i, on := range [...]func(*client.Fetch){first, second} {
			f.Tag = tags[index][i]
			on(f)
			tags[index][i] = f.Tag
		}
		f.Tag = index
	}
}

// producerCallbacks returns a configuration whose functions see records as the caller has sent them.
func producerCallbacks(w *world.Cluster, user client.ProducerConfig) client.ProducerConfig {
	cfg := user
	if user.Partitioner != nil {
		cfg.Partitioner = checkedPartitioner{w, user.Partitioner}
	}
	if user.OnAttempt != nil {
		cfg.OnAttempt = func(m *client.Message, a client.Attempt) {
			sent := &client.Message{
				Topic: m.Topic, Partition: m.Partition, Key: slices.Clone(m.Key), Value: sentValue(w, m.Value), Headers: SentHeaders(m.Headers), TimestampMs: m.TimestampMs,
			}
			callUser("OnAttempt", func() { user.OnAttempt(sent, a) })
		}
	}
	if user.OnSpace != nil {
		cfg.OnSpace = func() { callUser("OnSpace", user.OnSpace) }
	}
	return cfg
}

// checkedPartitioner is the caller's partitioner. A result out of range ends the run.
type checkedPartitioner struct {
	w    *world.Cluster
	user client.Partitioner
}

func (p checkedPartitioner) Partition(topic string, key, value []byte, n int32, available []int32) (chosen int32) {
	callUser("Partitioner", func() { chosen = p.user.Partition(topic, slices.Clone(key), sentValue(p.w, value), n, available) })
	if chosen < 0 || chosen >= n {
		panic(fmt.Sprintf("its Partitioner returned %d for the key %q, but topic %s has the partitions 0 to %d", chosen, key, topic, n-1))
	}
	return chosen
}

func (p checkedPartitioner) NewBatch(topic string) { tellUser("Partitioner", p.user.NewBatch, topic) }

// shareCallbacks returns a configuration whose callbacks see records as the caller has sent them. onError is that of the program.
func shareCallbacks(w *world.Cluster, user client.ShareConfig, onError func(err error, fatal bool)) client.ShareConfig {
	cfg := user
	cfg.OnError = func(err error, fatal bool) {
		onError(err, fatal)
		if user.OnError != nil {
			callUser("OnError", func() { user.OnError(err, fatal) })
		}
	}
	if user.OnAssigned != nil {
		cfg.OnAssigned = func(parts []client.TopicPartition) { tellUser("OnAssigned", user.OnAssigned, slices.Clone(parts)) }
	}
	if user.OnAcknowledged != nil {
		cfg.OnAcknowledged = func(result client.ShareResult) {
			result.Records = slices.Clone(result.Records)
			for i, held := range result.Records {
				r := *held
				r.Record = *asSent(w, r.Record)
				result.Records[i] = &r
			}
			tellUser("OnAcknowledged", user.OnAcknowledged, result)
		}
	}
	return cfg
}
