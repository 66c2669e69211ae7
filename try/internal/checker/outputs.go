package checker

import (
	"fmt"
	"time"

	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/verdict"
)

// UsualOutputs returns the outputs of each record in a run without faults.
func UsualOutputs(r Run, f Flow) promise.Reference { return f.check(r).Reference(r.Witness) }

// CompareOutputs is promise.Check.CompareOutputs.
func CompareOutputs(r Run, f Flow, d rounds.Disturbances, references promise.References) promise.Compared {
	return f.check(r).CompareOutputs(r.Witness, r.Faults, d, references)
}

// OutputNotes is promise.Check.OutputNotes.
func OutputNotes(r Run, f Flow, whyIncomplete string) []verdict.Note {
	return rounds.OutputNotes(f.check(r), whyIncomplete)
}

// MissingOutputs returns the warning about records that lack an output for no visible reason.
func MissingOutputs(r Run, f Flow) []exits.Warning {
	advice := "If it is optional, narrow the guarantee to the other outputs, or accept this warning. To require it, give it a guarantee of its own."
	if f.Topic != "" {
		advice = fmt.Sprintf(`Select outputs by content in trial.yaml, as in at-least-once: {ends: [{topic: %s, where: value.type == "invoiced"}]}. `+
			"To make this output optional, select only the others. To require it, add a guarantee that selects it.", f.Topic)
	}
	return rounds.Warning(exits.MissingOutput, f.check(r).MissingOutputs(advice))
}

// Phantoms returns the warning about outputs for input that no producer sent; see promise.Check.Phantoms.
func Phantoms(r Run, f Flow, strays []promise.Effect, disturbed time.Duration) []exits.Warning {
	return rounds.Warning(exits.PhantomInput, f.check(r).Phantoms(r.Witness, strays, disturbed))
}
