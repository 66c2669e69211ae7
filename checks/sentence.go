package checks

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"trial/checks/history"
)

// Sentence is formatted text that keeps its values apart from its words. The words tell kinds of violations apart, and a report
// can replace the values by its own names. The nil Sentence is empty.
type Sentence struct{ pieces []piece }

type piece struct {
	text   string
	format string // text, with a verb in place of each value
	value  any    // nil unless a report may have a name for it
}

// Say formats a sentence as fmt.Sprintf does. An argument that is a *Sentence adds its words and its values:
//
//	Say("%v owns %s, but %v", Client(501), "t-0", Say("its generation is %d", 3))
func Say(format string, args ...any) *Sentence {
	if false {
		_ = fmt.Sprintf(format, args...) // lets go vet check the calls
	}
	var values []*Sentence
	holes := make([]any, len(args))
	for i, arg := range args {
		holes[i] = hole{arg, &values}
	}
	s := &Sentence{}
	for i, words := range strings.Split(fmt.Sprintf(format, holes...), holeMark) {
		s.pieces = append(s.pieces, piece{text: words, format: words})
		if i < len(values) && values[i] != nil {
			s.pieces = append(s.pieces, values[i].pieces...)
		}
	}
	return s
}

// Words returns a sentence without values. It is for text that tells kinds of violations apart, such as the name of an error.
func Words(text string) *Sentence { return &Sentence{[]piece{{text: text, format: text}}} }

// Join returns the sentences with a separator between them, or nil if there are none.
func Join(list []*Sentence, separator string) (all *Sentence) {
	for _, s := range list {
		if all != nil {
			s = Say("%v%v%v", all, Words(separator), s)
		}
		all = s
	}
	return all
}

// hole prints holeMark in place of an argument, which it formats separately.
type hole struct {
	arg    any
	values *[]*Sentence
}

const holeMark = "\x00"

func (h hole) Format(f fmt.State, verb rune) {
	*h.values = append(*h.values, sayValue(fmt.FormatString(f, verb), h.arg))
	_, _ = io.WriteString(f, holeMark) // into memory
}

func sayValue(verb string, arg any) *Sentence {
	var value any
	switch x := arg.(type) {
	case *Sentence:
		return x
	case Named:
		s := x.say()
		return &Sentence{[]piece{{s.String(), s.Format(), x}}}
	case history.RecordID:
		return &Sentence{[]piece{{x.Name(), "record %v", x}}}
	case []int32:
		value = slices.Clone(x)
	case []string:
		value = slices.Clone(x)
	case string:
		if verb == "%q" {
			value = x
		}
	}
	return &Sentence{[]piece{{fmt.Sprintf(verb, arg), verb, value}}}
}

func (s *Sentence) render(text func(piece) string) string {
	if s == nil {
		return ""
	}
	var b strings.Builder
	for _, p := range s.pieces {
		b.WriteString(text(p))
	}
	return b.String()
}

func (s *Sentence) String() string { return s.render(func(p piece) string { return p.text }) }

// Format returns the sentence with a verb in place of each value.
func (s *Sentence) Format() string { return s.render(func(p piece) string { return p.format }) }

// Names returns a report's text for a value, or the checker's text if it has no better one. The value is a Named, a
// history.RecordID, a quoted string, a []string, or a []int32 of brokers.
type Names func(value any, text string) string

// With returns the sentence with the names of a report.
func (s *Sentence) With(names Names) string {
	return s.render(func(p piece) string {
		if p.value == nil {
			return p.text
		}
		return names(p.value, p.text)
	})
}

// Named is an argument of Say that prints with its noun, as in "client 501".
type Named interface{ say() *Sentence }

// The Named values.
type (
	Client     int32 // a node id
	Group      int32 // its number in the history
	Session    int32 // of the client that observed the violation
	Member     string
	ProducerID int64
	Producer   struct {
		ID    int64
		Epoch int16
	}
	Sequences     struct{ First, Last int32 }
	PartitionByID Part
	Reader        struct{} // the read_committed consumer whose fetch is checked
	Citation      int64    // the Seq of an event; it begins with a space
)

func (c Client) say() *Sentence     { return Say("client %d", int32(c)) }
func (g Group) say() *Sentence      { return Say("group %d", int32(g)) }
func (s Session) say() *Sentence    { return Say("consumer session %d", int32(s)) }
func (m Member) say() *Sentence     { return Say("member %q", string(m)) }
func (p ProducerID) say() *Sentence { return Say("producer id %d", int64(p)) }
func (p Producer) say() *Sentence   { return Say("producer id %d (producer epoch %d)", p.ID, p.Epoch) }
func (s Sequences) say() *Sentence  { return Say("sequence numbers %d to %d", s.First, s.Last) }
func (Reader) say() *Sentence       { return Words("a read_committed consumer") }
func (c Citation) say() *Sentence   { return Say(" (event %d)", int64(c)) }

func (p PartitionByID) say() *Sentence {
	return Say("partition %d of topic %x", p.Partition, p.Topic[:4])
}
