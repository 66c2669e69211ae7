package gen

import (
	"log"
	"math/bits"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	"trial/sim/internal/gotest"
)

// rapid has no way to repeat the draws of a case. So this file reads and writes its stream of random bits. The types have the
// layout of rapid's own, which streamOf checks.

type recording struct {
	Data    []uint64
	Groups  []drawnGroup
	DataLen int
	Persist bool
}

type drawnGroup struct {
	Begin, End          int
	Label               string
	Standalone, Discard bool
}

// generator is the state of Jenkins's small fast generator.
type generator struct{ A, B, C, D uint64 }

// stream is either random, or has the words of a case that is shrunk or stored.
type stream struct {
	*recording
	random *generator
	words  *[]uint64 // that are left
}

// streamOf returns the stream of a case. It is zero with a version of rapid that has other types.
func streamOf(t *rapid.T) stream {
	field := gotest.Private(t, "s")
	if !field.IsValid() || field.Kind() != reflect.Interface || gotest.Field[*log.Logger](t, "rawLog") == nil {
		return stream{}
	}
	p := field.Interface()
	s := stream{view[recording](p, "recordedBits"), view[generator](p, "ctx"), view[[]uint64](p, "buf")}
	if s.recording == nil || s.random == nil && s.words == nil {
		return stream{}
	}
	return s
}

func view[T any](p any, name string) *T {
	f := gotest.Private(p, name)
	if !f.IsValid() || !sameLayout(f.Type(), reflect.TypeFor[T]()) {
		return nil
	}
	return (*T)(f.Addr().UnsafePointer())
}

func sameLayout(a, b reflect.Type) bool {
	switch {
	case a.Kind() != b.Kind() || a.Kind() == reflect.Struct && a.NumField() != b.NumField():
		return false
	case a.Kind() == reflect.Slice:
		return sameLayout(a.Elem(), b.Elem())
	}
	for i := 0; a.Kind() == reflect.Struct && i < a.NumField(); i++ {
		if !strings.EqualFold(a.Field(i).Name, b.Field(i).Name) || !sameLayout(a.Field(i).Type, b.Field(i).Type) {
			return false
		}
	}
	return true
}

// start is a stream before the first draw of its case.
type start struct {
	Random generator
	Words  []uint64
}

// How rapid seeds its generator: three equal words beside a constant, and some rounds.
const seedMark, warmUp = 0xf1ea5eed, 20

// start returns false if the generator is not the known one.
func (s stream) start() (start, bool) {
	drawn := s.DataLen + len(s.Data)
	if s.words != nil && len(*s.words) == 0 { // the next draw ends the case
		return start{}, true
	} else if s.words != nil { // the words that were drawn are still in the array
		first := (*uint64)(unsafe.Add(unsafe.Pointer(&(*s.words)[0]), -8*drawn))
		return start{Words: slices.Clone(unsafe.Slice(first, drawn+len(*s.words)))}, true
	}
	g, seeded := *s.random, s.random.beforeWarmUp()
	for range drawn + 1 {
		if seeded == (generator{seedMark, seeded.B, seeded.B, seeded.B}) {
			return start{Random: g}, true
		}
		g, seeded = g.previous(), seeded.previous()
	}
	return start{}, false
}

// beforeWarmUp undoes the rounds that follow the seeding.
func (g generator) beforeWarmUp() generator {
	for range warmUp {
		g = g.previous()
	}
	return g
}

// previous undoes one step.
func (g generator) previous() (p generator) {
	e := g.D - g.A
	p.D = g.C - e
	p.C = g.B - bits.RotateLeft64(p.D, 37)
	p.B = g.A ^ bits.RotateLeft64(p.C, 13)
	p.A = e + bits.RotateLeft64(p.B, 7)
	return p
}

// install gives t a new stream. A random one needs a t that has a random one.
func install(t *rapid.T, test *testing.T, from start) stream {
	field := gotest.Private(t, "s")
	if from.Random != (generator{}) {
		field.Set(reflect.New(field.Elem().Type().Elem()))
		*streamOf(t).random = from.Random
	} else {
		rapid.MakeFuzz(func(other *rapid.T) { field.Set(gotest.Private(other, "s")) })(test, nil)
		*streamOf(t).words = from.Words
	}
	return streamOf(t)
}

// A function in another process can draw so many words. After a crash the first ones count as drawn.
const mostWords, wordsOfCrash = 1 << 17, 1 << 11

// ahead returns the words for a function in another process. Both processes get the same ones.
func (s stream) ahead() []uint64 {
	if s.words != nil {
		return *s.words
	}
	words, source := make([]uint64, mostWords), rand.NewPCG(s.random.A, s.random.D)
	for i := range words {
		words[i] = source.Uint64()
	}
	return words
}

// take records the words that a run has drawn, so that rapid shrinks and stores them.
func (s stream) take(drawn recording) {
	if s.words != nil {
		*s.words = (*s.words)[len(drawn.Data):]
	}
	if !s.Persist {
		s.DataLen += len(drawn.Data)
		return
	}
	for _, g := range drawn.Groups {
		g.Begin += len(s.Data)
		if g.End >= 0 { // a failure leaves groups open
			g.End += len(s.Data)
		}
		s.Groups = append(s.Groups, g)
	}
	s.Data = append(s.Data, drawn.Data...)
}

// fork returns a stream for a function in this process. It has no limit of words.
func (s stream) fork() start {
	if s.words != nil {
		return start{Words: *s.words}
	}
	source := rand.NewPCG(s.random.A, s.random.D)
	return start{Random: generator{source.Uint64(), source.Uint64(), source.Uint64(), source.Uint64()}}
}
