package result

import "trial/sim/service/compare"

// Comparison says which parts of the result of a run were compared.
type Comparison struct {
	Scopes         []compare.Scope
	OnlyWithFaults []compare.Part
	Unknown        []string // places without a reader in which services may keep results
}
