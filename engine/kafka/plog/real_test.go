//go:build unix

package plog_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/host"
	"trial/internal/kafka/record"
)

// owner is a program that runs the operations of a benchmark on logs.
type owner struct {
	h engine.Host
	b *testing.B
	n *host.Node
}

func (o *owner) Boot(h engine.Host)                                                 { o.h = h }
func (o *owner) Stop()                                                              { o.h.Exit(nil) }
func (o *owner) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// files starts a node with a volume in dir.
func files(b *testing.B, dir string) *owner {
	b.Helper()
	o := &owner{b: b}
	n, err := host.Start(host.Spec{ID: 1, Factory: func() engine.Program { return o }, Volumes: []string{dir}})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(n.Kill)
	o.n = n
	return o
}

// await calls f in the node and waits until f calls done.
func (o *owner) await(f func(done func(err error))) {
	o.b.Helper()
	end := make(chan error, 1)
	if err := o.n.Do(func() {
		f(func(err error) {
			select {
			case end <- err:
			default: // an earlier call has failed
			}
		})
	}); err != nil {
		o.b.Fatal(err)
	}
	select {
	case err := <-end:
		if err != nil {
			o.b.Fatal(err)
		}
	case <-o.n.Done():
		o.b.Fatal(o.n.Wait())
	}
}

func (o *owner) open(dir string, cfg plog.Config, k plog.Known) *plog.Log {
	o.b.Helper()
	var l *plog.Log
	o.await(func(done func(error)) {
		l = plog.New(o.h, 0, dir, cfg)
		l.Open(k, done)
	})
	return l
}

// batchOf returns a batch of about size bytes.
func batchOf(size, recordBytes int) []byte {
	var w record.Builder
	w.Reset(nil)
	for i := 0; w.Len()+recordBytes < size; i++ {
		value := make([]byte, recordBytes)
		copy(value, fmt.Sprint(i))
		w.Add(1_700_000_000_000+int64(i), nil, value)
	}
	return w.Batch()
}

// numBatchesToRetain is the number of appends in flight, as from a few busy producers.
const numBatchesToRetain = 32

// fill appends copies of data, total bytes in all.
func (o *owner) fill(l *plog.Log, data []byte, total int) {
	o.await(func(done func(error)) {
		left, under := total/len(data), 0
		put := func(a *plog.Append) {
			if a.Err != nil || left == 0 {
				if under--; under == 0 || a.Err != nil {
					done(a.Err)
				}
				return
			}
			left--
			record.Batch(a.Data).SetBaseOffset(0) // as a producer sends it
			if _, code := l.AppendLeader(a, 0); code != 0 {
				done(fmt.Errorf("refused with code %d", code))
			}
		}
		for range min(numBatchesToRetain, left) {
			under++
			put(&plog.Append{Data: append([]byte(nil), data...), Done: put})
		}
	})
}

// scan reads the log from its start to its end, a megabyte at a time, like a consumer. The next
// piece is requested while one arrives.
func (o *owner) scan(l *plog.Log) {
	o.await(func(done func(error)) {
		next, under := l.Start(), 0
		var on func(buf []byte)
		on = func(buf []byte) {
			s, err := l.Locate(next, len(buf), l.End(), true)
			if err == plog.ErrCold {
				l.Load(next, func(err error) {
					if err != nil {
						done(err)
						return
					}
					on(buf)
				})
				return
			}
			if err != nil || s.Len == 0 {
				if under--; under == 0 || err != nil {
					done(err)
				}
				return
			}
			next = s.Next
			l.Read(s, buf, func(_ int, err error) {
				if err != nil {
					done(err)
					return
				}
				on(buf)
			})
		}
		for range 2 {
			under++
			on(make([]byte, 1<<20))
		}
	})
}

// cpu returns the processor time of this process.
func cpu() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail with a valid pointer
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// spent is a duration and the processor time used in it.
type spent struct{ wall, cpu time.Duration }

func (s *spent) on(f func()) {
	wall, used := time.Now(), cpu()
	f()
	s.wall += time.Since(wall)
	s.cpu += cpu() - used
}

// race alternates between the log and a plain file, so that both are measured under the same
// conditions. It reports megabytes per second and the ratio of both: by elapsed time, and by
// processor time, which other processes affect less.
func race(b *testing.B, total, batch int, ours, raw func(turn int)) {
	var mine, file spent
	var before, after runtime.MemStats
	var allocs uint64
	turns := 0
	for b.Loop() {
		file.on(func() { raw(turns) })
		runtime.ReadMemStats(&before)
		mine.on(func() { ours(turns) })
		runtime.ReadMemStats(&after)
		allocs += after.Mallocs - before.Mallocs
		turns++
	}
	mb := float64(total) * float64(turns) / 1e6
	b.ReportMetric(mb/mine.wall.Seconds(), "MB/s")
	b.ReportMetric(mb/file.wall.Seconds(), "file-MB/s")
	b.ReportMetric(100*file.wall.Seconds()/mine.wall.Seconds(), "%-of-file")
	b.ReportMetric(100*file.cpu.Seconds()/mine.cpu.Seconds(), "%-by-cpu")
	b.ReportMetric(float64(allocs)/float64(turns)/float64(total/batch), "allocs/batch")
	b.ReportMetric(0, "ns/op")
}

