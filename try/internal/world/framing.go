package world

import (
	"slices"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// framingDoubts names likely causes of a failure before any fault: the programs may expect another encoding of values or keys.
func (w *World) framingDoubts() (doubts []promise.Remark) {
	if w.outcome.Rounds > 0 || !w.Spec.HasFraming() || w.registry == nil || !w.Witness.Tap.Connected() {
		return nil
	}
	if !w.registry.Asked {
		doubts = append(doubts, promise.Remark{Text: "the input uses the Schema Registry wire format, but no service queried the registry. " +
			"If they read plain Protobuf, Avro or JSON, add --schema-registry=false, or schema_registry: false in trial.yaml"})
	}
	if slices.ContainsFunc(w.Spec.LoadsAndSteps(), func(l *spec.Load) bool { return l.ValueFormat.File != "" && l.KeyFormat.File == "" }) {
		doubts = append(doubts, promise.Remark{Text: "whether the service decodes keys with a schema, as Confluent's AvroConsumer does. " +
			"Trial sent plain text keys; to encode them, set key_schema in trial.yaml"})
	}
	return doubts
}
