package known

import "testing"

func TestABugIsNamedOnlyWithItsLibraryAndItsFrames(t *testing.T) {
	stops := Symptom{Stops: true}
	for _, c := range []struct {
		library, steps string
		symptom        Symptom
		isNamed        bool
	}{
		{"aiokafka-0.15", "adds sends ends", Symptom{Unfenced: true}, true},
		{"aiokafka-0.15", "adds sends ends", stops, false},
		{"kgo", "adds sends ends", Symptom{Unfenced: true}, false},
		{"platformatic-kafka", "gets-1 adds", stops, true},
		{"platformatic-kafka", "gets-1 adds sends ends", stops, false},
		{"kafka-python", "ends seeks adds asks", stops, true},
		{"kafka-python", "ends adds asks", stops, false},
	} {
		if got := play(c.library, c.steps).Bug(c.symptom); (got != "") != c.isNamed {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
