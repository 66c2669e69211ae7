package workload

import (
	"slices"
	"testing"

	"trial/client"
	"trial/internal/data/xslices"
)

func TestInputsFinishInTheOrderOfTheirPartition(t *testing.T) {
	var s inputs
	finish := func(in input, want ...int64) {
		t.Helper()
		if got := xslices.Map(s.finish(in), func(in input) int64 { return in.offset }); !slices.Equal(got, want) {
			t.Errorf("offset %d finishes %v, want %v", in.offset, got, want)
		}
	}
	other := input{TopicPartition: client.TopicPartition{Partition: 1}}
	for _, in := range []input{other, {offset: 1}, {offset: 2}} {
		s.add(in)
	}
	finish(input{offset: 2})
	finish(input{offset: 1, session: 7})
	s.add(input{offset: 2}) // read again
	finish(input{offset: 1}, 1, 2)
	finish(input{offset: 2}, 2)
	s.drop([]client.TopicPartition{other.TopicPartition})
	finish(other)
}
