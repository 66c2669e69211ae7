// Package seededrand makes crypto/rand follow the seed of a run. testing/cryptotest has one stream for the whole process, so it
// rules out parallel tests. Here each run has its own, which is found through the goroutine's profiler labels.
//
// Not here: key generation, which bypasses crypto/rand.Reader, and packages that copied that variable before [Install].
package seededrand

import (
	"context"
	"crypto/rand"
	"io"
	"runtime/pprof"
	"sync"
	"unsafe"

	"trial/engine"
)

// Install replaces crypto/rand.Reader; without it, With seeds nothing. Call it from an init function, and only for tests.
func Install() { rand.Reader = reader{rand.Reader} }

// streams maps the address of a goroutine's labels to its *stream.
var streams sync.Map

//go:linkname labels runtime/pprof.runtime_getProfLabel
func labels() unsafe.Pointer

type stream struct {
	random *engine.Stream
	used   bool
}

// With calls f with a seeded crypto/rand.Reader, and reports whether f read from it. Other tests still get real randomness.
func With(seed uint64, f func()) (used bool) {
	s := &stream{random: engine.NewStream(seed, "crypto/rand")}
	pprof.Do(context.Background(), pprof.Labels("trial", "run"), func(context.Context) {
		streams.Store(labels(), s)
		defer streams.Delete(labels())
		f()
	})
	return s.used
}

type reader struct{ real io.Reader }

func (r reader) Read(b []byte) (int, error) {
	found, ok := streams.Load(labels())
	if !ok {
		return r.real.Read(b)
	}
	s := found.(*stream)
	s.used = true
	for i := range b {
		b[i] = byte(s.random.Uint64())
	}
	return len(b), nil
}
