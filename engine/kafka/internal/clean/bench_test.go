package clean

import (
	"fmt"
	"testing"

	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// benchBytes is the size of a benchmark log before compression.
const benchBytes = 8 << 20

// benchLog returns a log with batches of 16 KiB, and its number of offsets. Each key occurs
// twice on average.
func benchLog(valueBytes int, c record.Codec) (log []byte, offsets int64) {
	var w record.Builder
	value := make([]byte, valueBytes)
	keys := uint64(benchBytes/(valueBytes+20)) / 2
	for uncompressed := 0; uncompressed < benchBytes; {
		w.Reset(nil)
		w.SetBase(offsets, 0)
		for w.Len() < 16<<10 {
			h := uint64(offsets+1) * 0x9e3779b97f4a7c15 >> 20
			for i := range value {
				value[i] = byte(h>>(i%5*8)) & 0x3f
			}
			w.Add(offsets, fmt.Appendf(nil, "key-%08d", h%keys), value)
			offsets++
		}
		uncompressed += w.Len()
		w.Compress(c, codec.DefaultLevel)
		log = append(log, w.Batch()...)
	}
	return log, offsets
}

func eachLog(b *testing.B, f func(b *testing.B, log []byte, offsets int64)) {
	for _, c := range []struct {
		bytes int
		codec record.Codec
	}{{100, record.None}, {1000, record.None}, {100, record.LZ4}, {100, record.Zstd}} {
		b.Run(fmt.Sprintf("%d-%s", c.bytes, c.codec), func(b *testing.B) {
			log, offsets := benchLog(c.bytes, c.codec)
			b.SetBytes(benchBytes)
			f(b, log, offsets)
			b.ReportMetric(float64(offsets)*float64(b.N)/b.Elapsed().Seconds()/1e6, "Mrecords/s")
		})
	}
}

// perBatch reports allocations per batch instead of per log.
func perBatch(b *testing.B, log []byte, run func()) {
	run() // buffers grow once
	n := testing.AllocsPerRun(3, run)
	b.ResetTimer()
	for range b.N {
		run()
	}
	b.ReportMetric(n/float64(len(batches(log))), "allocs/batch")
}

func fillAll(f *Fill, keys *OffsetMap, log []byte, offsets int64) {
	f.Start(keys, 0, offsets)
	for at := 0; at < len(log); {
		s, err := f.Feed(log[at:])
		if err != nil || s.Full || s.Read == 0 {
			panic(fmt.Sprint(s, err))
		}
		at += s.Read
	}
}

func BenchmarkFill(b *testing.B) {
	eachLog(b, func(b *testing.B, log []byte, offsets int64) {
		var f Fill
		keys := NewOffsetMap(DefaultMapBytes, DefaultLoadFactor)
		perBatch(b, log, func() { fillAll(&f, keys, log, offsets) })
	})
}

// BenchmarkFilter removes every other record of each batch.
func BenchmarkFilter(b *testing.B) {
	eachLog(b, func(b *testing.B, log []byte, offsets int64) {
		keys := NewOffsetMap(DefaultMapBytes, DefaultLoadFactor)
		fillAll(new(Fill), keys, log, offsets)
		benchFilter(b, keys, log, offsets)
	})
}

// BenchmarkFilterClean has nothing to remove, like the clean part of a log.
func BenchmarkFilterClean(b *testing.B) {
	eachLog(b, func(b *testing.B, log []byte, offsets int64) {
		keys := NewOffsetMap(DefaultMapBytes, DefaultLoadFactor)
		keys.Reset(offsets)
		for i := range offsets {
			keys.put(fmt.Appendf(nil, "other-%d", i), i)
		}
		benchFilter(b, keys, log, offsets)
	})
}

func benchFilter(b *testing.B, keys *OffsetMap, log []byte, offsets int64) {
	var g Filter
	out := make([]byte, 0, 4*stepBytes)
	perBatch(b, log, func() {
		g.Start(Round{Keys: keys, End: offsets})
		g.Group(nil, -1)
		for at := 0; at < len(log); {
			_, s, err := g.Feed(out, log[at:])
			if err != nil || s.Read == 0 {
				panic(fmt.Sprint(s, err))
			}
			at += s.Read
		}
	})
}
