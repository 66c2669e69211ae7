package world

// framingDoubts names a likely cause of a failure before any fault: the programs may expect records without a registry's framing.
func (w *World) framingDoubts() []string {
	if w.outcome.Rounds > 0 || !w.Spec.HasFraming() || w.registry == nil || w.registry.Asked || !w.Witness.Tap.Connected() {
		return nil
	}
	return []string{"the input uses the Schema Registry wire format, but no service queried the registry. " +
		"If they read plain Protobuf, Avro or JSON, add --schema-registry=false, or schema_registry: false in trial.yaml"}
}
