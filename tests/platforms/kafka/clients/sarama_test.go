package clients

import (
	"testing"

	"trial/tests/internal/exactlyonce"
	"trial/tests/internal/suite"
)

// The program is a module of its own, because users of Trial do not need sarama.
func TestSaramaCopiesExactlyOnce(t *testing.T) {
	copier := suite.Build(t, "tests/platforms/kafka/clients/testdata/copier")
	exactlyonce.Copy(t, map[string]exactlyonce.Member{"sarama": exactlyonce.Program(copier)})
}
