//go:build linux && (amd64 || arm64)

package supervisor

import "errors"

// The state of the supervisor follows from the calls of its user and from the answers of the kernel. A tape keeps those answers,
// so that a later run can rebuild the state without processes. Each use of the kernel is therefore inside one of these:
//
//   - do, for an effect, and for a check that depends on real time
//   - ask and taped, for a question
//
// A replay does not call their functions. So these must change nothing in the supervisor, except for the answer.
type tape struct {
	mode tapeMode
	answers
	rest []byte // of the chunk that a replay reads
	// broken tells that a replay has asked another question than the tape has, or that a recording has got too long. The replay
	// gets zeros from then on, until its step ends.
	broken bool
}

type tapeMode uint8

const (
	tapeOff tapeMode = iota
	tapeRecords
	tapeReplays
)

// answers is the content of a tape. Replays share it, and only move their own slices.
type answers struct {
	chunks [][]byte // each answer is a question, followed by bytes
	values []any    // of taped
	size   int
}

// question marks an answer, so that a replay notices when it has left its tape.
type question byte

const (
	askValue question = iota
	askPtrace
	askStop
	askResult
	askTurn
	askCount
	askBytes
	askSize
	askNumber
)

const tapeChunk, longestTape = 1 << 20, 1 << 30

var (
	errLeftTape = errors.New("the beginning of the run has not repeated")
	errLongTape = errors.New("the system calls before the branch point have more than " + megabytes(longestTape) + " of data")
)

func (tp *tape) replays() bool { return tp.mode == tapeReplays }

// do calls f, except in a replay. What f asks stays off the tape.
func (tp *tape) do(f func()) {
	switch tp.mode {
	case tapeOff:
		f()
	case tapeRecords:
		tp.mode = tapeOff
		f()
		tp.mode = tapeRecords
	}
}

// ask lets f fill an answer, or fills it from the tape.
func (tp *tape) ask(q question, answer []byte, f func()) {
	tp.do(f)
	tp.keep(q, answer)
}

// keep writes an answer to the tape. In a replay it reads the answer from there.
func (tp *tape) keep(q question, answer []byte) {
	switch tp.mode {
	case tapeRecords:
		tp.write(q, answer)
	case tapeReplays:
		tp.read(q, answer)
	}
}

func (tp *tape) write(q question, answer []byte) {
	tp.size += 1 + len(answer)
	if tp.size > longestTape {
		*tp = tape{broken: true}
		return
	}
	last := len(tp.chunks) - 1
	if last < 0 || len(tp.chunks[last])+len(answer) >= cap(tp.chunks[last]) {
		tp.chunks = append(tp.chunks, make([]byte, 0, tapeChunk+len(answer)))
		last++
	}
	tp.chunks[last] = append(append(tp.chunks[last], byte(q)), answer...)
}

func (tp *tape) read(q question, answer []byte) {
	if len(tp.rest) == 0 && len(tp.chunks) > 0 {
		tp.rest, tp.chunks = tp.chunks[0], tp.chunks[1:]
	}
	if tp.broken || len(tp.rest) <= len(answer) || tp.rest[0] != byte(q) {
		tp.broken = true
		clear(answer)
		return
	}
	copy(answer, tp.rest[1:])
	tp.rest = tp.rest[1+len(answer):]
}

// fill is ask for a read into b. It returns the result of f, which is the number of bytes.
func (tp *tape) fill(b []byte, f func() int) (n int) {
	tp.ask(askCount, bytesOf(&n), func() { n = f() })
	n = min(max(n, 0), len(b))
	tp.keep(askBytes, b[:n])
	return n
}

// taped is ask for a rare question, with an answer of any type. All replays get the same value, so nobody may change it.
func taped[T any](tp *tape, f func() T) (answer T) {
	type boxed struct{ value T } // a nil error keeps its type
	tp.ask(askValue, nil, func() { answer = f() })
	switch {
	case tp.mode == tapeRecords:
		tp.values = append(tp.values, boxed{answer})
	case tp.replays() && len(tp.values) == 0:
		tp.broken = true
	case tp.replays() && !tp.broken:
		box, ok := tp.values[0].(boxed)
		answer, tp.values, tp.broken = box.value, tp.values[1:], !ok
	}
	return answer
}

// noID is above all ids that Linux gives to threads.
const noID = 1 << 23

// id returns the id of a new thread. In a replay that thread has ended long ago, and another one may have its id. So the replay
// gets one that no thread can have.
func (tp *tape) id(real int) int { return real | when(tp.replays(), noID) }
