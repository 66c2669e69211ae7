package run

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

// sentHeaders is sentValue for headers. A tombstone has its payload there.
func sentHeaders(w *world.Cluster, headers []client.Header) []client.Header {
	if !w.SharesTopics() && len(headers) > 0 && headers[0].Key == history.Identity {
		headers = headers[1:]
	}
	return slices.Clone(headers)
}

// asSent returns a record as the caller has sent it.
func asSent(w *world.Cluster, r client.Record) *client.Record {
	r.Value, r.Headers = sentValue(w, r.Value), sentHeaders(w, r.Headers)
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
				Topic: m.Topic, Partition: m.Partition, Key: slices.Clone(m.Key), Value: sentValue(w, m.Value), Headers: sentHeaders(w, m.Headers), TimestampMs: m.TimestampMs,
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

// memberCallbacks returns the configuration of the member, with the callbacks of the program. These call those of the caller.
func (l *groupProgram) memberCallbacks() client.GroupConfig {
	cfg := l.g.cfg.GroupConfig
	cfg.OnAssigned, cfg.OnError = l.onAssigned, l.onGroupError
	cfg.OnRevoked = func(parts []client.TopicPartition, then func()) { l.giveBack(parts, history.Revoked, then) }
	cfg.OnLost = func(parts []client.TopicPartition, then func()) { l.giveBack(parts, history.Lost, then) }
	if cfg.OnAssigning != nil {
		cfg.OnAssigning = func(then func()) { tellUser("OnAssigning", l.g.cfg.OnAssigning, l.continuation(then)) }
	}
	if cfg.Assign != nil {
		cfg.Assign = l.assign
	}
	return cfg
}

// continuation returns the argument "then" of a callback, which the caller may call at any time. f runs once, as an event
// of this process. So it comes after a Commit that the callback has begun.
func (l *groupProgram) continuation(f func()) func() {
	called := false
	return func() {
		if !called && l.g.program() == l {
			called = true
			l.g.node.Call(f)
		}
	}
}

// tellRevocation calls OnRevoked or OnLost of the caller, once. The revocation waits until the caller continues it.
func (l *groupProgram) tellRevocation(r *revocation) {
	lost := r.kind == history.Lost || l.expired || l.m != nil && l.m.Expelled()
	name, callback := l.revocationCallback(lost)
	if r.told || l.toldClose {
		return
	}
	if lost && !l.attends() && !l.closing {
		r.told, l.lost = true, append(l.lost, r.parts...)
		return
	}
	if callback == nil {
		return
	}
	parts := slices.Clone(r.parts)
	if l.closing { // one call covers a revocation in progress and the other partitions
		parts, l.toldClose = slices.SortedFunc(slices.Values(l.names()), client.ByTopic), true
	}
	r.told, r.waits = true, true
	then := l.continuation(func() {
		r.waits = false
		if l.gone == r {
			l.continueRevocation()
		}
	})
	callUser(name, func() { callback(parts, then) })
}

// tellLost calls OnLost for the partitions that a service's consumer has lost between polls. The member has already
// given them up, so there is nothing to hold up.
func (l *groupProgram) tellLost() {
	lost := l.lost
	l.lost = nil
	if name, callback := l.revocationCallback(true); callback != nil && len(lost) > 0 {
		callUser(name, func() { callback(lost, func() {}) })
	}
}

// revocationCallback returns OnRevoked or OnLost of the caller. With the consumer protocol, Java's application thread
// learns only in poll() that it has lost partitions, so close() calls onPartitionsRevoked for them.
func (l *groupProgram) revocationCallback(lost bool) (name string, callback func([]client.TopicPartition, func())) {
	if !lost || l.ending && l.g.inService && l.g.cfg.Protocol == client.ConsumerProtocol {
		return "OnRevoked", l.g.cfg.OnRevoked
	}
	return "OnLost", l.g.cfg.OnLost
}
