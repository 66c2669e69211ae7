package client_test

import (
	"slices"
	"testing"

	"trial/client"
	"trial/client/internal/pending"
	"trial/internal/data/xslices"
)

func TestInputsFinishInTheOrderOfTheirPartition(t *testing.T) {
	var s pending.Inputs
	finish := func(in pending.Input, want ...int64) {
		t.Helper()
		if got := xslices.Map(s.Finish(in), func(in pending.Input) int64 { return in.Offset }); !slices.Equal(got, want) {
			t.Errorf("offset %d finishes %v, want %v", in.Offset, got, want)
		}
	}
	other := pending.Input{TopicPartition: client.TopicPartition{Partition: 1}}
	for _, in := range []pending.Input{other, {Offset: 1}, {Offset: 2}} {
		s.Add(in)
	}
	finish(pending.Input{Offset: 2})
	finish(pending.Input{Offset: 1, Session: 7})
	s.Add(pending.Input{Offset: 2}) // read again
	finish(pending.Input{Offset: 1}, 1, 2)
	finish(pending.Input{Offset: 2}, 2)
	s.Drop([]client.TopicPartition{other.TopicPartition})
	finish(other)
}
