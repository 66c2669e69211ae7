package gen

import (
	"pgregory.net/rapid"

	"trial/client/workload"
)

// Key generates record keys: null, arbitrary bytes, or one of the edge cases that simulated clients send with
// difficult=keys. Those include hash collisions, and keys that look like those in Kafka's internal topics.
func Key() *rapid.Generator[[]byte] { return data(workload.DifficultKeyList()) }

// Value generates record values: null, arbitrary bytes, or one of the edge cases that simulated clients send with
// difficult=values, such as a complete record batch.
func Value() *rapid.Generator[[]byte] { return data(workload.DifficultValueList()) }

func data(hard [][]byte) *rapid.Generator[[]byte] {
	return rapid.OneOf(rapid.Just([]byte(nil)), rapid.SliceOfN(rapid.Byte(), 0, 100), rapid.SampledFrom(hard))
}