const raceBytes = 128 << 20

func shapes(b *testing.B, f func(b *testing.B, data []byte)) {
	for _, records := range []int{100, 1024} {
		for _, batch := range []int{16 << 10, 64 << 10} {
			b.Run(fmt.Sprintf("records=%d/batch=%dKiB", records, batch>>10), func(b *testing.B) { f(b, batchOf(batch, records)) })
		}
	}
}

// BenchmarkRealAppend appends validated batches to a log on a real disk, compared with plain
// writes of the same bytes to a file.
func BenchmarkRealAppend(b *testing.B) {
	shapes(b, func(b *testing.B, data []byte) {
		dir, rawDir := b.TempDir(), b.TempDir()
		o := files(b, dir)
		race(b, raceBytes, len(data), func(turn int) {
			l := o.open(fmt.Sprintf("t-%d", turn), plog.Config{}, plog.Known{})
			o.fill(l, data, raceBytes)
			o.await(l.Delete)
		}, func(int) { writeRaw(b, rawDir, data) })
	})
}

func writeRaw(b *testing.B, dir string, data []byte) {
	f, err := os.Create(filepath.Join(dir, "raw"))
	if err != nil {
		b.Fatal(err)
	}
	for range raceBytes / len(data) {
		if _, err := f.Write(data); err != nil {
			b.Fatal(err)
		}
	}
	if err := errors.Join(f.Close(), os.Remove(f.Name())); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkRealRead reads a log from its start to its end, a megabyte at a time, compared with
// plain reads of its file.
func BenchmarkRealRead(b *testing.B) {
	shapes(b, func(b *testing.B, data []byte) {
		dir := b.TempDir()
		o := files(b, dir)
		l := o.open("t-0", plog.Config{}, plog.Known{})
		o.fill(l, data, raceBytes)
		buf := make([]byte, 1<<20)
		race(b, raceBytes, len(data), func(int) { o.scan(l) }, func(int) {
			f, err := os.Open(filepath.Join(dir, "t-0", "00000000000000000000.log"))
			if err != nil {
				b.Fatal(err)
			}
			defer f.Close()
			for n := 1; n > 0; {
				n, _ = f.Read(buf) // the end of the file returns an error
			}
		})
	})
}

// BenchmarkRealRecover opens a log after a crash: every byte is read and checked.
func BenchmarkRealRecover(b *testing.B) {
	dir := b.TempDir()
	o := files(b, dir)
	data := batchOf(16<<10, 100)
	l := o.open("t-0", plog.Config{SegmentBytes: 64 << 20}, plog.Known{})
	o.fill(l, data, 4*raceBytes)
	o.await(l.Close)
	b.SetBytes(4 * raceBytes)
	for b.Loop() {
		l := o.open("t-0", plog.Config{SegmentBytes: 64 << 20}, plog.Known{})
		b.StopTimer()
		o.await(l.Close)
		b.StartTimer()
	}
}

// BenchmarkRealOpen opens a thousand logs of ten segments each after a clean shutdown, 32 at a
// time, as a broker does.
func BenchmarkRealOpen(b *testing.B) {
	const segments = 10
	dir := b.TempDir()
	o := files(b, dir)
	data := batchOf(4<<10, 100)
	cfg := plog.Config{SegmentBytes: 2 * int32(len(data))}
	l := o.open("t-0", cfg, plog.Known{})
	o.fill(l, data, 2*segments*len(data))
	if l.Segments() != segments {
		b.Fatalf("%d segments, want %d", l.Segments(), segments)
	}
	o.await(l.Close)
	all := make([]*plog.Log, 1000)
	for i := 1; i < len(all); i++ {
		if err := os.CopyFS(filepath.Join(dir, fmt.Sprint("t-", i)), os.DirFS(filepath.Join(dir, "t-0"))); err != nil {
			b.Fatal(err)
		}
	}
	var took spent
	turns := 0
	for b.Loop() {
		took.on(func() {
			o.each(len(all), func(i int, done func(error)) {
				all[i] = plog.New(o.h, 0, fmt.Sprint("t-", i), cfg)
				all[i].Open(plog.Known{Clean: true}, done)
			})
		})
		turns++
		b.StopTimer()
		o.each(len(all), func(i int, done func(error)) { all[i].Close(done) })
		b.StartTimer()
	}
	b.ReportMetric(float64(took.cpu.Milliseconds())/float64(turns), "cpu-ms/op")
}

// each calls f n times, at most 32 at a time.
func (o *owner) each(n int, f func(i int, done func(error))) {
	o.await(func(done func(error)) {
		next, ended := 0, 0
		var on func()
		on = func() {
			if next == n {
				return
			}
			next++
			f(next-1, func(err error) {
				if ended++; err != nil || ended == n {
					done(err)
					return
				}
				on()
			})
		}
		for range 32 {
			on()
		}
	})
}
