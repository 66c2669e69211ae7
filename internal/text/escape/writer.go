package escape

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"unicode/utf8"
)

// Writer escapes all that it writes, as Text does, except for the colours of its own Paint. Goroutines can share it.
type Writer struct {
	to io.Writer
	// mark starts a colour code of Paint. It has a random number, so text from outside cannot contain it.
	mark []byte

	mu   sync.Mutex
	rest []byte // the first bytes of a character whose end is not written yet
	out  []byte
}

const csi = "\x1b["

// NewWriter returns a Writer. The caller ends it with Flush.
func NewWriter(to io.Writer) *Writer {
	return &Writer{to: to, mark: fmt.Appendf(nil, "%s%d;", csi, rand.Uint64())}
}

// Raw returns the writer below, for a progress bar that moves the cursor.
func (w *Writer) Raw() io.Writer { return w.to }

// Paint returns a text in a colour, given as the parameters of SGR (ECMA-48), such as "1;31". The codes
// have the form of SGR, but only this Writer turns them into valid ones.
func (w *Writer) Paint(colour, text string) string {
	return fmt.Sprintf("%s%sm%s%[1]s0m", w.mark, colour, text)
}

// Write writes p with one call of the writer below. A character may be split between two calls of Write.
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := p
	if len(w.rest) > 0 {
		text = append(w.rest, p...)
	}
	end := wholeRunes(text)
	text, w.rest = text[:end], bytes.Clone(text[end:])
	w.out = w.out[:0]
	for marked := true; marked; {
		var before []byte
		before, text, marked = bytes.Cut(text, w.mark)
		if w.out = appendText(w.out, before); marked {
			w.out = append(w.out, csi...)
		}
	}
	if _, err := w.to.Write(w.out); err != nil {
		return 0, err
	}
	return len(p), nil
}

// wholeRunes returns the length of a text without an incomplete character at its end.
func wholeRunes(text []byte) int {
	for i := max(0, len(text)-utf8.UTFMax+1); i < len(text); i++ {
		if !utf8.FullRune(text[i:]) {
			return i
		}
	}
	return len(text)
}

// Flush writes the bytes of a character that was never completed.
func (w *Writer) Flush() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.rest) > 0 {
		_, _ = w.to.Write(appendText(nil, w.rest)) // the output ends here, so an error changes nothing
		w.rest = nil
	}
}
